package fair

import (
	"context"
	"sync"
	"time"

	"xinqiao/exchange"
)

const (
	// DenialWindow is the period in which denials are counted. Windows begin at its multiples in Unix time.
	DenialWindow = 10 * time.Minute
	// DenialShare is how many denials of one system a holder records individually within a window.
	DenialShare = 100
	// DenialQuota is the same for all systems of a department together.
	DenialQuota = 5 * DenialShare
	// wastedBasisCost is how long a legal basis that was denied beyond the share delays the system's next duty.
	wastedBasisCost = DenialWindow / DenialShare
)

type withinShareKey struct{}

// WithinShare marks a request to a holder as that of a system that has not used up its share of denials. A holder does
// not know the systems of other departments. The mark only lets it record more, so it need not trust the mark.
func WithinShare(ctx context.Context) context.Context {
	return context.WithValue(ctx, withinShareKey{}, true)
}

// IsWithinShare reports whether a request has that mark.
func IsWithinShare(ctx context.Context) bool { return ctx.Value(withinShareKey{}) != nil }

// Denials counts, at a requester, what each holder has denied each system in the current window. The zero value is
// ready, and it is safe for concurrent use.
type Denials struct {
	mu       sync.Mutex // protects the fields below
	ends     time.Time  // of the window
	accounts map[pair]*account
}

type pair struct {
	system string
	holder exchange.Dept
}

type account struct {
	denied   int
	wasted   map[string]bool // the legal bases that were denied beyond the share
	nextDuty time.Time
}

// account returns a system's account at a holder. The caller holds mu.
func (d *Denials) account(system string, holder exchange.Dept, now time.Time) *account {
	if ends := now.Truncate(DenialWindow).Add(DenialWindow); !ends.Equal(d.ends) {
		d.ends = ends
		d.accounts = map[pair]*account{}
	}
	a := d.accounts[pair{system, holder}]
	if a == nil {
		a = &account{wasted: map[string]bool{}}
		d.accounts[pair{system, holder}] = a
	}
	return a
}

// Mark applies WithinShare to a system's request, unless the system has used up its share.
func (d *Denials) Mark(ctx context.Context, system string, holder exchange.Dept, now time.Time) context.Context {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.account(system, holder, now).denied >= DenialShare {
		return ctx
	}
	return WithinShare(ctx)
}

// Recorded counts a denial that has a ledger entry of its own.
func (d *Denials) Recorded(system string, holder exchange.Dept, now time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.account(system, holder, now).denied++
}

// Summarised counts a denial beyond the holder's quota. It returns how long the holder will go on summarising, and
// whether this system has used up its own share.
func (d *Denials) Summarised(
	system string, holder exchange.Dept, basis string, now time.Time,
) (wait time.Duration, beyondShare bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	a := d.account(system, holder, now)
	a.denied++
	beyondShare = a.denied > DenialShare
	if beyondShare && !a.wasted[basis] && a.nextDuty.Before(d.ends) {
		a.wasted[basis] = true
		a.nextDuty = now.Add(max(0, a.nextDuty.Sub(now)) + wastedBasisCost)
	}
	return d.ends.Sub(now), beyondShare
}

// DutyWait returns how long a system must wait before it registers another statutory duty for a holder. Every duty is
// a ledger entry, so this bounds what a flood of different denied calls adds to the ledger.
func (d *Denials) DutyWait(system string, holder exchange.Dept, now time.Time) time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	next := d.account(system, holder, now).nextDuty
	return max(0, min(next.Sub(now), d.ends.Sub(now)))
}
