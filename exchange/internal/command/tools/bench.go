package tools

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/localnode"
	"xinqiao/ledger/bench"
)

// newBenchCommand returns `xinqiao bench`: how fast this machine is, against
// what bounds it.
func newBenchCommand() *cobra.Command {
	return cli.Parent(&cobra.Command{
		Use:   "bench",
		Short: "Run performance benchmarks",
	}, newBenchLedger(), newBenchExchange(), newBenchEvidence(), newBenchSearch(), newBenchGrowth(),
		newBenchNode())
}

type benchFlags struct {
	seconds, appenders int
	entries            int
	full               bool
}

func newBenchLedger() *cobra.Command {
	f := &benchFlags{}
	cmd := cli.New(&cobra.Command{
		Use:   "ledger",
		Short: "Measure ledger throughput and latency",
		Long: `Run three ledger replicas in this process with real keys, Raft over loopback, fsync, verification
on every node and cosigned checkpoints. Two baselines are measured too: hashicorp/raft with
raft-wal and an empty state machine, and the SM2 and SM3 operations alone. Runs are interleaved so
that background load affects them equally.

limit_ratio is throughput divided by the lower baseline. latency_ratio is one writer's median time
to a receipt divided by that of plain Raft. paced_latency_ratio is the same with a 5 ms pause
after each entry.

With --entries, fill one ledger instead and measure its storage, restart and proof costs.`,
		Example: "  xinqiao bench ledger -o json --dir /var/lib/xinqiao",
		RunE:    func(cmd *cobra.Command, _ []string) error { return benchLedger(cmd, f) },
	}, workDirFlags)
	flags := cmd.Flags()
	flags.IntVar(&f.seconds, "seconds", 30, "duration in seconds, at least 1")
	flags.IntVar(&f.appenders, "appenders", 64, "number of concurrent writers, 1 to 4096")
	flags.IntVar(&f.entries, "entries", 0, "measure a ledger with this many entries instead, 1 to 10000000")
	flags.BoolVar(&f.full, "full", false, "also measure leader crashes and planned restarts (adds 30 seconds)")
	return cmd
}

func benchLedger(cmd *cobra.Command, f *benchFlags) error {
	switch {
	case f.seconds < 1:
		return cli.Usagef(cmd, "--seconds %d: want at least 1", f.seconds)
	case f.appenders < 1 || f.appenders > 4096:
		return cli.Usagef(cmd, "--appenders %d: want 1 to 4096", f.appenders)
	case f.entries < 0 || f.entries > 10_000_000:
		return cli.Usagef(cmd, "--entries %d: want 1 to 10000000", f.entries)
	}
	if f.entries > 0 {
		return measure(cmd, printSizeBench, func(dir string) (bench.SizeReport, error) {
			return bench.Size(cmd.Context(),
				bench.SizeOptions{Dir: dir, Entries: f.entries, Progress: benchProgress(cmd)})
		})
	}
	return measure(cmd, printLedgerBench, func(dir string) (bench.Report, error) {
		defer runtime.KeepAlive(localnode.TuneCollector()) // as in a node
		return bench.Run(cmd.Context(), bench.Options{Dir: dir, For: time.Duration(f.seconds) * time.Second,
			Appenders: f.appenders, Full: f.full, Progress: benchProgress(cmd)})
	})
}

func workDirFlags(cmd *cobra.Command) {
	cmd.Flags().String("dir", "", "working directory on the disk to measure (default: the temporary directory)")
	cli.OutputFlag(cmd)
}

// measure runs a benchmark in a new directory under --dir, removes the directory and prints the report.
func measure[R any](cmd *cobra.Command, table func(io.Writer, R), run func(dir string) (R, error)) error {
	dir, err := os.MkdirTemp(cli.Flag(cmd, "dir"), "xinqiao-bench-")
	if err != nil {
		return exchange.Errorf("create the benchmark directory: %w", err)
	}
	r, err := run(dir)
	if err = errors.Join(err, os.RemoveAll(dir)); err != nil {
		return err
	}
	return cli.Show(cmd, r, func(w io.Writer) { table(w, r) })
}

func benchProgress(cmd *cobra.Command) func(string, ...any) {
	return func(format string, args ...any) { fmt.Fprintf(cmd.ErrOrStderr(), format+"\n", args...) }
}

