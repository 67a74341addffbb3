package start

import (
	"context"
	"errors"
	"io"
	"os"

	"github.com/spf13/cobra"

	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/command/internal/trial"
)

func newTrialCommand(root program) *cobra.Command {
	t := &trial.Trial{}
	cmd := &cobra.Command{
		Use:   "trial",
		Short: "Exchange your own file on a local cluster",
		Long: `Run three departments on this computer, and exchange your own file between two of them. The trial
plays the sharing authority, the administrators and the case officers.

  1. xinqiao trial start
  2. xinqiao item add my/item --config xinqiao-trial/holder/node.yaml --file FILE
  3. xinqiao trial share my/item
  4. xinqiao trial ask my/item ID

All keys and passphrases are in the trial's directory, and consents are not real. Never use a trial
in production.`,
	}
	cmd.PersistentFlags().StringVar(&t.Dir, "dir", "xinqiao-trial", "the trial's directory")
	t.Run = func(ctx context.Context, stdin string, args ...string) ([]byte, error) {
		if code := cli.LocaleOf(cmd).String(); code != "" {
			args = append([]string{"--lang", code}, args...)
		}
		// The passphrases are random and lie beside the keyrings, so a slow key derivation would protect nothing.
		cheap := keyring.Cost{Time: 1, MemoryKiB: 8, Threads: 1}
		return root.run(context.WithValue(ctx, keystore.CostKey{}, cheap), stdin, args...)
	}
	return cli.Parent(cmd, newTrialStart(t), newTrialShare(t), newTrialAsk(t), newTrialEndpoint(t), newTrialMatch(t),
		newTrialMatter(t), newTrialStop(t))
}

func newTrialStart(t *trial.Trial) *cobra.Command {
	var synthetic, standby bool
	cmd := cli.New(&cobra.Command{
		Use:   "start",
		Short: "Create the trial if needed, and start its nodes in the background",
		Long: `Create the trial if needed, and start its nodes in the background. They listen on loopback only, and
keep their data until you delete the directory.

A trial accepts either real identity numbers or, with --synthetic, only those with a wrong check
character. Repeat the command with --synthetic or --synthetic=false to switch.`,
		Example: "  xinqiao trial start",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return trialError(startTrial(cmd, t, synthetic, standby))
		},
	}, cli.OutputFlag)
	cmd.Flags().BoolVar(&synthetic, "synthetic", false, "accept only synthetic identity numbers, as in the sample file")
	cmd.Flags().BoolVar(&standby, "standby", false, "give the holder a second host, which takes over if the first fails")
	return cmd
}

func startTrial(cmd *cobra.Command, t *trial.Trial, synthetic, standby bool) error {
	exe, err := os.Executable()
	if err != nil {
		return err
	}
	err = t.Check()
	created := errors.Is(err, trial.ErrMissing)
	if created {
		cli.Notef(cmd, "Creating a trial in %s\n", cli.Visible(t.Dir))
		err = t.Create(cmd.Context())
	}
	if population := exchange.Real; err == nil && (created || cmd.Flags().Changed("synthetic")) {
		if synthetic {
			population = exchange.Synthetic
		}
		err = t.SetPopulation(cmd.Context(), population)
	}
	if err != nil {
		return err
	}
	if err = t.Start(cmd.Context(), exe); err == nil && standby && !t.HasStandby() {
		err = t.AddStandby(cmd.Context(), exe)
	}
	if err != nil {
		return cli.Hint(err, "fix this and repeat the command, or stop the other nodes: xinqiao trial stop")
	}
	return printTrial(cmd, t, created)
}

func printTrial(cmd *cobra.Command, t *trial.Trial, created bool) error {
	type member struct {
		Department exchange.Dept `json:"department"`
		Config     string        `json:"config"`
		URL        string        `json:"url"`
	}
	var members []member
	for _, host := range t.Hosts() {
		url, err := t.URL(host)
		if err != nil {
			return err
		}
		dept := host
		if host == trial.SecondHost {
			dept = trial.Holder
		}
		members = append(members, member{dept, t.Config(host), url})
	}
	err := cli.Show(cmd, members, func(w io.Writer) {
		cli.Header(cmd, w, "DEPARTMENT\tCONFIGURATION\tAPI")
		for _, m := range members {
			cli.Row(w, m.Department, cli.Visible(m.Config), m.URL)
		}
	})
	cli.Notef(cmd, "The nodes run until xinqiao trial stop%s.\n", render.TrialDirFlag(t))
	if created {
		cli.Notef(cmd, "Next, add a CSV or .xlsx file:\n  xinqiao item add my/item --config %s --file FILE\n",
			cli.Visible(t.Config(trial.Holder)))
	}
	if err != nil || !t.HasStandby() {
		return err
	}
	active, err := t.ActiveHolder(cmd.Context())
	if err != nil {
		return err
	}
	pid, err := t.PID(active)
	if err == nil {
		cli.Notef(cmd, "The holder's active host is %s. To try a takeover, kill it and repeat xinqiao trial ask:\n"+
			"  kill -9 %d\nThen xinqiao trial start%s brings it back as the standby.\n",
			cli.Visible(t.Config(active)), pid, render.TrialDirFlag(t))
	}
	return err
}

func newTrialStop(t *trial.Trial) *cobra.Command {
	return &cobra.Command{
		Use:     "stop",
		Short:   "Stop the trial's nodes and keep their data",
		Example: "  xinqiao trial stop",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := t.Check(); err != nil {
				return trialError(err)
			}
			if err := t.Stop(cmd.Context()); err != nil {
				return err
			}
			cli.Notef(cmd, "Stopped. Resume with xinqiao trial start%s, or delete %s.\n", render.TrialDirFlag(t),
				cli.Visible(t.Dir))
			return nil
		},
	}
}

func trialError(err error) error {
	return cli.Advise(err,
		cli.On(trial.ErrMissing, cli.ExitFailed, "create one with xinqiao trial start, or set --dir"),
		cli.On(trial.ErrOccupied, cli.ExitFailed, "choose a new directory with --dir"))
}
