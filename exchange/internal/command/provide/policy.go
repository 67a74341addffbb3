package provide

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/policy"
	law "xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

// newPolicyCommand returns `xinqiao policy`: what a department's rules say, before
// and after they are published.
func newPolicyCommand() *cobra.Command {
	cmd := cli.New(&cobra.Command{
		Use:   "policy",
		Short: "Check, sign and publish access rules",
		Long: `Manage a department's access rules. The owner and the security administrator each sign them with a
personal key, then the node's operator publishes them:

  1. xinqiao policy sign --config node.yaml --keyring owner.xq
  2. xinqiao policy sign --config node.yaml --keyring security.xq
  3. xinqiao policy publish --config node.yaml

Rules are read from the configured directory or DIR and checked against the catalogue. Members and
baseline come from --standing, the running node or the genesis file. Only publish, standing and
replay need a running node.`,
	}, rulesFlags)
	return cli.Parent(cmd, newPolicyCheck(), newPolicyExplain(), newPolicyWho(), newPolicyDiff(), newPolicyReplay(),
		newPolicySign(), newPolicyPublish(), newPolicySnapshot(), newPolicyBaseline(), newPolicyProfile())
}

func rulesFlags(cmd *cobra.Command) {
	cmd.PersistentFlags().String("config", "", "node configuration file")
	cmd.PersistentFlags().String("standing", "",
		"governance snapshot for offline use (xinqiao policy standing)")
	cli.InheritedOutputFlag(cmd)
}

// readRules reads the rules of a directory, or the configuration's own if it is empty,
// and what they permit today.
func readRules(cmd *cobra.Command, dir string) (book governance.RuleBook, can []rule.Access, err error) {
	cfg, s, err := snapshot.LoadWithRules(cmd)
	if err != nil {
		return book, nil, err
	}
	return snapshot.Permits(cfg, dir, s)
}

func newPolicyCheck() *cobra.Command {
	return &cobra.Command{
		Use:   "check --config FILE [DIR]",
		Short: "Validate rules and run their examples",
		Long: `Validate a department's rules. Unknown keys and terms are reported with file and line. Every
example must give its expected decision, and the built-in and Cedar evaluators must agree on every
access permitted today. It refuses whatever xinqiao policy sign would, and lists the grants and
matters that the rules would break. The exit code is 1 if a check fails.`,
		Example: "  xinqiao policy check --config node.yaml drafts/",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			cfg, s, err := snapshot.LoadWithRules(cmd)
			if err != nil {
				return err
			}
			now := cli.Now(cmd)
			book, can, _, err := checkRules(cmd, cfg, cli.First(args), s, now.AddDate(1, 0, 0))
			if err != nil {
				return err
			}
			ids := []string{}
			for _, r := range book.Rules {
				ids = append(ids, r.ID)
			}
			return cli.Showf(cmd,
				map[string]any{"rules": ids, "restrictions": book.Restrictions.ID, "accesses": len(can)},
				"ok: %d rules (%s) and the restrictions %s; both evaluators permit the same %d accesses\n",
				len(ids), strings.Join(ids, ", "), book.Restrictions.ID, len(can))
		},
	}
}

