package provide

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/policy"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
	law "xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

func newMatterCheck() *cobra.Command {
	var drafts string
	cmd := &cobra.Command{
		Use:   "check (FILE... | --config FILE [FILE...])",
		Short: "Validate matter definitions and find what would be denied",
		Long: `Validate definitions, and report each error with its line. This needs no node.

With --config, the running node also compares every need with the baseline, the catalogue, the
grants, the holder's rules and the requester's restrictions. Without FILE it checks all of the
department's definitions. The exit code is 1 if they cannot be published, and 4 if they can but a
holder would deny a need.`,
		Example: `  xinqiao matter check housing.yaml
  xinqiao matter check --config node.yaml --drafts requests`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, paths []string) error {
			if len(paths) == 0 || drafts != "" {
				if err := cli.RequireConfig(cmd); err != nil {
					return err
				}
			}
			texts, err := readMatterFiles(cmd, paths)
			if err != nil {
				return err
			}
			if cli.ConfigPath(cmd) == "" {
				return checkMatterForms(cmd, texts)
			}
			return reviewMatters(cmd, texts, drafts)
		},
	}
	cmd.Flags().StringVar(&drafts, "drafts", "", "write the missing share requests into this `directory`")
	return cmd
}

func readMatterFiles(cmd *cobra.Command, paths []string) (texts map[string][]byte, err error) {
	texts = map[string][]byte{}
	for _, path := range paths {
		if texts[path], err = fileio.ReadInput(cmd, path, rule.MaxBundle); err != nil {
			return nil, err
		}
	}
	return texts, nil
}

func checkMatterForms(cmd *cobra.Command, texts map[string][]byte) error {
	var problems []error
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		_, err := matterfile.Parse(name, texts[name])
		problems = append(problems, err)
	}
	if err := errors.Join(problems...); err != nil {
		return err
	}
	cli.Notef(cmd, "The form is valid. Add --config to compare the needs with the catalogue, grants and rules.\n")
	return cli.ShowJSON(cmd, []matterfile.Finding{})
}

func reviewMatters(cmd *cobra.Command, texts map[string][]byte, drafts string) error {
	cfg, err := cli.LoadConfig(cmd)
	if err == nil && len(texts) == 0 {
		texts, err = readSignableMatters(cmd, cfg)
	}
	if err != nil {
		return err
	}
	if len(texts) == 0 {
		return cli.Hint(exchange.Errorf("%s has no definitions", governance.MattersDir(cfg.Rules)),
			"write one: see xinqiao manual govern/matters")
	}
	files, err := matterfile.ParseBundle(cfg.Department, 0, texts)
	if err != nil {
		return err
	}
	findings, err := cli.CallNode(cmd.Context(), cfg, admin.ReviewMatters(), texts)
	if err != nil {
		return err
	}
	if cli.WantsJSON(cmd) { // which has no message keys
		for i := range findings {
			findings[i].Key = nil
		}
	}
	err = cli.Show(cmd, append([]matterfile.Finding{}, findings...), func(w io.Writer) { printFindings(cmd, w, findings) })
	if err == nil {
		err = draftShareRequests(cmd, drafts, files, findings)
	}
	switch {
	case err != nil:
		return err
	case matterfile.Refusal(findings) != nil:
		return errors.New("the definitions cannot be published")
	case slices.ContainsFunc(findings, func(f matterfile.Finding) bool { return f.Severity == matterfile.Gap }):
		return cli.Exit(cli.ExitDenied, errors.New("the definitions can be published, but some needs would be denied"))
	}
	cli.Notef(cmd, "The definitions can be published, and the holders would permit every need.\n")
	return nil
}

// readSignableMatters reads the department's definitions, and refuses what xinqiao matter sign would.
func readSignableMatters(cmd *cobra.Command, cfg host.Config) (map[string][]byte, error) {
	texts, err := governance.ReadMatters(cfg.Rules)
	if err != nil {
		return nil, err
	}
	s, err := snapshot.Rules(cmd, cfg)
	if err != nil {
		return nil, err
	}
	noteLimits(cmd, governance.NearLimits(texts))
	now := cli.Now(cmd)
	_, err = governance.MatterSigningOf(gm.Emmansun(), cfg.Department, cfg.Rules, texts, s, now, now.AddDate(1, 0, 0))
	return texts, adviseSigning(err)
}

func printFindings(cmd *cobra.Command, w io.Writer, findings []matterfile.Finding) {
	l := cli.LocaleOf(cmd)
	for _, f := range findings {
		if f.Key != nil && f.Need != "" && l.Text(f.Key.Key) != f.Key.Key {
			f.Key = exchange.Messagef("need %s: %w", f.Need, f.Key)
		}
		fmt.Fprintf(w, "%s:%d: %s: %s\n", cli.Visible(f.File), f.Line, f.Severity,
			cli.Visible(l.Field(f.Message, f.Key)))
		for _, code := range policy.Codes(f.Reasons) {
			text, _, remedy := policy.Explain(law.Profile{}, code, string(l.Content()))
			fmt.Fprintf(w, "  %s: %s %s\n", code, text, remedy)
			for _, r := range f.Reasons {
				if r.Code == code && r.Detail != "" {
					fmt.Fprintf(w, "    %s\n", cli.Visible(r.Detail))
				}
			}
		}
	}
}

// draftShareRequests writes a request for each need that lacks a grant. It keeps drafts that are there already.
func draftShareRequests(cmd *cobra.Command, dir string, files []matterfile.File, findings []matterfile.Finding) error {
	for _, f := range findings {
		if !f.LacksGrant() {
			continue
		}
		if dir == "" {
			cli.Notef(cmd, "Add --drafts DIR to write the missing share requests.\n")
			return nil
		}
		d := files[slices.IndexFunc(files, func(file matterfile.File) bool { return file.Matter == f.Matter })]
		need := d.Needs[slices.IndexFunc(d.Needs, func(n matter.Need) bool { return n.ID == f.Need })]
		path := filepath.Join(dir, fmt.Sprintf("%s-%s-%s.yaml", d.Matter, need.ID, f.Holder))
		_, err := os.Stat(path)
		if errors.Is(err, os.ErrNotExist) {
			if err = os.MkdirAll(dir, 0o755); err == nil {
				err = os.WriteFile(path, governance.DraftShareRequest(d.Definition, need, f.Holder, time.Now()), 0o644)
			}
		}
		if err != nil {
			return exchange.Errorf("write a share request: %w", err)
		}
		requester, _ := d.Obtainer(need)
		cli.Notef(cmd, "%s reviews the draft and sends it: xinqiao share request %s --document NUMBER\n", requester,
			path)
	}
	return nil
}
