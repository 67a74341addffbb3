package audit

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/localnode"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
)

// newLedgerRepair returns `xinqiao ledger repair`: what a disk has damaged comes back
// from the other members.
func newLedgerRepair() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "repair --config FILE",
		Short: "Repair a stopped node's ledger from its peers",
		Long: `Scan a stopped node's storage, and report and repair damage. Damaged entries in sealed files (2^20
entries each) are fetched from other members and verified against the root recorded by this node.

A damaged database is moved aside. Local-only records are copied to a new one, and unreadable ones
are listed. At its next start the node downloads the ledger and does not vote until it has caught
up. Do not repair more voters at once than the cluster can tolerate losing.

The repair ends with a full verification, which takes as long as xinqiao ledger scrub.`,
		Example: "  systemctl stop xinqiao && xinqiao ledger repair --config /etc/xinqiao/node.yaml",
		RunE: cli.With(cli.LoadConfig, func(cmd *cobra.Command, cfg host.Config, _ []string) error {
			done, err := maintain.Repair(cmd.Context(), cfg, localnode.Stopped(cmd.Context()), readElsewhere)
			printRepaired(cmd, cmd.OutOrStdout(), done)
			return cli.Advise(err,
				cli.On(maintain.ErrRuns, cli.ExitFailed, "stop the node first"),
				cli.On(os.ErrNotExist, cli.ExitFailed, "there is no ledger to repair: see xinqiao rejoin --help"),
				cli.On(maintain.ErrDamaged, cli.ExitUnverified, "retry when more members are reachable"))
		}),
	}, cli.ConfigFlag)
}

func printRepaired(cmd *cobra.Command, w io.Writer, r maintain.Repaired) {
	for _, s := range r.Shards {
		cli.Printf(cmd, w, "repaired: entries %d to %d: %v; fetched %d entries and the records of %d frames\n", s.First,
			s.Next-1, s.Err, s.Leaves, s.Frames)
		for _, err := range s.Wrong {
			cli.Printf(cmd, w,
				"not used: %v; copy this file from a verified archive (xinqiao ledger archive --verify)\n", err)
		}
	}
	switch {
	case r.Database == nil && r.Entries > 0:
		cli.Printf(cmd, w, "%d entries verified, with their signatures, the tree and the state\n", r.Entries)
	case r.Database != nil && r.Saved.Aside != "":
		cli.Printf(cmd, w, "the database was damaged: %v\nit is kept in %s; remove it when the node is ready\n",
			r.Database, r.Saved.Aside)
		cli.Printf(cmd, w, "carried over: %d records that only this node had\n", r.Saved.Records)
		for _, l := range r.Saved.Lost {
			switch {
			case l.Kind == "mark" && !r.Saved.Cosigned:
				cli.Printf(cmd, w,
					"LOST: this node's cosigning state. Keep the other nodes running so that it can recover the "+
						"state at startup\n")
			case l.Unknown:
				cli.Printf(cmd, w, "LOST: records of kind %s, how many is not known\n", l.Kind)
			default:
				cli.Printf(cmd, w, "LOST: %d records of kind %s\n", l.Records, l.Kind)
			}
		}
		cli.Printf(cmd, w, "next: start the node; it downloads the ledger and logs when it resumes voting\n")
	}
}

// newLedgerRead returns the process that may end over a damaged file.
func newLedgerRead() *cobra.Command {
	var bucket string
	var back bool
	cmd := &cobra.Command{
		Use:    "read FILE",
		Short:  "Read a possibly damaged database in a subprocess of repair or scrub",
		Hidden: true,
		Args:   cli.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			err := maintain.ReadStored(args[0], bucket, back, cmd.OutOrStdout())
			return cli.Advise(err, cli.On(maintain.ErrRuns, cli.ExitDenied, "stop the node first"),
				cli.On(maintain.ErrDamaged, cli.ExitUnverified, "see xinqiao ledger repair --help"))
		},
	}
	cmd.Flags().StringVar(&bucket, "bucket", "", "dump the records of this bucket")
	cmd.Flags().BoolVar(&back, "back", false, "read in reverse order")
	return cmd
}

// readElsewhere is node.ReadStored in a process of its own.
func readElsewhere(ctx context.Context, path, bucket string, back bool, w io.Writer) error {
	exe, err := os.Executable()
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, exe, "ledger", "read", path, "--bucket="+bucket, fmt.Sprintf("--back=%v", back))
	var said strings.Builder
	cmd.Stdout, cmd.Stderr = w, &said
	err = cmd.Run()
	first, _, _ := strings.Cut(strings.TrimPrefix(said.String(), "xinqiao: "), "\n")
	var exit *exec.ExitError
	if !errors.As(err, &exit) {
		return err
	}
	switch exit.ExitCode() {
	case cli.ExitUnverified, goCrashed:
		return exchange.Errorf("%w: %s", maintain.ErrDamaged, strings.TrimPrefix(first,
			maintain.ErrDamaged.Error()+": "))
	case cli.ExitDenied:
		return maintain.ErrRuns
	}
	return exchange.Errorf("read %s in a subprocess: %w: %s", path, err, first)
}

// goCrashed is how Go ends a process after a fault or a panic that nobody recovers.
const goCrashed = 2

// newLedgerScrub returns `xinqiao ledger scrub`: whether a stopped node's ledger is
// still what it was.
func newLedgerScrub() *cobra.Command {
	return cli.New(&cobra.Command{
		Use:   "scrub --config FILE",
		Short: "Verify a stopped node's entire ledger",
		Long: `Re-evaluate every entry and verify every signature in a stopped node's ledger, then compare the
result with the stored tree, state and cosigned checkpoint. Startup does not do this. Run it after
a disk fault, a restore or suspected tampering.

A million entries in frames of 20 take about two minutes on one core, and 400 MB of temporary
space in the data directory. Smaller frames take longer. The exit code is 3 if verification fails.`,
		Example: "  systemctl stop xinqiao && xinqiao ledger scrub --config /etc/xinqiao/node.yaml",
		RunE: cli.With(cli.LoadConfig, func(cmd *cobra.Command, cfg host.Config, _ []string) error {
			entries, err := maintain.Scrub(cmd.Context(), cfg, localnode.Stopped(cmd.Context()), readElsewhere)
			if errors.Is(err, maintain.ErrDamaged) {
				return cli.Exit(cli.ExitUnverified, cli.Hintf(err,
					"%d entries verified before the failure; next: xinqiao ledger repair --config %s", entries,
					cli.ConfigPath(cmd)))
			} else if err != nil {
				return cli.Advise(err, cli.On(maintain.ErrRuns, cli.ExitFailed, "stop the node first"))
			}
			cli.Outf(cmd, "%d entries verified, with their signatures, the tree and the state\n", entries)
			return nil
		}),
	}, cli.ConfigFlag)
}
