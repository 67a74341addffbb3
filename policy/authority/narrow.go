package authority

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy/profile"
)

// ErrWider reports that a record would cover more than the one it takes the place of. That is
// for the subject to agree to, in a record of its own.
var ErrWider = errors.New("it covers more than before")

// Opening opens the commitment of a record.
type Opening struct {
	Record []byte    `cbor:"1,keyasint"` // as encoded
	Salt   gm.Digest `cbor:"2,keyasint"`
}

// Commitment returns what the ledger has of the record.
func (o Opening) Commitment(e gm.Engine) gm.Digest { return gm.Commit(e, domain, o.Salt[:], o.Record) }

// Narrow returns the record that supersedes r. Nobody is asked for that, so it may only cover
// less: ErrWider otherwise.
func (r Record) Narrow(to exchange.Narrowing, law profile.Profile, now time.Time) (Record, error) {
	next := r
	if len(to.Purposes) > 0 {
		next.Purposes = to.Purposes
	}
	if len(to.Views) > 0 {
		next.Views = to.Views
	}
	if !to.NotAfter.IsZero() {
		next.NotAfter = to.NotAfter.Unix()
	}
	if to.MaxReads > 0 {
		next.Use.MaxReads = to.MaxReads
	}
	if err := next.within(&r); err != nil {
		return Record{}, err
	}
	return next, next.Check(law, now)
}

// within reports why r may not supersede wider, or nil. Whatever is not compared here is the
// same in both.
func (r *Record) within(wider *Record) error {
	same := *wider
	same.Purposes, same.Views, same.NotAfter, same.Use.MaxReads = r.Purposes, r.Views, r.NotAfter, r.Use.MaxReads
	a, err := r.Encode()
	if err != nil {
		return err
	}
	if b, err := same.Encode(); err != nil || !bytes.Equal(a, b) {
		return fmt.Errorf("%w: it is another consent", ErrWider)
	}
	switch {
	case r.NotAfter > wider.NotAfter:
		return fmt.Errorf("%w: it ends later", ErrWider)
	case r.Use.MaxReads > wider.Use.MaxReads:
		return fmt.Errorf("%w: it has more reads", ErrWider)
	}
	for _, p := range r.Purposes {
		if !slices.Contains(wider.Purposes, p) {
			return fmt.Errorf("%w: the purpose %s is new", ErrWider, p)
		}
	}
	for _, v := range r.Views {
		if !slices.ContainsFunc(wider.Views, func(w exchange.ItemView) bool { return w.Item == v.Item && w.View.Covers(v.View) }) {
			return fmt.Errorf("%w: %s of %s in mode %s", ErrWider, v.View.Field, v.Item, v.View.Mode)
		}
	}
	return nil
}

// Narrowed reports whether r came about by narrowing alone. wider opens the commitments that
// the ledger has kept of what it superseded, newest first: its author calls it narrower, and
// whoever relies upon it looks.
func (r Record) Narrowed(e gm.Engine, wider []Opening, commitments []gm.Digest) bool {
	if len(wider) != len(commitments) {
		return false
	}
	for i, o := range wider {
		before, err := Decode(o.Record)
		if err != nil || o.Commitment(e) != commitments[i] || r.within(&before) != nil {
			return false
		}
		r = before
	}
	return true
}
