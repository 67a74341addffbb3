package public

import (
	"context"
	"maps"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

const (
	typeTotals = "monthly-totals"
	// declareAfter keeps a declaration from reaching the ledger before the month has ended by ledger time.
	declareAfter = time.Hour
	maxTotal     = 100_000_000
)

// A cell names one department's figure for one month.
type cell struct {
	Indicator  Indicator     `cbor:"1,keyasint"`
	Department exchange.Dept `cbor:"2,keyasint"`
	Month      string        `cbor:"3,keyasint"`
}

// A declaration is the public content of a statement of typeTotals. Its figure is already suppressed.
type declaration struct {
	Cell   cell   `cbor:"1,keyasint"`
	Figure Figure `cbor:"2,keyasint"`
}

// valid reports whether author may make the declaration at a ledger time, and whether suppress could have made it.
func (d declaration) valid(author, centre exchange.Dept, at time.Time) bool {
	entitled := d.Cell.Indicator == MaterialsSpared && author == d.Cell.Department ||
		d.Cell.Indicator == Satisfaction && author == centre
	_, err := time.Parse(monthLayout, d.Cell.Month)
	f := d.Figure
	return entitled && err == nil && d.Cell.Month < monthOf(at) && f.Total <= maxTotal && f == suppress(f.Min, f.Total)
}

// A Declarer records this department's totals for each finished month.
type Declarer struct {
	member  *local.Member
	spared  SparedFunc
	ratings citizen.Satisfaction
	next    records.Unencrypted[time.Time] // the first month that is not declared yet
}

// A SparedFunc counts the cases of the period [from, to), their materials, and those that nobody had to bring.
type SparedFunc func(ctx context.Context, from, to time.Time) (cases, materials, spared int, err error)

// NewDeclarer returns a Declarer and declares its table.
func NewDeclarer(p *local.Member, spared SparedFunc, ratings citizen.Satisfaction) *Declarer {
	return &Declarer{member: p, spared: spared, ratings: ratings,
		next: records.NewPlain(p.DB, "declared", records.Times(), records.Indefinite, records.Kept)}
}

// Declare records the finished months that are still missing. After a failure it may repeat a declaration, which is
// harmless: only the first counts.
func (d *Declarer) Declare(ctx context.Context) error {
	key, now := []byte("next"), d.member.Clock().Add(-declareAfter)
	next, _, err := d.next.Get(key)
	if err != nil {
		return err
	}
	for next = local.Later(next, monthStart(now, 1-periodMonths)); next.Before(monthStart(now, 0)); {
		list, err := d.totals(ctx, next)
		if err != nil {
			return err
		}
		for _, one := range list {
			if err := d.record(ctx, one); err != nil {
				return err
			}
		}
		next = monthStart(next, 1)
		if len(list) > 0 || !next.Before(monthStart(now, 0)) {
			if err := d.member.DB.Commit(d.next.Set(key, next)); err != nil {
				return err
			}
		}
	}
	return nil
}

// totals returns a month's declarations. There is none for a month without cases or ratings.
func (d *Declarer) totals(ctx context.Context, month time.Time) (list []declaration, err error) {
	cases, materials, spared, err := d.spared(ctx, month, monthStart(month, 1))
	if err != nil {
		return nil, err
	}
	if cases > 0 {
		f := suppress(spared, materials)
		if cases < smallCount {
			f = Figure{Suppressed: true}
		}
		list = append(list, declaration{cell{MaterialsSpared, d.member.Self, monthOf(month)}, f})
	}
	ratings, err := d.ratings.Totals(month)
	for _, dept := range slices.Sorted(maps.Keys(ratings)) {
		satisfied, total := 0, 0
		for i, n := range ratings[dept] {
			if total += n; citizen.Level(i+1) >= citizen.FairlySatisfied {
				satisfied += n
			}
		}
		list = append(list, declaration{cell{Satisfaction, dept, monthOf(month)}, suppress(satisfied, total)})
	}
	return list, err
}

func (d *Declarer) record(ctx context.Context, one declaration) error {
	id := ledger.NewID()
	content := canon.MustMarshal(one)
	return d.member.Append(ctx, "public.Declare", ledger.Entry{Suite: gm.Suite, Kind: ledger.KindStatement, ID: id,
		Author: d.member.Self, Origin: d.member.Clock().UnixMilli(),
		Statement: &ledger.Statement{Type: typeTotals, Commitment: d.member.Engine.Sum(content), Content: content}})
}
