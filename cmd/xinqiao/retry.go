package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/client"
)

// retryProgress tells the user why a command is waiting, once for each cause. It is safe for concurrent use.
type retryProgress struct {
	cmd   *cobra.Command
	timer *time.Timer

	mu       sync.Mutex
	reported map[string]bool
}

func newRetryProgress(cmd *cobra.Command) *retryProgress {
	p := &retryProgress{cmd: cmd, reported: map[string]bool{}}
	p.timer = time.AfterFunc(5*time.Second, func() { p.waiting(sprintf(cmd, "no result yet")) })
	return p
}

// stop cancels the notice that there is no result yet.
func (p *retryProgress) stop() { p.timer.Stop() }

func (p *retryProgress) waiting(cause string) {
	p.print(sprintf(p.cmd, "%s; trying for up to %s (Ctrl-C stops)", cause, askWithin))
}

func (p *retryProgress) print(line string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.reported[line] {
		p.reported[line] = true
		fmt.Fprintln(p.cmd.ErrOrStderr(), strings.Map(quiet, line))
	}
}

// send is Client.Send that reports the causes of retries.
func (p *retryProgress) send(ctx context.Context, c *client.Client, method, path, key string, body []byte) (
	response []byte, denied bool, err error) {
	var last exchange.Error
	response, denied, err = c.OnRetry(func(e exchange.Error) {
		last = e
		p.stop()
		p.waiting(string(e.Code) + " " + e.Msg)
	}).Send(ctx, method, path, key, body)
	if e := exchange.AsError(err); last.Code != "" && err != nil && errors.Is(err, ctx.Err()) && e.Code != last.Code {
		// The client reports an attempt that the deadline interrupts as a broken connection to its own node.
		e.Msg = fmt.Sprintf("stopped while retrying after %s %s", last.Code, last.Msg)
	}
	return response, denied, err
}

// retryable reports whether the same request could succeed later.
func retryable(err error) bool {
	e := exchange.AsError(err)
	return e.Kind == exchange.Unavailable || e.Kind == exchange.Undetermined || e.Code == exchange.CodeInternal
}