func newPolicyExplain() *cobra.Command {
	return &cobra.Command{
		Use:   "explain (CODE | --config FILE [RULE])",
		Short: "Explain a rule or a denial code in plain language",
		Example: `  xinqiao policy explain --config node.yaml --lang en
  xinqiao policy explain XQ-DENY-NO-RULE`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			what := cli.First(args)
			language := string(cli.LocaleOf(cmd).Content())
			if text, article, remedy := policy.Explain(law.CN(), exchange.Code(strings.ToUpper(what)),
				language); text != "" {
				return cli.Show(cmd, map[string]string{"code": strings.ToUpper(what), "text": text, "article": article,
					"remedy": remedy}, func(w io.Writer) {
					fmt.Fprintln(w, strings.Join(slices.DeleteFunc([]string{text, article, remedy}, func(s string) bool { return s == "" }), "\n"))
				})
			}
			if strings.HasPrefix(strings.ToUpper(what), "XQ-DENY-") && cli.ConfigPath(cmd) == "" {
				return exchange.Errorf("%q is not a denial code", what)
			}
			book, _, err := readRules(cmd, "")
			if err != nil {
				return err
			}
			said := map[string]string{}
			for _, r := range book.Rules {
				if what == "" || what == r.ID {
					said[r.ID] = rule.Paraphrase(r, book.Vocabulary, language)
				}
			}
			if len(said) == 0 && what != "" {
				return cli.Hint(exchange.Errorf("%q is neither a rule of this department nor a denial code", what),
					"list the rules with xinqiao policy check")
			}
			return cli.Show(cmd, said, func(w io.Writer) {
				for _, r := range book.Rules {
					if text, ok := said[r.ID]; ok {
						fmt.Fprintln(w, text)
					}
				}
			})
		},
	}
}

func newPolicyWho() *cobra.Command {
	return &cobra.Command{
		Use:     "who-sees-what --config FILE [DIR]",
		Short:   "List who may see which fields of this department's items",
		Example: "  xinqiao policy who-sees-what --config node.yaml",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			_, can, err := readRules(cmd, cli.First(args))
			if err != nil {
				return err
			}
			return cli.Show(cmd, slices.Concat([]rule.Access{}, can), func(w io.Writer) {
				cli.Header(cmd, w, accessHeader)
				for _, line := range accessLines(can) {
					fmt.Fprintln(w, line)
				}
			})
		},
	}
}

const accessHeader = "ITEM\tDEPARTMENT\tROLE\tMATTER\tPURPOSE\tBASIS\tSEES"

// accessLines puts what differs only in the field on one line.
func accessLines(list []rule.Access) (lines []string) {
	last := ""
	for _, a := range list {
		who := fmt.Sprintf("%s\t%s\t%s\t%s\t%s\t%s", a.Item, a.Requester, a.Role, a.Matter, a.Purpose, a.Basis)
		if a.GuardianUnder > 0 {
			who += fmt.Sprintf(" (guardian's under %d)", a.GuardianUnder)
		}
		if a.Assurance != "" {
			who += " (" + a.Assurance + ")"
		}
		if a.Confirm {
			who += " (confirmed)"
		}
		if who != last {
			lines, last = append(lines, who+"\t"+a.Shown), who
			continue
		}
		lines[len(lines)-1] += ", " + a.Shown
	}
	return lines
}

func newPolicyDiff() *cobra.Command {
	return &cobra.Command{
		Use:   "diff --config FILE OLD NEW",
		Short: "Compare two versions of the rules",
		Long: `List the accesses that one version of a department's rules permits and the other does
not, and every changed setting of the rules and restrictions, such as limits, retention and
validity. Comments, examples and the order of lists are ignored.`,
		Example: "  xinqiao policy diff --config node.yaml rules/ drafts/",
		Args:    cli.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			var can [2][]rule.Access
			var bundles [2]rule.Bundle
			for i, dir := range args {
				book, accesses, err := readRules(cmd, dir)
				if err != nil {
					return exchange.Errorf("%s: %w", dir, err)
				}
				can[i], bundles[i] = accesses, rule.Bundle{Rules: book.Rules, Restrictions: &book.Restrictions}
			}
			gained, lost := rule.Changes(can[0], can[1])
			changed := rule.SettingChanges(bundles[0], bundles[1])
			if cli.WantsJSON(cmd) {
				return cli.PrintJSON(cmd.OutOrStdout(),
					map[string]any{"gained": gained, "lost": lost, "changed": changed})
			}
			return printChanges(cmd, cmd.OutOrStdout(), gained, lost, changed)
		},
	}
}