func figure(w io.Writer, name, format string, args ...any) {
	cli.Row(w, name, fmt.Sprintf(format, args...))
}

func printSizeBench(w io.Writer, r bench.SizeReport) {
	figure(w, "entries", "%d of %d bytes, %.0f on disk each", r.Entries, r.EntryBytes, r.DiskPerEntry)
	figure(w, "applied", "%.0f/s, verified and on disk", r.ApplyPerSecond)
	figure(w, "restart", "%.2f s until the newest entry is proven, with %.0f MiB on the process's heap",
		r.RestartSeconds, r.RestartHeapMiB)
	figure(w, "proofs", "%.0f/s on one core; %.0f bytes, and %.0f of the frame's record", r.ProofsPerSec, r.ProofBytes,
		r.FrameBytes)
	figure(w, "snapshot", "%.2f ms, %d bytes", r.ManifestMillis, r.ManifestBytes)
	figure(w, "scrub", "%.1f s", r.ScrubSeconds)
}

func printLedgerBench(w io.Writer, r bench.Report) {
	figure(w, "limit ratio", "%.2f of the lower limit, which is %s", r.LimitRatio, r.Limit)
	figure(w, "latency ratio", "%.1f times bare raft, with one appender", r.LatencyRatio)
	figure(w, "entries", "%.0f/s from %d appenders on %d cores, %d bytes each", r.EntriesPerSecond, r.Appenders,
		r.Cores, r.EntryBytes)
	figure(w, "entry to receipt", "%.1f ms median, %.1f ms at 99 %%", r.P50, r.P99)
	figure(w, "bare raft", "%.0f/s", r.BareRaft)
	figure(w, "cryptography alone", "%.0f/s: %.0f µs of CPU an entry on all nodes, of %.0f µs used", r.Crypto,
		r.CryptoMicros, r.CPUMicros)
	figure(w, "one appender",
		"%.2f ms median on the leader, %.2f ms at 99 %%; %.2f ms on another node; bare raft %.2f ms", r.OneP50,
		r.OneP99, r.ForwardedP50, r.BareOneP50)
	figure(w, "one with rests", "%.2f ms median on the leader; bare raft %.2f ms: %.1f times", r.PacedP50,
		r.BarePacedP50, r.PacedRatio)
	figure(w, "grouping", "%.1f entries a frame, %.1f frames a command", r.EntriesPerFrame, r.FramesPerBatch)
	figure(w, "done meanwhile", "%d frames, %d verifications, %d second verdicts, %d cosignatures", r.Checked.Frames,
		r.Checked.Verifications,
		r.Checked.SecondVerdicts, r.Checked.Cosignatures)
	if r.Faults != nil {
		figure(w, "leader crashes", "a writer waits %.0f ms at most, %d times", r.Faults.CrashMax,
			len(r.Faults.CrashGaps))
		figure(w, "planned restarts", "a writer waits %.0f ms at most, %d times", r.Faults.PlannedMax,
			len(r.Faults.PlannedGaps))
	}
}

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
				return cli.Usagef(cmd, "--entries %d: want 1 to 10000000", entries)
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
	cli.Require(cmd, "out", "entries")
	return cmd
}

// newBenchSearch returns `xinqiao bench search`.
func newBenchSearch() *cobra.Command {
	f := &benchFlags{}
	cmd := cli.New(&cobra.Command{
		Use:   "search",
		Short: "Measure ledger search latency",
		Long: `Fill a ledger with generated accesses. Measure searches by person, operator, consent and
department-hour, and counts by department, outcome, kind and purpose. In production, a search for
a person also waits for its audit entry once every 15 minutes; xinqiao bench ledger measures that
delay.`,
		Example: "  xinqiao bench search --entries 1000000 -o json",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.entries < 1000 || f.entries > 10_000_000 {
				return cli.Usagef(cmd, "--entries %d: want 1000 to 10000000", f.entries)
			}
			return measure(cmd, printSearchBench, func(dir string) (bench.SearchReport, error) {
				return bench.Search(cmd.Context(),
					bench.SizeOptions{Dir: dir, Entries: f.entries, Progress: benchProgress(cmd)})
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
