package operate

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/ledger"
)

// serveTimeout is how long switch and promote wait for the new active host.
const serveTimeout = 2 * time.Minute

func newStandbyCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "standby",
		Short: "Run a department on two hosts",
	}, newStandbyAdd(), cli.New(&cobra.Command{
		Use:     "status --config FILE",
		Short:   "Show both hosts; exit with 1 unless they are paired",
		Example: "  xinqiao standby status --config /etc/xinqiao/node.yaml",
		RunE:    runStandbyStatus,
	}, cli.NodeFlags), cli.New(&cobra.Command{
		Use:     "switch --config FILE",
		Short:   "Hand over from this host to its standby, and wait until that serves",
		Example: "  xinqiao standby switch --config /etc/xinqiao/node.yaml",
		RunE:    runStandbySwitch,
	}, cli.ConfigFlag), newStandbyPromote())
}

func runStandbyStatus(cmd *cobra.Command, _ []string) error {
	s, err := cli.Call(cmd, admin.StandbyStatus(), admin.None{})
	if err != nil {
		return err
	}
	if cli.WantsJSON(cmd) {
		dropProblemKeys(&s)
	}
	err = cli.Show(cmd, s, func(w io.Writer) {
		printPair(cmd, w, s)
		cli.NextHeader(cmd, w, "HOST\tSTATE\tPEER\tVERSION\tCOMPLETE AT\tPROBLEM")
		for _, h := range s.Hosts() {
			complete := "-"
			if !h.CompleteAt.IsZero() && h.State != admin.HostStandby {
				complete = cli.LocalTimestamp(h.CompleteAt)
			}
			cli.Row(w, h.Host, hostState(cmd, h), cli.Dash(h.Peer), cli.Dash(h.Version), complete,
				cli.Dash(cli.OneLine(hostProblem(cmd, h))))
		}
	})
	switch {
	case err != nil || s.Redundant():
		return err
	case s.Other == nil:
		return cli.Hint(errors.New("the ledger lists no second host"), "see xinqiao manual operate/standby")
	case s.Paired && (s.This.Unfit || s.Other.Unfit):
		return cli.Hint(errors.New("the standby cannot take over"), "see xinqiao manual operate/standby")
	}
	return cli.Hint(errors.New("the hosts are not paired"), "see xinqiao manual operate/standby")
}

func printPair(cmd *cobra.Command, w io.Writer, s admin.PairStatus) {
	if s.Redundant() {
		cli.Printf(cmd, w, "This host\t%d, %s, paired\n", s.This.Host, hostState(cmd, s.This))
	} else {
		cli.Printf(cmd, w, "This host\t%d, %s, NOT PAIRED\n", s.This.Host, hostState(cmd, s.This))
	}
}

func hostProblem(cmd *cobra.Command, h admin.HostStatus) string {
	if h.ProblemKey != nil {
		return cli.LocaleOf(cmd).Field(h.Problem, h.ProblemKey)
	}
	return cli.LocaleOf(cmd).Chain(h.Problem)
}

// dropProblemKeys prepares a status, which may be nil, for JSON output.
func dropProblemKeys(s *admin.PairStatus) {
	if s == nil {
		return
	}
	s.This.ProblemKey = nil
	if s.Other != nil {
		s.Other.ProblemKey = nil
	}
}

func hostState(cmd *cobra.Command, h admin.HostStatus) string {
	return cli.LocaleOf(cmd).Text(string(h.State))
}

func runStandbySwitch(cmd *cobra.Command, _ []string) error {
	s, err := cli.Call(cmd, admin.StandbyStatus(), admin.None{})
	if err == nil {
		_, err = cli.Call(cmd, admin.SwitchHosts(), admin.None{})
	}
	if err != nil {
		return err
	}
	return awaitActive(cmd, s.This.Host.Other())
}

// awaitActive waits until a host serves, or would if it were not in upgrade mode.
func awaitActive(cmd *cobra.Command, host ledger.Host) error {
	ctx, cancel := context.WithTimeout(cmd.Context(), serveTimeout)
	defer cancel()
	for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
		s, _ := cli.Call(cmd, admin.StandbyStatus(), admin.None{}) // fails while the node reopens in its new role
		for _, h := range s.Hosts() {
			waitsForFeatures := h.UpgradeMode && s.Active == host
			if h.Host == host && (h.State == admin.HostActive || waitsForFeatures) {
				cli.Notef(cmd, "host %d is active\n", host)
				return nil
			}
		}
	}
	return exchange.Errorf("the ledger has made host %d active, but it does not serve yet: run xinqiao doctor there",
		host)
}

func newStandbyPromote() *cobra.Command {
	var accept bool
	cmd := cli.New(&cobra.Command{
		Use:   "promote --config FILE [--accept-loss]",
		Short: "Make an incomplete host the active one",
		Long: `Use this only if the host with the newer records cannot be brought back. Without --accept-loss,
the command lists what would be lost, changes nothing and exits with 1.`,
		Example: "  xinqiao standby promote --config /etc/xinqiao/node.yaml",
		RunE: cli.With(cli.LoadConfig, func(cmd *cobra.Command, cfg host.Config, _ []string) error {
			p, err := cli.Call(cmd, admin.Promote(), accept)
			if err != nil {
				return err
			}
			if err := cli.Show(cmd, p, func(w io.Writer) {
				cli.Printf(cmd, w, "this host's copy is complete until %s; the ledger has %d newer entries\n",
					cli.LocalTimestamp(p.CompleteAt), p.Losses.Entries)
				printListedLosses(cmd, w, maintain.Restored{Losses: &p.Losses})
				printUnlistedLosses(cmd, w, p.CompleteAt)
			}); err != nil {
				return err
			}
			if !p.Promoted {
				return cli.Hint(errors.New("this host was not promoted"),
					"start the other host to lose nothing, or add --accept-loss")
			}
			defer cli.Notef(cmd, "then: xinqiao hold list --config %s, for systems and licence items that stay off\n",
				cli.ConfigPath(cmd))
			return awaitActive(cmd, host.Number(cfg))
		}),
	}, cli.NodeFlags)
	cmd.Flags().BoolVar(&accept, "accept-loss", false, "promote this host and give up the writes that it lacks")
	return cmd
}
