//go:build testhooks

package command

import (
	"context"
	"log"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"

	"xinqiao/exchange/internal/command/internal/localnode"
	"xinqiao/exchange/internal/command/start"
)

// withTestHooks reads the environment variables with which tests control the program. Only this package has files with
// the tag testhooks, so a test build compiles no other package again.
func withTestHooks(ctx context.Context) context.Context {
	ctx = context.WithValue(ctx, start.DemoProgramKey{}, os.Getenv("XINQIAO_DEMO_PROGRAM"))
	spec := os.Getenv("XINQIAO_CRASH_POINT")
	if spec == "" {
		return ctx
	}
	reached, err := parseCrashPoint(spec)
	if err != nil {
		log.Fatalln("XINQIAO_CRASH_POINT:", err)
	}
	return context.WithValue(ctx, localnode.CrashKey{}, func(point string) {
		if reached(point) {
			self, _ := os.FindProcess(os.Getpid()) // always succeeds
			_ = self.Kill()
			select {} // the signal is on its way
		}
	})
}

// parseCrashPoint returns a function that reports whether the process must die at a point. With "name" or "name:n", it
// dies when it reaches that point for the first or nth time. With "@DIR", a test chooses the point while the node runs,
// by creating a file of that name in DIR.
func parseCrashPoint(spec string) (reached func(point string) bool, err error) {
	if dir, ok := strings.CutPrefix(spec, "@"); ok {
		return func(point string) bool {
			_, err := os.Stat(filepath.Join(dir, point))
			return err == nil
		}, nil
	}
	name, count, hasCount := strings.Cut(spec, ":")
	at := uint64(1)
	if hasCount {
		if at, err = strconv.ParseUint(count, 10, 64); err != nil {
			return nil, err
		}
	}
	var seen atomic.Uint64
	return func(point string) bool { return point == name && seen.Add(1) == at }, nil
}
