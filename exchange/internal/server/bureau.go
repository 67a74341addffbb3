package server

import (
	"context"

	"xinqiao/exchange/internal/core/overview"
)

// ScopeBureau lets the data bureau read the overview, fetch its inbox and submit what it has signed.
const ScopeBureau Scope = "bureau"

// An Overview asks every member for a report that is signed together with the challenge.
type Overview func(ctx context.Context, challenge string) (overview.Collected, error)
