package cli

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"
)

// ServerAnnotation marks a command that reloads on SIGHUP and outlives the reader of its log.
const ServerAnnotation = "server"

// IsServer reports whether cmd has the ServerAnnotation.
func IsServer(cmd *cobra.Command) bool {
	_, ok := cmd.Annotations[ServerAnnotation]
	return ok
}

type hangupsKey struct{}

// SignalContext returns the context in which cmd runs. SIGINT and SIGTERM cancel it. So does SIGHUP, unless cmd is a
// server, which receives it through OnHangup.
func SignalContext(ctx context.Context, cmd *cobra.Command, hangups <-chan os.Signal) (context.Context, func()) {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	if IsServer(cmd) {
		signal.Ignore(syscall.SIGPIPE)
		return context.WithValue(ctx, hangupsKey{}, hangups), stop
	}
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		select {
		case <-hangups:
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, stop
}

// OnHangup calls reload for each SIGHUP, including one that arrived earlier. Signals that arrive during a reload cause
// one more. stop cancels a running reload and waits for it.
func OnHangup(ctx context.Context, reload func(context.Context)) (stop func()) {
	hangups, _ := ctx.Value(hangupsKey{}).(<-chan os.Signal)
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for {
			select {
			case <-hangups:
				reload(ctx)
			case <-ctx.Done():
				return
			}
		}
	}()
	return func() { cancel(); <-done }
}
