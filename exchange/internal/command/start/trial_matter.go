package start

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/command/internal/trial"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/editing/policydraft"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
	"xinqiao/policy/rule"
)

func newTrialMatter(t *trial.Trial) *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "matter FILE",
		Short: "Publish your own matter, with everything that it needs",
		Long: `Add the matter's codes to the baseline and a supervisor to the roster. Open the holder's items to it
with rules and grants, then sign and publish everything. The matter's lead must be requester, and
the holder of its items holder. Repeat the command after you edit the file.`,
		Example: "  xinqiao trial matter allowance.yaml",
		Args:    cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			m, holder, err := readTrialMatter(cmd, t, args[0])
			if err == nil {
				err = m.Draft(cli.Now(cmd))
			}
			if err == nil {
				err = publishTrialMatter(cmd.Context(), t, holder)
			}
			if err == nil {
				err = grantTrialMatter(cmd, t, holder, m)
			}
			if err != nil {
				return err
			}
			client, err := t.ClientFlags()
			cli.Notef(cmd,
				"Published. Next, list the parties in parties.json (see xinqiao manual trial), and plan a case:\n"+
					"  xinqiao case plan --form parties.json --matter %s --case TRIAL-1 %s\n",
				m.Definition.Matter, cli.Visible(strings.Join(client, " ")))
			return errors.Join(err, cli.ShowJSON(cmd, map[string]any{"matter": m.Definition.Matter}))
		},
	}, cli.OutputFlag)
}

func readTrialMatter(cmd *cobra.Command, t *trial.Trial, path string) (m policydraft.TrialMatter, holder exchange.Dept,
	err error) {
	m = policydraft.TrialMatter{Baseline: t.Path("baseline.yaml"), Supervisor: "op-3"}
	if m.Text, err = fileio.ReadInput(cmd, path, rule.MaxBundle); err != nil {
		return m, "", err
	}
	file, err := matterfile.Parse(path, m.Text)
	if err != nil {
		return m, "", err
	}
	if m.Definition = file.Definition; file.Lead != trial.Requester ||
		slices.ContainsFunc(file.Steps,
			func(s matter.Step) bool { return !slices.Contains(trial.Departments(), s.Department) }) ||
		slices.ContainsFunc(file.Needs,
			func(n matter.Need) bool { return len(n.Holders) > 0 && n.Holders[0] != trial.Holder }) {
		return m, "", cli.Hint(errors.New("the matter's departments do not fit the trial"),
			"write lead: requester and holder: holder; a step's department is requester, holder or witness")
	}
	if holder, m.Holder, err = runningHolder(cmd, t); err == nil {
		m.Lead, err = cli.LoadNode(t.Config(trial.Requester))
	}
	if err == nil {
		m.Snapshot, err = snapshot.Rules(cmd, m.Holder)
	}
	return m, holder, err
}

func publishTrialMatter(ctx context.Context, t *trial.Trial, holder exchange.Dept) error {
	if err := t.Order(ctx, "policy", "baseline", t.Path("baseline.yaml")); err != nil {
		return err
	}
	if err := publishTrialItems(ctx, t, holder); err != nil {
		return err
	}
	return publishTrialRequester(ctx, t, "matter")
}

// publishTrialRequester signs and publishes the requester's rules, roster and any more bundles.
func publishTrialRequester(ctx context.Context, t *trial.Trial, more ...string) error {
	config := t.Config(trial.Requester)
	err := adminKeys(t.AdminKeys(trial.Requester)).signAll(ctx, t.Run, config, more...)
	for _, what := range append([]string{"policy", "roster"}, more...) {
		if err == nil {
			_, err = t.Run(ctx, "", what, "publish", "--config", config)
		}
	}
	return errors.Join(err, t.Sync(ctx))
}

// grantTrialMatter provides the grants that xinqiao matter check misses, and prints what it still finds then.
func grantTrialMatter(cmd *cobra.Command, t *trial.Trial, holder exchange.Dept, m policydraft.TrialMatter) error {
	ctx, check := cmd.Context(), []string{"matter", "check", "-", "--config", t.Config(trial.Requester)}
	var findings []matterfile.Finding
	if out, err := t.Run(ctx, string(m.Text), append(check, "-o", "json")...); json.Unmarshal(out, &findings) != nil {
		return err
	}
	for _, n := range m.Definition.Needs {
		if slices.ContainsFunc(findings, func(f matterfile.Finding) bool { return f.Need == n.ID && f.LacksGrant() }) {
			requester, _ := m.Definition.Obtainer(n)
			wanted := governance.DraftShareRequest(m.Definition, n, trial.Holder, cli.Now(cmd))
			if err := t.Provide(ctx, holder, requester, wanted); err != nil {
				return err
			}
		}
	}
	out, err := t.Run(ctx, string(m.Text), check...)
	_, _ = cmd.ErrOrStderr().Write(out)
	return err
}
