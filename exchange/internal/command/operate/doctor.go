package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/diagnosis"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/lang"
)

// newDoctorCommand returns `xinqiao doctor`: what an operator runs first.
func newDoctorCommand() *cobra.Command {
	var path string
	var wait time.Duration
	cmd := cli.New(&cobra.Command{
		Use:   "doctor --config FILE",
		Short: "Diagnose a node and suggest fixes",
		Long: `Check the configuration, keyring, certificates, data directory, disk, ports, peers, clock, ledger
and data sources. Run it before the first start and when troubleshooting. The node may be running.
Nothing is changed, and only requests that the node itself would make are sent.

Each check reports ok, warn, fail or, if a holder has not reported on its data, ? for unknown.
Fixes go to standard error. The exit code is 1 if any check fails. Use --wait after starting a node
to wait until it is healthy.

Before an upgrade, run the new program's doctor beside the old node. It lists what would stop or
needs a decision; see xinqiao manual operate/upgrade.`,
		Example: `  xinqiao doctor --config /etc/xinqiao/node.yaml
  xinqiao doctor --config /etc/xinqiao/node.yaml -o json | jq '.[] | select(.state != "ok")'`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			end := time.Now().Add(wait)
			up := wait == 0 || starts(cmd.Context(), path, end)
			found, failed := runChecks(cmd.Context(), path)
			for failed > 0 && time.Now().Before(end) && cmd.Context().Err() == nil {
				time.Sleep(min(time.Second, time.Until(end)))
				found, failed = runChecks(cmd.Context(), path)
			}
			if !up {
				found, failed = append(found, maintain.Finding{Check: "node", State: maintain.FindingFail, Reason: maintain.ReasonNotRunning, Value: path}), failed+1
			}
			if err := printFindings(cmd, found); err != nil {
				return err
			}
			if failed == 0 {
				return nil
			}
			return errors.New(diagnosis.Summary(failed, len(found)).In(cli.LocaleOf(cmd).Content()))
		},
	}, cli.OutputFlag)
	cli.RequiredString(cmd, &path, "config", "node configuration file")
	cmd.Flags().DurationVar(&wait, "wait", 0, "time to wait for the node to become healthy, such as 1m")
	return cmd
}

// starts waits until the node runs. An earlier look could find nothing wrong with the stopped node, and end the wait.
func starts(ctx context.Context, path string, end time.Time) bool {
	cfg, err := cli.LoadNode(path)
	for err == nil && !cfg.Runs() {
		if ctx.Err() != nil || !time.Now().Before(end) {
			return false
		}
		time.Sleep(100 * time.Millisecond)
	}
	return err == nil
}

// runChecks has everything looked at once, and counts what fails.
func runChecks(ctx context.Context, path string) (found []maintain.Finding, failed int) {
	found = maintain.Doctor(ctx, path, host.Options{Log: slog.New(slog.DiscardHandler), Clock: cli.Clock(ctx)})
	return found, len(cli.Filter(found, func(f maintain.Finding) bool { return f.State == maintain.FindingFail }))
}

// explained is a finding with its diagnosis.
type explained struct {
	maintain.Finding
	Why string `json:"why,omitempty"`
	Do  string `json:"do,omitempty"`
}

func printFindings(cmd *cobra.Command, found []maintain.Finding) error {
	language, asJSON := cli.LocaleOf(cmd).Content(), cli.WantsJSON(cmd)
	rows := make([]explained, 0, len(found))
	for _, f := range found {
		why, do := diagnosis.Of(f)
		row := explained{Finding: f, Why: why.In(language), Do: cli.Runnable(cmd, do.In(language))}
		row.Value = cli.Runnable(cmd, f.Value)
		rows = append(rows, row)
		if asJSON {
			continue
		}
		value := f.Value
		if f.Reason == maintain.ReasonStandby {
			value = cli.LocaleOf(cmd).Chain(value)
		} else if f.ValueZH != "" {
			value = lang.Text{ZH: f.ValueZH, EN: value}.In(language)
		} else if f.ValueKey != nil {
			locale := *cli.LocaleOf(cmd) // without --lang it is English, and the findings are Chinese
			locale.Default(cmp.Or(locale.String(), "zh"))
			value = locale.Field(value, f.ValueKey)
		}
		value = cli.Runnable(cmd, value)
		if row.Why != "" {
			value = row.Why + " (" + value + ")"
		}
		state := diagnosis.State(f).In(language)
		if _, err := fmt.Fprintf(cmd.OutOrStdout(), "%s  %-14s %s\n", state, f.Check, cli.OneLine(value)); err != nil {
			return err
		}
		if row.Do != "" {
			fmt.Fprintf(cmd.ErrOrStderr(), "      → %s\n", row.Do)
		}
	}
	if asJSON {
		return cli.PrintJSON(cmd.OutOrStdout(), rows)
	}
	return nil
}
