package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange/admin"
	"xinqiao/exchange/node"
)

// statusTimeout is how long status waits for its own node, which gives each peer two seconds.
const statusTimeout = 10 * time.Second

func newStatusCommand() *cobra.Command {
	return newCommand(&cobra.Command{
		Use:   "status --config FILE",
		Short: "Show the cluster as this node sees it",
		Long: `Show this node's readiness and last backup, the leader, and each member's role, reachability, lag,
version, certificate expiry and addresses. LAG is the number of entries that a member has not
verified yet. The command needs no quorum, and gives each member two seconds to respond.

The last table lists everything that expires; see xinqiao manual operate/renewal.

The exit code is 0 whenever this node responds, even if the cluster is unhealthy.`,
		Example: `  xinqiao status --config /etc/xinqiao/node.yaml
  xinqiao status --config node.yaml -o json | jq -r '.members[] | select(.reachable | not).department'`,
		RunE: withLoaded(loadConfig, func(cmd *cobra.Command, cfg node.Config, _ []string) error {
			s, err := fetchStatus(cmd.Context(), cfg)
			if err != nil {
				return err
			}
			return show(cmd, s, func(w io.Writer) {
				printNodeStatus(cmd, w, s)
				printMemberStatus(cmd, w, s)
				printExpiries(cmd, w, s.Expiries)
			})
		}),
	}, runningNode)
}

func fetchStatus(ctx context.Context, cfg node.Config) (admin.ClusterStatus, error) {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	s, err := callNode(ctx, cfg, admin.Status(), admin.None{})
	switch {
	case nodeIsStopped(err):
		err = &hintError{fmt.Errorf("the node of %s is not running", cfg.Department),
			"start it (systemctl start xinqiao, or xinqiao serve); if it does not start, run xinqiao doctor"}
	case errors.Is(err, context.DeadlineExceeded):
		err = &hintError{fmt.Errorf("the node of %s is running but does not respond", cfg.Department),
			"check its log and the machine's load, then restart it"}
	case errors.Is(err, admin.ErrUnknownOperation):
		err = &hintError{fmt.Errorf("the node of %s runs an older version, which has no status", cfg.Department),
			"restart it with this version, or run xinqiao doctor"}
	}
	return s, err
}

func printNodeStatus(cmd *cobra.Command, w io.Writer, s admin.ClusterStatus) {
	if s.Ready {
		printf(cmd, w, "Node\t%s, ready\n", s.Department)
	} else {
		printf(cmd, w, "Node\t%s, NOT READY\n", s.Department)
	}
	for _, problem := range s.Problems {
		fmt.Fprintf(w, "\t%s\n", oneLine(localeOf(cmd).message(problem)))
	}
	if s.Leader == "" {
		printf(cmd, w, "Leader\tnone\n")
	} else {
		printf(cmd, w, "Leader\t%s, term %d\n", s.Leader, s.Term)
	}
	printf(cmd, w, "Voters\t%d of %d reachable, %d needed\n", s.ReachableVoters, s.Voters, s.Quorum)
	if s.Witnesses > 0 { // an older node reports none
		printf(cmd, w, "Witnesses\t%d of %d can cosign, %d needed\n", s.AvailableWitnesses, s.Witnesses, s.CosignQuorum)
		printf(cmd, w, "Spare nodes\t%d more may fail\n", max(s.FailureTolerance, 0))
	}
	printf(cmd, w, "Ledger\t%s, %d entries, %d cosigned\n", s.Origin, s.Entries, s.Cosigned)
	printf(cmd, w, "HTTPS certificate\tvalid until %s\n", localTime(s.WebCertificateExpires))
	if s.LastBackup == nil {
		printf(cmd, w, "Last backup\tnone recorded\n")
	} else {
		printf(cmd, w, "Last backup\t%s\n", localTime(*s.LastBackup))
	}
}

func printMemberStatus(cmd *cobra.Command, w io.Writer, s admin.ClusterStatus) {
	nextHeader(cmd, w, "DEPARTMENT\tROLE\tSTATE\tLAG\tVERSION\tCERT EXPIRES\tRAFT\tPEER")
	var causes []string
	for _, m := range s.Members {
		role, state, lag, expires := sprintf(cmd, "non-voter"), sprintf(cmd, "up"), "-", "-"
		if m.Department == s.Leader {
			role = sprintf(cmd, "leader")
		} else if m.Voter {
			role = sprintf(cmd, "voter")
		}
		if !m.Reachable {
			state = sprintf(cmd, "UNREACHABLE")
			causes = append(causes, fmt.Sprintf("%s: %s", m.Department, localeOf(cmd).message(m.Error)))
		} else if m.Halted {
			state = sprintf(cmd, "HALTED")
		} else if m.CannotSign {
			state = sprintf(cmd, "CANNOT SIGN")
		}
		if m.Lag != nil {
			lag = fmt.Sprint(*m.Lag)
		}
		if !m.CertificateExpires.IsZero() {
			expires = m.CertificateExpires.Local().Format(time.DateOnly)
		}
		printRow(w, m.Department, role, state, lag, cmp.Or(m.Version, "-"), expires, m.Raft, m.Peer)
	}
	if len(causes) > 0 {
		fmt.Fprintf(w, "\n%s\n", strings.Map(quiet, strings.Join(causes, "\n")))
	}
}

func printExpiries(cmd *cobra.Command, w io.Writer, list []admin.Expiry) {
	nextHeader(cmd, w, "EXPIRES\tSTATE\tKIND\tRENEW WITH\tNAME")
	for _, e := range list {
		state := "-"
		if e.Expires.Before(timeNow(cmd)) {
			state = sprintf(cmd, "EXPIRED")
		} else if e.Due {
			state = sprintf(cmd, "RENEW NOW")
		}
		printRow(w, e.Expires.Local().Format(time.DateOnly), state, e.Kind, e.Renew, oneLine(e.Name))
	}
}
