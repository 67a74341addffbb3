package tools

import (
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/demo/bench/growth"
)

func newBenchGrowth() *cobra.Command {
	var o growth.Options
	cmd := cli.New(&cobra.Command{
		Use:   "growth",
		Short: "Measure how heap, start time and disk use grow with history",
		Long: `Every exchange has its own case, consent and subject.

Heap and start time come from node processes on two generated histories: --exchanges and a tenth
of it. A history repeats the entries and the sealed detail of one real exchange. They are signed,
verified and stored as usual, but 125 exchanges share a frame and there are no responses. The
first start, with any migration or index build, is reported apart from the restart.

Disk use comes from up to 2,000 real exchanges, one at a time, before and after the nodes' clocks
move past the expiry periods. These nodes always run this program, whatever --program says.

heap_bytes_per_exchange is the slope of the live heap between the two histories, at the holder or
the bystander, whichever is larger. start_cpu_seconds is the holder's CPU time from a restart
until a search by person succeeds. disk_bytes_per_exchange is the holder's, after expiry.
A million exchanges need about 15 GB of disk.`,
		Example: "  xinqiao bench growth --exchanges 100000 -o json",
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if o.Exchanges < growth.MinExchanges || o.Exchanges > growth.MaxExchanges {
				return cli.Usagef(cmd, "--exchanges %d: want %d to %d", o.Exchanges, growth.MinExchanges,
					growth.MaxExchanges)
			}
			if o.Program == "" {
				if o.Program, err = os.Executable(); err != nil {
					return err
				}
			}
			return measure(cmd, printGrowthBench, func(dir string) (growth.Report, error) {
				o.Dir, o.Progress = dir, benchProgress(cmd)
				return growth.Run(cmd.Context(), o)
			})
		},
	}, workDirFlags)
	flags := cmd.Flags()
	flags.IntVar(&o.Exchanges, "exchanges", 20_000, "number of exchanges in the history, 10 to 5000000")
	flags.StringVar(&o.Program, "program", "",
		"xinqiao binary to start on the histories, no older than this one (default: this one)")
	return cmd
}

func printGrowthBench(w io.Writer, r growth.Report) {
	figure(w, "heap per exchange", "holder %.0f B, bystander %.0f B", r.HolderHeapPerExchange,
		r.BystanderHeapPerExchange)
	for _, h := range []growth.History{r.Full, r.Small} {
		start := func(name string, s growth.Start) {
			figure(w, fmt.Sprintf("%s, %d exchanges", name, h.Exchanges),
				"%.2f s of CPU until searchable, %.2f s until idle; heap: holder %.1f MiB, bystander %.1f MiB",
				s.SearchCPU, s.IdleCPU, s.HolderHeap/(1<<20), s.BystanderHeap/(1<<20))
		}
		start("restart", h.Restart)
		start("first start", h.FirstStart)
	}
	disk := func(name string, d growth.Roles) {
		figure(w, name, "holder %.0f B, requester %.0f B, bystander %.0f B per exchange, from %d real exchanges",
			d.Holder, d.Requester, d.Bystander, r.Disk.Exchanges)
	}
	disk("disk before expiry", r.Disk.BeforeExpiry)
	disk("disk after expiry", r.Disk.AfterExpiry)
}
