package main

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/node"
	"xinqiao/policy/rule"
)

func newPolicyStanding() *cobra.Command {
	return &cobra.Command{
		Use:     "standing --config FILE",
		Short:   "Export a snapshot for signing rules offline",
		Example: "  xinqiao policy standing --config node.yaml > standing.json",
		RunE: withLoaded(loadRequiredConfig, func(cmd *cobra.Command, cfg node.Config, _ []string) error {
			b, err := fetchStanding(cmd.Context(), cfg, admin.StandingQuery{Rules: true})
			if err == nil {
				_, err = cmd.OutOrStdout().Write(b)
			}
			return err
		}),
	}
}

func newPolicyPublish() *cobra.Command {
	return &cobra.Command{
		Use:   "publish --config FILE",
		Short: "Publish rules signed by two administrators",
		Long: `Publish the signed rules (xinqiao policy sign) from the running node's rules directory, without a
restart or interrupted exchanges. Rejected rules change nothing.`,
		Example: "  xinqiao policy publish --config node.yaml",
		RunE:    func(cmd *cobra.Command, _ []string) error { return publishSigned(cmd, "policy", admin.PublishRules()) },
	}
}

// publishSigned has the node put in force what was signed by xinqiao WHAT sign.
func publishSigned(cmd *cobra.Command, what string, op admin.Operation[admin.None, []admin.Published]) error {
	cfg, err := loadRequiredConfig(cmd)
	if err != nil {
		return err
	}
	list, err := callNode(cmd.Context(), cfg, op, admin.None{})
	switch {
	case err != nil:
		return &hintError{err, "the published version is unchanged; sign again: xinqiao " + what + " sign"}
	case len(list) == 0:
		return &hintError{errors.New("nothing to publish: no version has two administrators' signatures"),
			"xinqiao " + what + " sign must be run by both administrators"}
	case forScript(cmd):
		return printJSON(cmd.OutOrStdout(), list)
	}
	printPublished(cmd, cmd.OutOrStdout(), list)
	return nil
}

func printPublished(cmd *cobra.Command, w io.Writer, list []admin.Published) {
	for _, p := range list {
		state := sprintf(cmd, "in force already")
		if p.Changed {
			state = sprintf(cmd, "in force now, on every node")
		}
		printf(cmd, w, "%s version %d: %s\n", p.Kind, p.Version, state)
	}
}

func newPolicySign() *cobra.Command {
	var w signingFlags
	return newCommand(&cobra.Command{
		Use:   "sign --config FILE [--keyring FILE] [DIR]",
		Short: "Review and sign rule changes",
		Long: `Explain the rules and their changes from the published version, then sign them. The owner and the
security administrator each sign with a personal key (xinqiao admin key). Without --keyring, this
is only a preview.

The first signature writes DIR/*.half. The second writes DIR/*.signed for xinqiao policy publish.
Sign on your own machine, with --standing and copies of the rules, catalogue and configuration: on
the node, its operator could show you a different text from the one you sign.`,
		Example: "  xinqiao policy sign --config node.yaml --keyring owner.xq --lang en",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if forScript(cmd) {
				return usageError(cmd,
					errors.New("-o json is not supported when signing; use xinqiao policy diff -o json"))
			}
			end, err := w.end(cmd)
			if err != nil {
				return err
			}
			return signRules(cmd, first(args), w, end)
		},
	}, w.add)
}

// signingFlags are those of who signs, and until when.
type signingFlags struct {
	keys  keyringFlags
	until string
}

func (w *signingFlags) add(cmd *cobra.Command) {
	w.keys.addSigner(cmd)
	cmd.Flags().StringVar(&w.until, "until", "", "expiry date, set by the first signer (default: in one year)")
}

func (w *signingFlags) end(cmd *cobra.Command) (time.Time, error) {
	if w.until == "" {
		return timeNow(cmd).AddDate(1, 0, 0), nil
	}
	end, err := time.ParseInLocation(time.DateOnly, w.until, time.Local)
	if err != nil || !end.After(timeNow(cmd)) {
		return end, usageError(cmd, fmt.Errorf("--until %s: want a future date, such as 2027-12-31", w.until))
	}
	return end, nil
}

// signing is what an administrator is about to sign, and how.
type signing struct {
	*governance.Signing
	by func(rule.Signer) error
}

// sign signs what was shown, if there is a keyring; xinqiao WHAT publish is what comes after the second.
func (w *signingFlags) sign(cmd *cobra.Command, what string, list []signing) error {
	if w.keys.keyring == "" {
		notef(cmd, "Nothing was signed: add --keyring to sign.\n")
		return nil
	}
	keys, err := w.keys.open(gm.Emmansun())
	if err != nil {
		return err
	}
	defer keys.Close()
	done := 0
	for _, s := range list {
		if err := s.by(keys); errors.Is(err, governance.ErrSignedAlready) {
			continue
		} else if err != nil {
			return withHint(err, []hinted{
				{governance.ErrNotSigner, exitDenied,
					"list the administrators with xinqiao member list -o json; if they have changed, use a newer --standing"},
				{rule.ErrSigners, exitUnverified,
					"an owner and a security administrator must sign; if the first signature is wrong, remove its file and restart"},
			})
		}
		done++
		next := sprintf(cmd, "now the other administrator signs: xinqiao %s sign", what)
		if s.Second {
			next = sprintf(cmd, "signed by two: xinqiao %s publish", what)
			if s.Kind == rule.KindRules {
				next += sprintf(cmd, ", or for a new item: xinqiao item publish")
			}
		}
		notef(cmd, "Signed %s version %d; %s\n", s.Kind, s.Manifest.Version, next)
	}
	if done == 0 {
		return &hintError{governance.ErrSignedAlready, "ask the owner or the security administrator to sign it"}
	}
	return nil
}

