package operate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/node/host"
)

// statusTimeout is how long status waits for its own node, which gives each peer two seconds.
const statusTimeout = 10 * time.Second

func newStatusCommand() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "status --config FILE",
		Short: "Show the cluster as this node sees it",
		Long: `Show this node's readiness and last backup, the leader, and each member's role, reachability, lag,
version, certificate expiry and addresses. LAG is the number of entries that a member has not
verified yet. The command needs no quorum, and gives each member two seconds to respond.

The last table lists everything that expires; see xinqiao manual operate/renewal.

The exit code is 0 whenever this node responds, even if the cluster is unhealthy.`,
		Example: `  xinqiao status --config /etc/xinqiao/node.yaml
  xinqiao status --config node.yaml -o json | jq -r '.members[] | select(.reachable | not).department'`,
		RunE: cli.With(cli.LoadConfig, func(cmd *cobra.Command, cfg host.Config, _ []string) error {
			s, err := fetchStatus(cmd.Context(), cfg)
			if err != nil {
				return err
			}
			if cli.WantsJSON(cmd) { // which has no message keys
				s.ProblemKeys = nil
				dropProblemKeys(s.Standby)
				for i := range s.Members {
					s.Members[i].ErrorKey = nil
					s.Members[i].ProblemKey = nil
				}
			}
			return cli.Show(cmd, s, func(w io.Writer) {
				printReadiness(cmd, w, s)
				if s.Origin == "" { // its fault keeps the node from reporting more
					return
				}
				printNodeStatus(cmd, w, s)
				printMemberStatus(cmd, w, s)
				printExpiries(cmd, w, s.Expiries)
			})
		}),
	}, cli.NodeFlags)
}

func fetchStatus(ctx context.Context, cfg host.Config) (admin.ClusterStatus, error) {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	s, err := cli.CallNode(ctx, cfg, admin.Status(), admin.None{})
	switch {
	case nodeIsStopped(err) && host.CheckProgram(cfg) != nil:
		err = host.CheckProgram(cfg)
	case nodeIsStopped(err):
		err = cli.Hint(exchange.Errorf("the node of %s is not running", cfg.Department),
			"systemctl status xinqiao shows whether it waits for disk space, its address or its keys. Otherwise "+
				"start it (systemctl start xinqiao, or xinqiao serve); if it does not start, run xinqiao doctor")
	case errors.Is(err, context.DeadlineExceeded):
		err = cli.Hint(exchange.Errorf("the node of %s is running but does not respond", cfg.Department),
			"check its log and the machine's load, then restart it")
	}
	return s, err
}

func printReadiness(cmd *cobra.Command, w io.Writer, s admin.ClusterStatus) {
	if s.Ready {
		cli.Printf(cmd, w, "Node\t%s, ready\n", s.Department)
	} else if s.Standby != nil && len(s.Problems) == 0 {
		cli.Printf(cmd, w, "Node\t%s, ready to take over\n", s.Department)
	} else {
		cli.Printf(cmd, w, "Node\t%s, NOT READY\n", s.Department)
	}
	for i, problem := range s.Problems {
		text := cli.OneLine(cli.LocaleOf(cmd).Field(problem, s.ProblemKeys[i]))
		fmt.Fprintf(w, "\t%s\n", cli.Runnable(cmd, text))
	}
}

func printNodeStatus(cmd *cobra.Command, w io.Writer, s admin.ClusterStatus) {
	if s.Standby != nil {
		printPair(cmd, w, *s.Standby)
	}
	if s.Leader == "" {
		cli.Printf(cmd, w, "Leader\tnone\n")
	} else {
		cli.Printf(cmd, w, "Leader\t%s, term %d\n", s.Leader, s.Term)
	}
	cli.Printf(cmd, w, "Voters\t%d of %d reachable, %d needed\n", s.ReachableVoters, s.Voters, s.Quorum)
	printVotes(cmd, w, s)
	if s.Witnesses > 0 { // none before the ledger has arrived
		cli.Printf(cmd, w, "Witnesses\t%d of %d can cosign, %d needed\n", s.AvailableWitnesses, s.Witnesses,
			s.CosignQuorum)
		cli.Printf(cmd, w, "Spare nodes\t%d more may fail\n", max(s.FailureTolerance, 0))
	}
	cli.Printf(cmd, w, "Ledger\t%s, %d entries, %d cosigned\n", s.Origin, s.Entries, s.Cosigned)
	cli.Printf(cmd, w, "HTTPS certificate\tvalid until %s\n", cli.LocalTime(s.WebCertificateExpires))
	if l := s.Syslog; l != nil {
		cli.Printf(cmd, w, "Syslog\t%s, %s\n", l.Address, cmp.Or(l.Error, cli.Sprintf(cmd, "sending")))
	}
	if s.LastBackup == nil {
		cli.Printf(cmd, w, "Last backup\tnone recorded\n")
	} else {
		cli.Printf(cmd, w, "Last backup\t%s\n", cli.LocalTime(*s.LastBackup))
	}
}

func printMemberStatus(cmd *cobra.Command, w io.Writer, s admin.ClusterStatus) {
	cli.NextHeader(cmd, w, "DEPARTMENT\tROLE\tSTATE\tLAG\tVERSION\tCERT EXPIRES\tRAFT\tPEER")
	var causes []string
	for _, m := range s.Members {
		role, state, lag, expires := cli.Sprintf(cmd, "non-voter"), cli.Sprintf(cmd, "up"), "-", "-"
		if m.Department == s.Leader {
			role = cli.Sprintf(cmd, "leader")
		} else if m.Voter {
			role = cli.Sprintf(cmd, "voter")
		}
		if m.Fault != "" {
			state = cli.Sprintf(cmd, "SICK")
			if m.Fault == "leader-link" { // either end may be the cause
				state = cli.Sprintf(cmd, "CUT OFF")
			}
			causes = append(causes, cli.LocaleOf(cmd).Field(m.Problem, m.ProblemKey))
		}
		if !m.Reachable && m.Fault == "" {
			state = cli.Sprintf(cmd, "UNREACHABLE")
			causes = append(causes, fmt.Sprintf("%s: %s", m.Department, cli.LocaleOf(cmd).Field(m.Error, m.ErrorKey)))
		} else if m.Halted {
			state = cli.Sprintf(cmd, "HALTED")
		} else if m.CannotSign {
			state = cli.Sprintf(cmd, "CANNOT SIGN")
		}
		if m.Lag != nil {
			lag = fmt.Sprint(*m.Lag)
		}
		if !m.CertificateExpires.IsZero() {
			expires = m.CertificateExpires.Local().Format(time.DateOnly)
		}
		cli.Row(w, m.Department, role, state, lag, cmp.Or(m.Version, "-"), expires, m.Raft, m.Peer)
	}
	if len(causes) > 0 {
		fmt.Fprintf(w, "\n%s\n", strings.Map(cli.SafeRune, strings.Join(causes, "\n")))
	}
}

func printExpiries(cmd *cobra.Command, w io.Writer, list []admin.Expiry) {
	cli.NextHeader(cmd, w, "EXPIRES\tSTATE\tKIND\tRENEW WITH\tNAME")
	for _, e := range list {
		state := "-"
		if e.Expires.Before(cli.Now(cmd)) {
			state = cli.Sprintf(cmd, "EXPIRED")
		} else if e.Due {
			state = cli.Sprintf(cmd, "RENEW NOW")
		}
		cli.Row(w, e.Expires.Local().Format(time.DateOnly), state, e.Kind, cli.Runnable(cmd, e.Renew),
			cli.OneLine(e.Name))
	}
}
