package complaint

import (
	"context"
	"errors"
	"slices"

	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// A complaint leaves no trace outside the centre until the next day, because a trace right after a login would name the
// complainant. So a restored centre cannot tell whose complaints it has lost, and shows everybody the period instead.
const (
	gapsKey       = "complaint gaps"
	gapShownYears = 1
)

// A gap is a period whose records a restore has lost. Its ends are Unix milliseconds.
type gap struct {
	From int64 `cbor:"1,keyasint"` // 0 if unknown
	To   int64 `cbor:"2,keyasint"`
}

// reconcile stores the period from the backup's last ledger entry until now.
func (d *Desk) reconcile(_ context.Context, restore lifecycle.Restore) ([]string, error) {
	next := gap{To: d.member.Clock().UnixMilli()}
	if restore.Entries > 0 {
		leaf, _, err := d.member.EntryAt(restore.Entries - 1)
		if err == nil {
			next.From = leaf.At().UnixMilli()
		} else if !errors.Is(err, ledger.ErrArchived) && !errors.Is(err, ledger.ErrNotFound) {
			return nil, err
		}
	}
	return nil, d.addGap(next)
}

// addGap merges a gap with those that it overlaps.
func (d *Desk) addGap(next gap) error {
	all, _, err := d.gaps.Get([]byte(gapsKey))
	if err != nil {
		return err
	}
	for len(all) > 0 && all[len(all)-1].To >= next.From {
		next.From = min(next.From, all[len(all)-1].From)
		all = all[:len(all)-1]
	}
	return d.gaps.Put([]byte(gapsKey), append(all, next))
}

// Lost returns the periods of the last year whose complaints a restore has lost, newest first.
func (d *Desk) Lost(context.Context) (periods []citizen.LostPeriod, _ error) {
	all, _, err := d.gaps.Get([]byte(gapsKey))
	since := d.member.Clock().AddDate(-gapShownYears, 0, 0).UnixMilli()
	for _, g := range slices.Backward(all) {
		if g.To < since {
			break
		}
		period := citizen.LostPeriod{To: local.FromMillis(g.To)}
		if g.From != 0 {
			period.From = local.FromMillis(g.From)
		}
		periods = append(periods, period)
	}
	return periods, err
}