func signRules(cmd *cobra.Command, dir string, w signingFlags, until time.Time) error {
	cfg, s, err := loadRulesSnapshot(cmd)
	if err != nil {
		return err
	}
	if dir == "" {
		dir = cfg.Rules
	}
	book, _, err := permits(cfg, dir, s) // its examples hold, and both judges agree
	if err != nil {
		return err
	}
	list, err := governance.Signings(gm.Emmansun(), cfg.Department, dir, s, timeNow(cmd), until)
	if err != nil {
		return withHint(err,
			[]hinted{{rule.ErrBundle, exitFailed, "remove that file from the rules directory and sign again"}})
	}
	if len(list) == 0 {
		notef(cmd, "Nothing to sign: the rules match the signed version.\n")
		return nil
	}
	waiting := make([]signing, len(list))
	for i := range list {
		if err := showRules(cmd, cmd.OutOrStdout(), list[i], book); err != nil {
			return err
		}
		waiting[i] = signing{&list[i], list[i].Sign}
	}
	return w.sign(cmd, "policy", waiting)
}

// showVersion says which version of what is to be signed, and warns of one that leaves others out.
func showVersion(cmd *cobra.Command, to io.Writer, next governance.Signing) {
	m := next.Manifest
	printf(cmd, to, "== %s of %s, version %d, from %s to %s\n",
		m.Kind, m.Publisher, m.Version, localTime(time.Unix(m.NotBefore, 0)), localTime(time.Unix(m.NotAfter, 0)))
	if m.Version != next.Before+1 {
		printf(cmd, to,
			"!! WARNING: the last provable version signed by two administrators is %d, but this would be %d.\n"+
				"!! The node's operator could use a high number to override later versions. Sign only if you know the reason.\n", next.Before, m.Version)
	}
}

// show says in plain words what is signed, and what it changes. It reads the very bytes
// that are signed: the directory may have changed since it was checked.
func showRules(cmd *cobra.Command, to io.Writer, next governance.Signing, book governance.RuleBook) error {
	showVersion(cmd, to, next)
	now, err := book.Instead(next.Files)
	if err != nil {
		return err
	}
	before, err := book.Instead(next.Last)
	if err != nil { // as when the baseline has dropped a word: they permit nothing any more
		printf(cmd, to, "the previous version is no longer valid and permits nothing: %v\n", err)
		next.Last = nil
	}
	if next.Kind == rule.KindRestrictions {
		return showText(cmd, to, string(next.Last[rule.RestrictionsFile]), string(next.Files[rule.RestrictionsFile]))
	}
	for _, r := range now.Rules {
		fmt.Fprintln(to, rule.Paraphrase(r, book.Words, string(localeOf(cmd).content())))
	}
	printf(cmd, to, "-- what changes\n")
	can, err := rule.Accesses(now.Rules, book.Baseline, timeNow(cmd))
	if err != nil {
		return err
	}
	could, err := rule.Accesses(before.Rules, book.Baseline, timeNow(cmd))
	if err != nil {
		return err
	}
	gained, lost := rule.Changes(could, can)
	changed := rule.SettingChanges(rule.Bundle{Rules: before.Rules}, rule.Bundle{Rules: now.Rules})
	return printChanges(cmd, to, gained, lost, changed)
}

// showText prints a text whole, and then the lines from the first to the last in which it
// differs from the one before. Order and indentation have a meaning in YAML: a line that
// has only moved is a change.
func showText(cmd *cobra.Command, to io.Writer, before, now string) error {
	was, is := strings.SplitAfter(before, "\n"), strings.SplitAfter(now, "\n")
	printf(cmd, to, "%s\n-- what changes\n", now)
	switch before {
	case now:
		_, err := printf(cmd, to, "nothing\n")
		return err
	case "":
		_, err := printf(cmd, to, "all of it is new\n")
		return err
	}
	for len(was) > 0 && len(is) > 0 && was[0] == is[0] {
		was, is = was[1:], is[1:]
	}
	for len(was) > 0 && len(is) > 0 && was[len(was)-1] == is[len(is)-1] {
		was, is = was[:len(was)-1], is[:len(is)-1]
	}
	for _, line := range was {
		fmt.Fprintf(to, "- %s\n", strings.TrimRight(line, "\r\n"))
	}
	for _, line := range is {
		fmt.Fprintf(to, "+ %s\n", strings.TrimRight(line, "\r\n"))
	}
	return nil
}
