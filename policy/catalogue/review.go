package catalogue

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/calendar"
	"xinqiao/policy/profile"
)

// ErrReview reports a review that is not acceptable.
var ErrReview = errors.New("unacceptable review of a catalogue")

// Review is what the sharing authority says of one department's catalogue. Each replaces
// the one before.
type Review struct {
	Suite string `cbor:"1,keyasint"`
	// Seen has the PartHash of each part of the department's catalogue that the authority
	// has looked at. Whoever showed it something else has had nothing reviewed.
	Seen       []gm.Digest `cbor:"2,keyasint"`
	Objections []Objection `cbor:"3,keyasint"`
}

// ItemHash is over all that an item says. An item that cannot be shown, as one with a mode
// that there is not, has none.
func ItemHash(e gm.Engine, c exchange.CatalogueItem) (gm.Digest, error) {
	for _, f := range c.Fields {
		if slices.ContainsFunc(f.Modes, func(m exchange.Mode) bool { return m > exchange.Value }) {
			return gm.Digest{}, fmt.Errorf("a field of %.64q has an unknown mode", c.Item)
		}
	}
	b, err := canon.Marshal(c)
	return e.Sum(b), err
}

// PartHash is over the hashes of the items that stand in one part, in order of item.
func PartHash(e gm.Engine, items []gm.Digest) gm.Digest {
	var b []byte
	for _, h := range items {
		b = append(b, h[:]...)
	}
	return e.Sum(b)
}

// Objection takes an item out of force on every node, in this version and any before it.
type Objection struct {
	Item    exchange.Item `json:"item" cbor:"1,keyasint"`
	Version uint32        `json:"version" cbor:"2,keyasint"`
	Reason  string        `json:"reason" cbor:"3,keyasint"`
	Article string        `json:"article" cbor:"4,keyasint"` // of the law that it rests on
}

// AllVersions is the version of an objection that no new version overcomes: that to an item which has moved to another
// department.
const AllVersions = math.MaxUint32

// Encode returns the canonical bytes that stand on the ledger.
func (r Review) Encode() ([]byte, error) {
	if err := r.form(); err != nil {
		return nil, err
	}
	return canon.Marshal(r)
}

// DecodeReview reads what Encode wrote and refuses everything else.
func DecodeReview(b []byte) (r Review, err error) {
	if err := canon.Unmarshal(b, &r); err != nil {
		return Review{}, fmt.Errorf("%w: %w", ErrReview, err)
	}
	return r, r.form()
}

func (r *Review) form() error {
	if r.Suite != gm.Suite || len(r.Seen) == 0 {
		return fmt.Errorf("%w: unknown suite, or it has seen nothing", ErrReview)
	}
	for i, o := range r.Objections {
		again := slices.ContainsFunc(r.Objections[:i], func(p Objection) bool { return p.Item == o.Item })
		text := o.Reason + o.Article
		if !o.Item.Valid() || o.Version == 0 || again || o.Reason == "" || o.Article == "" || len(text) > maxText || !policy.Printable(text) {
			return fmt.Errorf("%w: objection to %q: want an item once, its version, and reason and article in one line of at most %d bytes", ErrReview, o.Item, maxText)
		}
	}
	return nil
}

// Against returns the objection to an item in its present version, or nil.
func (r Review) Against(c exchange.CatalogueItem) *Objection {
	i := slices.IndexFunc(r.Objections, func(o Objection) bool { return o.Item == c.Item && c.Version <= o.Version })
	if i < 0 {
		return nil
	}
	return &r.Objections[i]
}

// Due returns by when the authority has to have looked at what was published at a time.
func Due(published time.Time, law profile.Profile, days calendar.Calendar) calendar.Deadline {
	return days.Due(published, law.CatalogueReview)
}
