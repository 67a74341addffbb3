package lookup

import (
	"context"
	"time"
)

// UnreadableDate stands for a cell that should have a date and has something else.
const UnreadableDate = "unreadable"

// Origin is filled in while a request reads a source.
type Origin struct {
	Version string    // of the export that was read
	Stated  time.Time // the time that the export states for its data, if any
	Load    uint64    // see ledger.Body

	// BirthDates are those in the subject's rows. Each is YYYY-MM-DD, empty or UnreadableDate.
	BirthDates []string
}

type originKey struct{}

// WithOrigin has the source fill in o.
func WithOrigin(ctx context.Context, o *Origin) context.Context {
	return context.WithValue(ctx, originKey{}, o)
}

// OriginOf returns the Origin to fill in. It is never nil.
func OriginOf(ctx context.Context) *Origin {
	if o, ok := ctx.Value(originKey{}).(*Origin); ok {
		return o
	}
	return &Origin{}
}