func printChanges(cmd *cobra.Command, to io.Writer, gained, lost []rule.Access, changed []rule.SettingChange) error {
	if len(gained)+len(lost)+len(changed) == 0 {
		_, err := cli.Printf(cmd, to, "both permit the same\n")
		return err
	}
	w := cli.NewColumnWriter(to)
	cli.Header(cmd, w, "SOURCE\tSETTING\tBEFORE\tAFTER")
	for _, c := range changed {
		before, after := cmp.Or(cli.Visible(c.Before), "(not set)"), cmp.Or(cli.Visible(c.After), "(not set)")
		cli.Row(w, c.Source, c.Setting, before, after)
	}
	if len(gained)+len(lost) > 0 {
		cli.Header(cmd, w, "\n\t"+accessHeader)
	}
	for _, part := range []struct {
		sign string
		list []rule.Access
	}{{"+", gained}, {"-", lost}} {
		for _, line := range accessLines(part.list) {
			fmt.Fprintln(w, part.sign+"\t"+line)
		}
	}
	return w.Flush()
}

func newPolicyBaseline() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "baseline FILE --standing FILE [--keyring FILE --out FILE]",
		Short: "Sign new baseline rules as the sharing authority",
		Long: `Sign a new version of the baseline: code lists, mandatory prohibitions and the working-day
calendar. The file and its examples are validated first. The command then lists the rules, grants
and matters in the snapshot that the change would break. Only requests that use a removed term stop.
Without --keyring and --out, this is only a preview.`,
		Example: "  xinqiao policy baseline baseline.yaml --standing inbox.json --keyring authority/keys.xq --out outbox.json",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			text, err := os.ReadFile(args[0])
			if err != nil {
				return err
			}
			s, err := snapshot.Read(cmd)
			if err != nil {
				return err
			}
			change, err := s.NewBaseline(text)
			if err != nil {
				return err
			}
			if err := previewBaseline(cmd, s, change.Content); err != nil {
				return err
			}
			if cli.Flag(cmd, "keyring") == "" {
				cli.Notef(cmd, "Nothing was signed: add --keyring to sign.\n")
				return cli.ShowJSON(cmd, map[string]any{"changes": []any{}})
			}
			return snapshot.SignChange(cmd, s, change)
		},
	}, snapshot.OptionalChangeFlags, func(cmd *cobra.Command) {
		cli.Require(cmd, "standing")
		cmd.MarkFlagsRequiredTogether("keyring", "out")
	})
}

func previewBaseline(cmd *cobra.Command, s governance.Snapshot, content []byte) error {
	var book governance.RuleBook
	s.Rules = &governance.RuleSnapshot{Baseline: content}
	if err := book.LoadBaseline(exchange.Authority, s); err != nil {
		return err
	}
	files, _ := rule.DecodeBundle(content) // it has just been parsed
	noteLimits(cmd, governance.NearLimits(files))
	return snapshot.NoteBreakage(cmd, s, impact.Baseline(book.Baseline))
}

func newPolicyProfile() *cobra.Command {
	return &cobra.Command{
		Use:   "profile [NAME]",
		Short: "Show a jurisdiction's legal limits and their sources",
		Long: `Show the legal limits that no rule can relax, each with its article: ages, deadlines, consent
validity, retention periods and legal bases.

Available profiles: ` + strings.Join(law.Names(), ", ") + `.

The line that references the profile in a baseline is printed to standard error.`,
		Example: "  xinqiao policy profile cn",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cli.Flag(cmd, "output") != "table" {
				return cli.Usagef(cmd, "-o %s is not supported: profiles are printed as YAML", cli.Flag(cmd, "output"))
			}
			name := "cn"
			if len(args) > 0 {
				name = args[0]
			}
			text, err := law.Text(name)
			if err != nil {
				return cli.Usagef(cmd, "unknown profile %q: want one of %s", name, strings.Join(law.Names(), ", "))
			}
			p, err := law.Parse(text)
			if err != nil {
				return err
			}
			cli.Notef(cmd, "profile: {name: %s, sm3: %s}\n", p.Name, p.SM3)
			return cli.WriteRaw(cmd, text)
		},
	}
}
