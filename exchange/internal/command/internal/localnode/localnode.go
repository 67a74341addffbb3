// Package localnode runs a node in this process, and has the options for opening a stopped node's files.
package localnode

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"runtime"
	"runtime/debug"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/logs"
	"xinqiao/exchange/internal/command/internal/systemd"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
)

// RecoverError says what to do about a recovery that is refused.
func RecoverError(err error) error {
	return cli.Advise(err,
		cli.On(governance.ErrNotLost, cli.ExitDenied,
			"recovery would fork a working ledger; start the remaining nodes, or ask the sharing authority to reassess"),
		cli.On(governance.ErrRecoveryOld, cli.ExitUnverified,
			"sign a new authorisation from current snapshots (xinqiao member recover)"),
		cli.On(governance.ErrLedgerShort, cli.ExitUnverified,
			"another survivor has a newer log; include its snapshot, and run xinqiao rejoin on this node later"),
		cli.On(governance.ErrRecovery, cli.ExitUnverified, "contact the sharing authority; nothing was changed"),
		cli.On(maintain.ErrRuns, cli.ExitFailed, "stop the node first"))
}

// Serve runs the node that a configuration file describes until ctx ends or the node fails.
func Serve(ctx context.Context, path string) error {
	_, err := serve(ctx, path, cli.ExitFailed)
	return err
}

// serve gives the exit code invalid to an error in the configuration file.
func serve(ctx context.Context, path string, invalid int) (host.Config, error) {
	// First: a large configuration leaves garbage, and the runtime would reuse its pages for this and clear them.
	defer runtime.KeepAlive(TuneCollector())
	cfg, err := cli.LoadNode(path)
	if err != nil {
		return cfg, cli.Exit(invalid, err)
	}
	log, err := newLog(ctx, cfg.LogLevel)
	if err != nil {
		return cfg, cli.Exit(invalid, err)
	}
	relaxTimers()
	options := host.Options{Log: log.With("department", string(cfg.Department)), Crash: Crash(ctx),
		LogDropped: logs.Dropped(ctx)}
	err = node.Serve(ctx, cfg, options, func(reload func(context.Context)) func() {
		log.Info("node listens", "web", cfg.Listen.Web, "peer", cfg.Listen.Peer, "raft", cfg.Listen.Raft)
		// Not Node.Ready, which needs a quorum: the first node of a cluster could never start.
		const status = "the node listens; xinqiao status shows whether it can exchange"
		systemd.Ready(status)
		return cli.OnHangup(ctx, func(ctx context.Context) {
			systemd.Reloading()
			reload(ctx)
			systemd.Ready(status)
		})
	})
	if ctx.Err() != nil && errors.Is(err, context.Canceled) { // a signal during the start
		return cfg, nil
	}
	return cfg, err
}

// TuneCollector has the garbage collector wait for 80 MiB of garbage and 40 % of the live heap. By default it waits for
// the whole live heap, which is too soon for a small node under load, and doubles the memory of a large one. The result
// counts as live, but is never touched and so takes no page. The operator's own settings come first.
func TuneCollector() (ballast []byte) {
	if os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" {
		return make([]byte, 64<<20)
	}
	debug.SetGCPercent(40)
	return make([]byte, 200<<20)
}

func newLog(ctx context.Context, level string) (*slog.Logger, error) {
	var l slog.Level
	if level == "" {
		level = "info"
	}
	if err := l.UnmarshalText([]byte(level)); err != nil {
		return nil, exchange.Errorf("log_level %q: want debug, info, warn or error", level)
	}
	return logs.New(ctx, l), nil
}

// Stopped is for commands that open a stopped node's files themselves. They
// print their result; the log adds what went wrong on the way.
func Stopped(ctx context.Context) host.Options {
	return host.Options{Log: logs.New(ctx, slog.LevelWarn), Clock: cli.Clock(ctx)}
}

// CrashKey is the context key of the function that Crash returns. Only a program with the build tag testhooks sets it.
type CrashKey struct{}

// Crash returns the function that a node or a restore calls at each crash point, or nil.
func Crash(ctx context.Context) func(point string) {
	crash, _ := ctx.Value(CrashKey{}).(func(string)) // nil in a released program
	return crash
}
