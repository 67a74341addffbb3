package detect

import (
	"context"
	"slices"
	"time"

	"xinqiao/policy/misuse"
)

// Coverage says how much the absence of flags in a period means.
type Coverage struct {
	Disabled []misuse.Rule // that raise no flags now
	Expired  bool          // flags of the period may have been deleted
}

// Coverage describes the period that begins at from.
func (d *Detector) Coverage(ctx context.Context, from time.Time) (Coverage, error) {
	until, err := d.cfg.KeptUntil(ctx, from)
	return Coverage{Disabled: slices.Clone(d.cfg.Thresholds.Disabled), Expired: !until.After(d.cfg.Clock())}, err
}
