package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange/node"
)

// newLedgerRepair returns `xinqiao ledger repair`: what a disk has damaged comes back
// from the other members.
func newLedgerRepair() *cobra.Command {
	return newCommand(&cobra.Command{
		Use:   "repair --config FILE",
		Short: "Repair a stopped node's ledger from its peers",
		Long: `Scan a stopped node's storage, and report and repair damage. Damaged entries in sealed files (2^20
entries each) are fetched from other members and verified against the root recorded by this node.

A damaged database is moved aside. Local-only records are copied to a new one, and unreadable ones
are listed. At its next start the node downloads the ledger and does not vote until it has caught
up. Do not repair more voters at once than the cluster can tolerate losing.

The repair ends with a full verification, which takes as long as xinqiao ledger scrub.`,
		Example: "  systemctl stop xinqiao && xinqiao ledger repair --config /etc/xinqiao/node.yaml",
		RunE: withLoaded(loadConfig, func(cmd *cobra.Command, cfg node.Config, _ []string) error {
			done, err := node.Repair(cmd.Context(), cfg, stoppedNode(cmd.Context()), readElsewhere)
			printRepaired(cmd, cmd.OutOrStdout(), done)
			if err != nil {
				return withHint(err, []hinted{
					{node.ErrRuns, exitFailed, "stop the node first"},
					{os.ErrNotExist, exitFailed, "there is no ledger to repair: see xinqiao rejoin --help"},
					{node.ErrDamaged, exitUnverified, "retry when more members are reachable"},
				})
			}
			return nil
		}),
	}, configFlag)
}

func printRepaired(cmd *cobra.Command, w io.Writer, r node.Repaired) {
	for _, s := range r.Shards {
		printf(cmd, w, "repaired: entries %d to %d: %v; fetched %d entries and the records of %d frames\n", s.First,
			s.Next-1, s.Err, s.Leaves, s.Frames)
		for _, err := range s.Wrong {
			printf(cmd, w, "not used: %v; copy this file from a verified archive (xinqiao ledger archive --verify)\n",
				err)
		}
	}
	switch {
	case r.Database == nil && r.Entries > 0:
		printf(cmd, w, "%d entries verified, with their signatures, the tree and the state\n", r.Entries)
	case r.Database != nil && r.Saved.Aside != "":
		printf(cmd, w, "the database was damaged: %v\nit is kept in %s; remove it when the node is ready\n",
			r.Database, r.Saved.Aside)
		printf(cmd, w, "carried over: %d records that only this node had\n", r.Saved.Records)
		for _, l := range r.Saved.Lost {
			switch {
			case l.Kind == "mark" && !r.Saved.Cosigned:
				printf(cmd, w,
					"LOST: this node's cosigning state. Keep the other nodes running so that it can recover the "+
						"state at startup\n")
			case l.Unknown:
				printf(cmd, w, "LOST: records of kind %s, how many is not known\n", l.Kind)
			default:
				printf(cmd, w, "LOST: %d records of kind %s\n", l.Records, l.Kind)
			}
		}
		printf(cmd, w, "next: start the node; it downloads the ledger and logs when it resumes voting\n")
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
		Args:   cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			err := node.ReadStored(args[0], bucket, back, cmd.OutOrStdout())
			return withHint(err, []hinted{{node.ErrRuns, exitDenied, "stop the node first"},
				{node.ErrDamaged, exitUnverified, "see xinqiao ledger repair --help"}})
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
	case exitUnverified, goCrashed:
		return fmt.Errorf("%w: %s", node.ErrDamaged, strings.TrimPrefix(first, node.ErrDamaged.Error()+": "))
	case exitDenied:
		return node.ErrRuns
	}
	return fmt.Errorf("read %s in a subprocess: %w: %s", path, err, first)
}

// goCrashed is how Go ends a process after a fault or a panic that nobody recovers.
const goCrashed = 2
