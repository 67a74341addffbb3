package tools

import (
	"errors"
	"os"
	"os/signal"
	"path/filepath"
	"runtime/pprof"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/localnode"
	"xinqiao/exchange/internal/demo/bench"
)

// newBenchNode returns the verb by which `bench exchange --pprof` runs its nodes:
// serve, with profiles of what the process does from SIGUSR1 until it ends. A node in
// service has no such door.
func newBenchNode() *cobra.Command {
	var config, dir string
	cmd := &cobra.Command{
		Use:    bench.NodeVerb,
		Short:  "Run a benchmark node with profiling",
		Hidden: true,
		RunE: func(cmd *cobra.Command, _ []string) error {
			begin := make(chan os.Signal, 1)
			signal.Notify(begin, bench.ProfileSignal)
			ended, written := make(chan struct{}), make(chan error, 1)
			name := filepath.Join(dir, filepath.Base(filepath.Dir(config)))
			go func() { written <- profile(name, begin, ended) }()
			err := localnode.Serve(cmd.Context(), config)
			close(ended)
			return errors.Join(err, <-written)
		},
	}
	cmd.Flags().StringVar(&config, "config", "", "node configuration file")
	cmd.Flags().StringVar(&dir, "pprof", "", "directory for the profiles")
	return cmd
}

// profile writes name.cpu, of the time from begin to ended, and name.allocs, of all the
// process's time.
func profile(name string, begin <-chan os.Signal, ended <-chan struct{}) error {
	select {
	case <-begin:
	case <-ended:
		return nil
	}
	cpu, err := os.Create(name + ".cpu")
	if err != nil {
		return err
	}
	defer cpu.Close()
	if err := pprof.StartCPUProfile(cpu); err != nil {
		return exchange.Errorf("profile the node: %w", err)
	}
	<-ended
	pprof.StopCPUProfile()
	allocs, err := os.Create(name + ".allocs")
	if err != nil {
		return err
	}
	return errors.Join(pprof.Lookup("allocs").WriteTo(allocs, 0), allocs.Close())
}
