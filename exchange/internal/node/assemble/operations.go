package assemble

import (
	"context"
	"io"

	"xinqiao/exchange/internal/admin"
)

type handler[In, Out any] = func(context.Context, admin.Principal, In) (Out, error)

// caughtUp guards an operation that answers from this node's replica.
func caughtUp[In, Out any](b Base, run handler[In, Out]) handler[In, Out] {
	return func(ctx context.Context, by admin.Principal, in In) (out Out, err error) {
		err = b.Cluster.Read(ctx, func() (err error) {
			out, err = run(ctx, by, in)
			return err
		})
		return out, err
	}
}

// anyCaller adapts a function that does the same for every permitted caller.
func anyCaller[In, Out any](run func(context.Context, In) (Out, error)) handler[In, Out] {
	return func(ctx context.Context, _ admin.Principal, in In) (Out, error) { return run(ctx, in) }
}

// byName adapts a function that needs only the caller's name.
func byName[In, Out any](run func(context.Context, string, In) (Out, error)) handler[In, Out] {
	return func(ctx context.Context, by admin.Principal, in In) (Out, error) { return run(ctx, by.Name, in) }
}

// NoInput adapts a function that needs neither the caller nor an input.
func NoInput[Out any](run func(context.Context) (Out, error)) handler[admin.None, Out] {
	return func(ctx context.Context, _ admin.Principal, _ admin.None) (Out, error) { return run(ctx) }
}

// noOutput adapts a function that needs no caller and has no result.
func noOutput[In any](run func(context.Context, In) error) handler[In, admin.None] {
	return func(ctx context.Context, _ admin.Principal, in In) (admin.None, error) {
		return admin.None{}, run(ctx, in)
	}
}

// perShard adapts a function that writes a file for one shard.
func perShard(
	write func(context.Context, uint64, io.Writer) error,
) func(context.Context, admin.Principal, admin.Span, io.Writer) (admin.None, error) {
	return func(ctx context.Context, _ admin.Principal, r admin.Span, w io.Writer) (admin.None, error) {
		return admin.None{}, write(ctx, r.From, w)
	}
}
