package main

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"xinqiao/ledger/bench"
)

// newBenchSearch returns `xinqiao bench search`.
func newBenchSearch() *cobra.Command {
	f := &benchFlags{}
	cmd := newCommand(&cobra.Command{
		Use:   "search",
		Short: "Measure ledger search latency",
		Long: `Fill a ledger with generated accesses. Measure searches by person, operator, consent and
department-hour, and counts by department, outcome, kind and purpose. In production, a search for
a person also waits for its audit entry once every 15 minutes; xinqiao bench ledger measures that
delay.`,
		Example: "  xinqiao bench search --entries 1000000 -o json",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.entries < 1000 || f.entries > 10_000_000 {
				return usageError(cmd, fmt.Errorf("--entries %d: want 1000 to 10000000", f.entries))
			}
			return measure(cmd, printSearchBench, func(dir string) (bench.SearchReport, error) {
				return bench.Search(cmd.Context(), bench.SizeOptions{Dir: dir, Entries: f.entries, Progress: benchProgress(cmd)})
			})
		},
	}, workDirFlags)
	cmd.Flags().IntVar(&f.entries, "entries", 100_000, "number of entries, 1000 to 10000000")
	return cmd
}

func printSearchBench(w io.Writer, r bench.SearchReport) {
	fmt.Fprintf(w, "%d entries\tmedian\tat 99 %%\tprocessor time\n", r.Entries)
	for _, l := range []struct {
		name string
		bench.Spread
	}{{"person", r.Subject}, {"operator", r.Operator}, {"consent", r.Authority}, {"department and hour", r.DeptHour}, {"counts of all", r.Facets}} {
		fmt.Fprintf(w, "%s\t%.2f ms\t%.2f ms\t%.2f ms\n", l.name, l.P50, l.P99, l.CPU)
	}
	fmt.Fprintf(w, "the index takes %.1f s to build and %.3f s to open, %.0f MiB of memory and %.0f MiB of disk\n",
		r.IndexSeconds, r.LoadSeconds, r.IndexHeapMiB, r.IndexDiskMiB)
}
