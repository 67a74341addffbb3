package broker

import (
	"context"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// A revalidator checks a committed access against facts that were replaced after its commit.
//
// The ledger has already counted the read, and a second entry would count it again. So when a department-wide fact
// changes and the request is still permitted, the response stays valid under its original entry.
type revalidator struct {
	ledger *ledger.Ledger
	reader *decision.Reader
	engine gm.Engine
}

// responseTerms are the properties of a response that newer facts can invalidate. A zero field imposes no condition.
type responseTerms struct {
	Material [16]byte   `cbor:"1,keyasint"`
	Retain   string     `cbor:"2,keyasint"`
	Licences [][16]byte `cbor:"3,keyasint,omitempty"` // of a list
	// Suspended are the licences that a list omits. One that is resumed before the commit makes the list incomplete.
	Suspended [][16]byte `cbor:"4,keyasint,omitempty"`
}

// release passes a response through the ledger's gate. If terms is nil, any replaced fact denies the release.
func (r revalidator) release(ctx context.Context, receipt ledger.Receipt, gate ledger.Gate, response gm.Digest,
	q decision.Request, terms *responseTerms) error {
	if err := r.checkNotSuspended(ctx, receipt.Index(), q); err != nil {
		return err
	}
	verdict := r.ledger.Release(receipt, gate, response)
	if terms == nil || !exchange.Is(verdict, exchange.Denied) {
		return verdict
	}
	if err := r.revalidate(ctx, q, *terms, func(basis ledger.Basis) bool {
		verdict = r.ledger.Release(receipt.Revalidated(basis), gate, response)
		return !exchange.Is(verdict, exchange.Denied)
	}); err != nil {
		return err
	}
	return verdict
}

// current is Ledger.Current, except that it accepts replaced facts that still permit the request.
func (r revalidator) current(ctx context.Context, a ledger.Access, q decision.Request, terms responseTerms) (
	slot ledger.Slot, ok bool, err error) {
	if slot, ok = r.ledger.Current(&a); ok {
		return slot, ok, nil
	}
	err = r.revalidate(ctx, q, terms, func(basis ledger.Basis) bool {
		a.Basis = a.Basis.Revalidated(basis)
		slot, ok = r.ledger.Current(&a)
		return ok
	})
	return slot, ok, err
}

// revalidate calls accept with the current basis if that basis permits the response. A fact can change between the
// evaluation and accept, so it repeats until accept succeeds or the basis stays the same.
func (r revalidator) revalidate(ctx context.Context, q decision.Request, terms responseTerms,
	accept func(ledger.Basis) bool) error {
	const op = "broker.revalidate"
	signing := q.Signing(r.engine)
	var rejected ledger.Basis
	for ctx.Err() == nil {
		var now decision.Reading
		var unreadable error // denies, as it does in a first decision
		if err := r.ledger.Read(ctx, func(v *ledger.View) error {
			now, unreadable = r.reader.Read(v, q)
			return nil
		}); err != nil {
			return local.LedgerError(op, err)
		}
		now.Facts.Signing = signing
		if unreadable != nil || now.Basis == rejected || !terms.permittedBy(now) || accept(now.Basis) {
			return nil
		}
		rejected = now.Basis
	}
	return local.LedgerError(op, ctx.Err())
}

func (t responseTerms) permittedBy(r decision.Reading) bool {
	d := policy.Decide(uncounted(r.Facts))
	return d.Allow && !shortens(r.Facts.At, d.Obligations.Retain, t.Retain) && t.validIn(r.Licences)
}

// uncounted returns the facts without their counters, for an access that has been counted and proven already.
func uncounted(f policy.Facts) policy.Facts {
	f.Authority.ReadsLeft = 1
	f.Own.Proven = f.Own.Present
	return withoutQuotas(f)
}

// withoutQuotas returns the facts with none of the holder's quotas used.
func withoutQuotas(f policy.Facts) policy.Facts {
	unused := policy.Count{Known: true}
	f.Matches = unused
	f.OfficerReads, f.CaseReads, f.UnitReads, f.Probes = unused, unused, unused, unused
	return f
}

// shortens reports whether a retention period is shorter than the one that a response was given.
func shortens(at time.Time, period, given string) bool {
	return local.AddPeriod(at, period).Before(local.AddPeriod(at, given))
}

// validIn reports whether every licence in the response is valid.
func (t responseTerms) validIn(list decision.StatusList) bool {
	lapsed := func(id [16]byte) bool { return list.Of(id) != exchange.LicenceValid }
	return !lapsed(t.Material) && !slices.ContainsFunc(t.Licences, lapsed)
}

// unaffected returns the check that the holder's status list still leads to the same response. It refuses a response
// without terms.
func (r revalidator) unaffected(holder exchange.Dept, t *responseTerms) func(*ledger.View) bool {
	return func(v *ledger.View) bool {
		list, err := r.reader.StatusList(v, holder)
		changed := func(id [16]byte) bool { return list.Of(id) != exchange.LicenceSuspended }
		return err == nil && t != nil && t.validIn(list) && !slices.ContainsFunc(t.Suspended, changed)
	}
}
