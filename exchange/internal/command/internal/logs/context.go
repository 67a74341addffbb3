package logs

import (
	"context"
	"io"
	"log/slog"
	"os"
)

type outputKey struct{}

// WithOutput returns a context whose loggers write to w.
func WithOutput(ctx context.Context, w io.Writer) context.Context {
	return context.WithValue(ctx, outputKey{}, w)
}

// New returns a JSON logger on the context's output, or else on standard error.
func New(ctx context.Context, level slog.Level) *slog.Logger {
	out, ok := ctx.Value(outputKey{}).(io.Writer)
	if !ok {
		out = os.Stderr
	}
	return slog.New(slog.NewJSONHandler(out, &slog.HandlerOptions{Level: level}))
}

// Dropped returns the Dropped method of the context's output, or nil if that is no Queue.
func Dropped(ctx context.Context) func() map[string]uint64 {
	if q, ok := ctx.Value(outputKey{}).(*Queue); ok {
		return q.Dropped
	}
	return nil
}
