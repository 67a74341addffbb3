package main

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange/node"
)

// newServeCommand returns `xinqiao serve`: one department's node until it is
// told to stop.
func newServeCommand() *cobra.Command {
	var path string
	cmd := &cobra.Command{
		Use:   "serve --config FILE",
		Short: "Run a department's node",
		Long: `Run a node until SIGTERM or SIGINT. The log goes to standard error as JSON lines.

SIGHUP reloads the calling systems, data sources, keyring and certificates. A part whose files are
invalid keeps its previous state. The log lists the changed settings that need a restart.`,
		Annotations: map[string]string{serverAnnotation: ""},
		Example:     "  xinqiao serve --config /etc/xinqiao/node.yaml",
		RunE:        func(cmd *cobra.Command, _ []string) error { return serve(cmd.Context(), path) },
	}
	requiredString(cmd, &path, "config", "node configuration file (see xinqiao manual config/node.yaml)")
	return cmd
}

func serve(ctx context.Context, path string) error {
	cfg, err := loadNode(path)
	if err != nil {
		return err
	}
	log, err := newLog(cfg.LogLevel)
	if err != nil {
		return err
	}
	crash, err := crashPoint(os.Getenv("XINQIAO_CRASH_POINT"))
	if err != nil {
		return exitError{exitUsage, err}
	}
	n, err := node.Start(ctx, cfg, node.Options{Log: log.With("department", string(cfg.Department)), Crash: crash})
	if err != nil {
		return err
	}
	defer runtime.KeepAlive(make([]byte, heapRoom))
	log.Info("node listens", "web", cfg.Listen.Web, "peer", cfg.Listen.Peer, "raft", cfg.Listen.Raft)
	stopReloading := onHangup(ctx, n.Reload)
	var fatal error
	select {
	case <-ctx.Done():
	case fatal = <-n.Fatal():
		log.Error("the node must stop", "err", fatal)
	}
	stopReloading()
	stop, cancel := context.WithTimeout(context.WithoutCancel(ctx), 15*time.Second)
	defer cancel()
	return cmp.Or(fatal, n.Stop(stop)) // after a fatal error, stopping fails for the same reason
}

// heapRoom is memory that is never touched, so no page of it is ever taken. The garbage
// collector begins its rounds when the heap has doubled, which a small one does many times a
// second under load; it counts this with the rest, and lets that much pile up in between.
const heapRoom = 64 << 20

func newLog(level string) (*slog.Logger, error) {
	var l slog.Level
	if level == "" {
		level = "info"
	}
	if err := l.UnmarshalText([]byte(level)); err != nil {
		return nil, fmt.Errorf("log_level %q: want debug, info, warn or error", level)
	}
	return logFrom(l), nil
}

func logFrom(level slog.Level) *slog.Logger {
	return slog.New(slog.NewJSONHandler(os.Stderr, &slog.HandlerOptions{Level: level}))
}

// stoppedNode is for commands that open a stopped node's files themselves. They
// print their result; the log adds what went wrong on the way.
func stoppedNode(ctx context.Context) node.Options {
	return node.Options{Log: logFrom(slog.LevelWarn), Clock: clockOf(ctx)}
}

// crashPoint reads "name" or "name:n": the process kills itself when it comes
// to the named point for the nth time. Tests of crashes use it; it can only
// make a node do less.
func crashPoint(spec string) (func(string), error) {
	if spec == "" {
		return nil, nil
	}
	name, count, many := strings.Cut(spec, ":")
	at := 1
	if many {
		var err error
		if at, err = strconv.Atoi(count); err != nil || at < 1 {
			return nil, fmt.Errorf("XINQIAO_CRASH_POINT %q: want name or name:n", spec)
		}
	}
	var seen atomic.Int64
	return func(point string) {
		if point == name && seen.Add(1) == int64(at) {
			self, _ := os.FindProcess(os.Getpid()) // always succeeds
			_ = self.Kill()
			select {} // the signal is on its way
		}
	}, nil
}
