package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"xinqiao/ledger/bench"
)

// newBenchEvidence returns `xinqiao bench evidence`: something to check that is as large as in
// service.
func newBenchEvidence() *cobra.Command {
	var dir string
	var entries int
	cmd := &cobra.Command{
		Use:   "evidence --entries N --out DIR",
		Short: "Generate evidence and an archive for verifier benchmarks",
		Long: `Generate a ledger of accesses, 20 per frame, signed and cosigned by three departments. DIR must
not exist. It receives evidence.zip with every entry, an archive of the sealed entries (none below
1048576), and trust.json.`,
		Example: `  xinqiao bench evidence --entries 1000000 --out many
  xqverify many/evidence.zip --trust many/trust.json`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if entries < 1 || entries > 10_000_000 {
				return usageError(cmd, fmt.Errorf("--entries %d: want 1 to 10000000", entries))
			}
			if err := os.Mkdir(dir, 0o755); err != nil {
				return err
			}
			in, err := os.MkdirTemp(dir, "ledger-")
			if err != nil {
				return err
			}
			o := bench.SizeOptions{Dir: in, Entries: entries, Progress: benchProgress(cmd)}
			err = bench.Evidence(cmd.Context(), o, func(name string) (io.WriteCloser, error) { return os.Create(filepath.Join(dir, name)) }, filepath.Join(dir, "archive"))
			return errors.Join(err, os.RemoveAll(in))
		},
	}
	cmd.Flags().StringVar(&dir, "out", "", "output directory")
	cmd.Flags().IntVar(&entries, "entries", 0, "number of entries, 1 to 10000000")
	mustRequire(cmd, "out", "entries")
	return cmd
}
