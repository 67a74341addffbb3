// Package agreed keeps background work from acting on a clock that the other members do not share.
//
// A node gives its jobs a context with a check of its clock. The job loops, the queues, the timers and the sweeps
// consult it after they have read the clock, so no job needs a check of its own, and a jump during a run stops the run.
package agreed

import "context"

type checkKey struct{}

// With returns a context under which Clock calls check.
func With(ctx context.Context, check func(context.Context) bool) context.Context {
	return context.WithValue(ctx, checkKey{}, check)
}

// Clock reports whether work under ctx may go by the node's clock. Work that no job has started always may.
func Clock(ctx context.Context) bool {
	check, isJob := ctx.Value(checkKey{}).(func(context.Context) bool)
	return !isJob || check(ctx)
}
