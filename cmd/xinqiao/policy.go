package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/admin"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/node"
	"xinqiao/policy"
	law "xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

// newPolicyCommand returns `xinqiao policy`: what a department's rules say, before
// and after they are published.
func newPolicyCommand() *cobra.Command {
	cmd := newCommand(&cobra.Command{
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
	return parentCommand(cmd, newPolicyCheck(), newPolicyExplain(), newPolicyWho(), newPolicyDiff(), newPolicyReplay(), newPolicySign(), newPolicyPublish(), newPolicyStanding(), newPolicyBaseline(), newPolicyProfile())
}

func rulesFlags(cmd *cobra.Command) {
	cmd.PersistentFlags().String("config", "", "node configuration file")
	cmd.PersistentFlags().String("standing", "",
		"governance snapshot for offline use (xinqiao policy standing)")
	offerOutputToAll(cmd)
}

// requireConfig refuses flags that no command takes.
func requireConfig(cmd *cobra.Command) error {
	if configPath(cmd) == "" {
		return usageError(cmd, fmt.Errorf("--config is required"))
	}
	return nil
}

// loadRequiredConfig returns the node's configuration.
func loadRequiredConfig(cmd *cobra.Command) (node.Config, error) {
	if err := requireConfig(cmd); err != nil {
		return node.Config{}, err
	}
	return loadNode(configPath(cmd))
}

// readRules reads the rules of a directory, or the configuration's own if it is empty,
// and what they permit today.
func readRules(cmd *cobra.Command, dir string) (book governance.RuleBook, can []rule.Access, err error) {
	cfg, s, err := loadRulesSnapshot(cmd)
	if err != nil {
		return book, nil, err
	}
	return permits(cfg, dir, s)
}

func permits(cfg node.Config, dir string, s governance.Standing) (book governance.RuleBook, can []rule.Access, err error) {
	if book, err = node.ReadRuleBook(cfg, dir, s); err != nil {
		return book, nil, err
	}
	can, err = rule.Accesses(book.Rules, book.Baseline, time.Now())
	return book, can, err
}

// loadRulesSnapshot returns the configuration and the newest that is known here of the ledger.
func loadRulesSnapshot(cmd *cobra.Command) (cfg node.Config, s governance.Standing, err error) {
	if cfg, err = loadRequiredConfig(cmd); err == nil {
		s, err = rulesSnapshot(cmd, cfg)
	}
	return cfg, s, err
}

// rulesSnapshot returns a verified snapshot with the rules: from --standing, the running node, or else its first files.
func rulesSnapshot(cmd *cobra.Command, cfg node.Config) (s governance.Standing, err error) {
	if offlineSnapshot(cmd) {
		s, err = readSnapshot(cmd)
	} else if b, asked := fetchStanding(cmd.Context(), cfg, admin.StandingQuery{Rules: true}); asked == nil {
		s, err = governance.ReadStanding(b)
	} else {
		s, err = initialStanding(cfg)
	}
	if err == nil {
		err = s.Vouched(cfg.Genesis, cfg.Department, timeNow(cmd))
	}
	return s, withHint(err, []hinted{{governance.ErrUnproven, exitUnverified,
		"the node reports unproven administrators, or genesis.json belongs to another ledger"}})
}

// initialStanding returns what a stopped node knows without its ledger: the genesis file and, if it joined later, the
// members in its reply.
func initialStanding(cfg node.Config) (governance.Standing, error) {
	s, err := governance.FoundingStanding(cfg.Genesis)
	if err != nil || s.Member(cfg.Department).Active {
		return s, err
	}
	later, err := decodeSnapshot(readTextFile(membersFile(cfg)))
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	s.Members, s.Signed = later.Members, later.Signed
	return s, err
}

// first is the first argument, or "".
func first(args []string) string { return strings.Join(args[:min(1, len(args))], "") }

func newPolicyCheck() *cobra.Command {
	return &cobra.Command{
		Use:   "check --config FILE [DIR]",
		Short: "Validate rules and run their examples",
		Long: `Validate a department's rules. Unknown keys and terms are reported with file and line. Every
example must give its expected decision, and the built-in and Cedar evaluators must agree on every
access permitted today. The exit code is 1 if a check fails.`,
		Example: "  xinqiao policy check --config node.yaml drafts/",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			book, can, err := readRules(cmd, first(args))
			if err != nil {
				return err
			}
			ids := []string{}
			for _, r := range book.Rules {
				ids = append(ids, r.ID)
			}
			return showf(cmd, map[string]any{"rules": ids, "restrictions": book.Restrictions.ID, "accesses": len(can)},
				"ok: %d rules (%s) and the restrictions %s; both evaluators permit the same %d accesses\n",
				len(ids), strings.Join(ids, ", "), book.Restrictions.ID, len(can))
		},
	}
}

func newPolicyExplain() *cobra.Command {
	return &cobra.Command{
		Use:   "explain --config FILE [RULE | CODE]",
		Short: "Explain a rule or a denial code in plain language",
		Example: `  xinqiao policy explain --config node.yaml --lang en
  xinqiao policy explain --config node.yaml XQ-DENY-NO-RULE`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := requireConfig(cmd); err != nil {
				return err
			}
			what := first(args)
			language := string(localeOf(cmd).content())
			if text, article, remedy := policy.Explain(law.CN(), exchange.Code(strings.ToUpper(what)),
				language); text != "" {
				return show(cmd, map[string]string{"code": strings.ToUpper(what), "text": text, "article": article, "remedy": remedy}, func(w io.Writer) {
					fmt.Fprintln(w, strings.Join(slices.DeleteFunc([]string{text, article, remedy}, func(s string) bool { return s == "" }), "\n"))
				})
			}
			book, _, err := readRules(cmd, "")
			if err != nil {
				return err
			}
			said := map[string]string{}
			for _, r := range book.Rules {
				if what == "" || what == r.ID {
					said[r.ID] = rule.Paraphrase(r, book.Words, language)
				}
			}
			if len(said) == 0 && what != "" {
				return &hintError{fmt.Errorf("%q is neither a rule of this department nor a denial code", what),
					"list the rules with xinqiao policy check"}
			}
			return show(cmd, said, func(w io.Writer) {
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
			_, can, err := readRules(cmd, first(args))
			if err != nil {
				return err
			}
			return show(cmd, slices.Concat([]rule.Access{}, can), func(w io.Writer) {
				printHeader(cmd, w, accessHeader)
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
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			var can [2][]rule.Access
			var bundles [2]rule.Bundle
			for i, dir := range args {
				book, accesses, err := readRules(cmd, dir)
				if err != nil {
					return fmt.Errorf("%s: %w", dir, err)
				}
				can[i], bundles[i] = accesses, rule.Bundle{Rules: book.Rules, Restrictions: &book.Restrictions}
			}
			gained, lost := rule.Changes(can[0], can[1])
			changed := rule.SettingChanges(bundles[0], bundles[1])
			if forScript(cmd) {
				return printJSON(cmd.OutOrStdout(), map[string]any{"gained": gained, "lost": lost, "changed": changed})
			}
			return printChanges(cmd, cmd.OutOrStdout(), gained, lost, changed)
		},
	}
}

func printChanges(cmd *cobra.Command, to io.Writer, gained, lost []rule.Access, changed []rule.SettingChange) error {
	if len(gained)+len(lost)+len(changed) == 0 {
		_, err := printf(cmd, to, "both permit the same\n")
		return err
	}
	w := newColumnWriter(to)
	printHeader(cmd, w, "SOURCE\tSETTING\tBEFORE\tAFTER")
	for _, c := range changed {
		before, after := cmp.Or(visible(c.Before), "(not set)"), cmp.Or(visible(c.After), "(not set)")
		printRow(w, c.Source, c.Setting, before, after)
	}
	if len(gained)+len(lost) > 0 {
		printHeader(cmd, w, "\n\t"+accessHeader)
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
