package cli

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

// RetryProgress tells the user why a command is waiting, once for each cause. It is safe for concurrent use.
type RetryProgress struct {
	cmd   *cobra.Command
	timer *time.Timer

	mu       sync.Mutex
	reported map[string]bool
}

// NewRetryProgress starts reporting on standard error. The caller must call Stop.
func NewRetryProgress(cmd *cobra.Command) *RetryProgress {
	p := &RetryProgress{cmd: cmd, reported: map[string]bool{}}
	p.timer = time.AfterFunc(5*time.Second, func() { p.waiting(Sprintf(cmd, "no result yet")) })
	return p
}

// Stop cancels the notice that there is no result yet.
func (p *RetryProgress) Stop() { p.timer.Stop() }

func (p *RetryProgress) waiting(cause string) {
	p.Print(Sprintf(p.cmd, "%s; trying for up to %s (Ctrl-C stops)", cause, RetryTimeout))
}

// Print writes a line to standard error, unless it was written before.
func (p *RetryProgress) Print(line string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.reported[line] {
		p.reported[line] = true
		fmt.Fprintln(p.cmd.ErrOrStderr(), strings.Map(SafeRune, line))
	}
}

// Send is Client.Send that reports the causes of retries.
func (p *RetryProgress) Send(ctx context.Context, c *client.Client, method, path, key string, body []byte) (
	response []byte, denied bool, err error) {
	var last exchange.Error
	response, denied, err = c.OnRetry(func(e exchange.Error) {
		last = e
		p.Stop()
		p.waiting(string(e.Code) + " " + e.Msg)
	}).Send(ctx, method, path, key, body)
	if e := exchange.AsError(err); last.Code != "" && err != nil && errors.Is(err, ctx.Err()) && e.Code != last.Code {
		// The client reports an attempt that the deadline interrupts as a broken connection to its own node.
		e.Msg = fmt.Sprintf("stopped while retrying after %s %s", last.Code, last.Msg)
	}
	return response, denied, err
}

// RetryTimeout bounds how long one request is retried.
const RetryTimeout = 2 * time.Minute

// Send sends a request, retries it for up to RetryTimeout and reports the causes.
func Send(cmd *cobra.Command, c *client.Client, method, path, key string, body []byte) (answer []byte, denied bool,
	err error) {
	ctx, cancel := context.WithTimeout(cmd.Context(), RetryTimeout)
	defer cancel()
	if strings.HasPrefix(path, NoticePath) {
		c = noticeClient(cmd, c)
	}
	progress := NewRetryProgress(cmd)
	defer progress.Stop()
	return progress.Send(ctx, c, method, path, key, body)
}

// ResponseTimeout bounds a simple API call, including its retries.
const ResponseTimeout = 15 * time.Second
