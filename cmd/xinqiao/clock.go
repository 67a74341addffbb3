package main

import (
	"context"
	"time"

	"github.com/spf13/cobra"
)

// clockKey is the context key under which a test gives commands another clock, a func() time.Time.
type clockKey struct{}

// clockOf returns the clock by which a command dates and judges certificates and signatures.
func clockOf(ctx context.Context) func() time.Time {
	if clock, ok := ctx.Value(clockKey{}).(func() time.Time); ok {
		return clock
	}
	return time.Now
}

func timeNow(cmd *cobra.Command) time.Time { return clockOf(cmd.Context())() }
