package tools

import (
	"io"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/bench"
	"xinqiao/exchange/internal/demo/demodata"
)

func newBenchExchange() *cobra.Command {
	var profile, profiles string
	var seconds, clients, file, nodes, witnesses int
	var rate float64
	cmd := cli.New(&cobra.Command{
		Use:   "exchange",
		Short: "Measure end-to-end exchanges between nodes",
		Long: `Run the demo departments as separate processes. One requests two fields of a marriage record from
another. The profile realistic opens a case and registers a consent for every request; the others
reuse them for ten requests. The cryptographic operations involved are then measured alone.

--rate sets sparse traffic, which costs more per exchange than saturation does. --nodes adds members
that only replicate. --file adds a file transfer and reports both nodes' memory use.

cpu_over_crypto_ratio is the CPU time of all nodes divided by that of their cryptography; 1 means
no overhead.`,
		Example: `  xinqiao bench exchange -o json
  xinqiao bench exchange --profile realistic --rate 2 --nodes 18`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case seconds < 1:
				return cli.Usagef(cmd, "--seconds %d: want at least 1", seconds)
			case clients < 1 || clients > 1024:
				return cli.Usagef(cmd, "--clients %d: want 1 to 1024", clients)
			case nodes < len(demodata.Departments()) || nodes > demo.MaxNodes:
				return cli.Usagef(cmd, "--nodes %d: want %d to %d", nodes, len(demodata.Departments()), demo.MaxNodes)
			case witnesses != 0 && witnesses < governance.MinWitnesses:
				return cli.Usagef(cmd, "--witnesses %d: want at least %d, or 0 for all nodes", witnesses,
					governance.MinWitnesses)
			case rate != 0 && !(rate >= 0.1 && rate <= 100_000):
				return cli.Usagef(cmd, "--rate %v: want 0.1 to 100000, or 0 for no limit", rate)
			case file < 0 || file > exchange.MaxPart>>20:
				return cli.Usagef(cmd, "--file %d: want 0 to %d", file, exchange.MaxPart>>20)
			}
			mix, err := bench.MixNamed(profile)
			if err != nil {
				return cli.UsageError(cmd, err)
			}
			exe, err := os.Executable()
			if err != nil {
				return err
			}
			return measure(cmd, printExchangeBench, func(dir string) (bench.Report, error) {
				return bench.Run(cmd.Context(), bench.Options{Dir: dir, Exe: exe,
					For: time.Duration(seconds) * time.Second, Clients: clients, Mix: mix, FileMiB: file,
					Profiles: profiles,
					Nodes:    nodes, Witnesses: witnesses, Rate: rate,
					Progress: benchProgress(cmd)})
			})
		},
	}, workDirFlags)
	flags := cmd.Flags()
	flags.StringVar(&profile, "profile", "fields",
		"workload: fields, realistic, 10kb, or xroad (2 KB to 10 MB; use --clients 64 --seconds 90)")
	flags.StringVar(&profiles, "pprof", "", "directory for each node's CPU and allocation profiles (go tool pprof)")
	flags.IntVar(&seconds, "seconds", 20, "duration in seconds, at least 1")
	flags.IntVar(&clients, "clients", 16, "number of concurrent clients, 1 to 1024")
	flags.IntVar(&nodes, "nodes", len(demodata.Departments()), "number of node processes, 6 to 99")
	flags.IntVar(&witnesses, "witnesses", 7, "number of nodes that cosign checkpoints; 0 means all")
	flags.Float64Var(&rate, "rate", 0, "exchanges per second (default: as many as the clients can make)")
	flags.IntVar(&file, "file", 0, "also transfer a file of this size, in MiB")
	return cmd
}

func printExchangeBench(w io.Writer, r bench.Report) {
	figure(w, "nodes", "%d, of which %d cosign", r.Nodes, r.Witnesses)
	figure(w, "exchanges", "%.1f/s from %d clients on %d cores: %d with %d consents", r.ExchangesPerSecond, r.Clients,
		r.Cores, r.Exchanges, r.Consents)
	figure(w, "question to material", "%.1f ms median, %.1f ms at 99 %%", r.P50, r.P99)
	figure(w, "one client", "%.1f ms median, %.1f ms at 99 %%; the entry takes %.1f ms of it on average", r.OneP50,
		r.OneP99, r.OneAppend)
	figure(w, "CPU over cryptography",
		"%.1f: %.1f ms an exchange on all nodes, of which its cryptography needs %.1f ms", r.CPUOverCrypto, r.CPUMillis,
		r.CryptoMillis)
	for _, name := range slices.Sorted(maps.Keys(r.Operations)) {
		figure(w, "  "+name, "%.1f an exchange, %.4g µs each", r.Operations[name], r.Prices[name])
	}
	figure(w, "memory of all nodes", "%d MiB at each quarter of the time", r.MemoryMiB)
	if f := r.File; f != nil {
		figure(w, "a file",
			"%d MiB: %.1f s to the holder's node, %.1f s from there; memory from %d to %d MiB at the holder, %d to %d at the requester",
			f.MiB, f.SentSeconds, f.FetchedSeconds, f.HolderMiB[0], f.HolderMiB[1], f.RequesterMiB[0], f.RequesterMiB[1])
	}
	figure(w, "errors", "%d", r.Errors)
	if r.FirstError != "" {
		figure(w, "first error", "%s", r.FirstError)
	}
}
