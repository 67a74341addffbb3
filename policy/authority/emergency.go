package authority

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/calendar"
)

// Verdict is what a review says of an emergency.
type Verdict string

// The verdicts.
const (
	Justified   Verdict = "justified"
	Unjustified Verdict = "unjustified" // when two departments or the authority say so, the department's emergency right is suspended
	Lifted      Verdict = "lifted"      // the authority, afterwards: unjustified, and the right is back
)

// ErrReview reports a review that does not count, or is malformed.
var ErrReview = errors.New("invalid review of an emergency")

// Review is the word of another department on an emergency. It stands on the ledger as
// its author signed it, and is never changed.
type Review struct {
	Suite     string  `cbor:"1,keyasint"`
	Emergency string  `cbor:"2,keyasint"` // key of the fact
	Verdict   Verdict `cbor:"3,keyasint"`
	Text      string  `cbor:"4,keyasint"` // why; it names no person
}

// Encode returns the canonical bytes, which stand on the ledger.
func (r Review) Encode() ([]byte, error) {
	if err := r.form(); err != nil {
		return nil, err
	}
	return encode(r, ErrReview)
}

// DecodeReview reads what Encode wrote and refuses everything else.
func DecodeReview(b []byte) (Review, error) {
	var r Review
	if err := decode(b, &r, ErrReview); err != nil {
		return Review{}, err
	}
	if err := r.form(); err != nil {
		return Review{}, err
	}
	return r, nil
}

func (r *Review) form() error {
	switch {
	case r.Suite != gm.Suite:
		return fmt.Errorf("%w: unknown suite", ErrReview)
	case !exchange.ValidID(r.Emergency):
		return fmt.Errorf("%w: it names no emergency", ErrReview)
	case !slices.Contains([]Verdict{Justified, Unjustified, Lifted}, r.Verdict):
		return fmt.Errorf("%w: the verdict is neither justified nor unjustified", ErrReview)
	case r.Text == "" || len(r.Text) > maxText:
		return fmt.Errorf("%w: it gives no reason, or one that is too long", ErrReview)
	}
	return nil
}

// Reviewed is a review as it stands on the ledger.
type Reviewed struct {
	Review
	By exchange.Dept
	At time.Time // ledger time
}

// Emergency is an emergency as everybody sees it: who has read on it, and what came of
// its review. About whom it was, only the parties know.
type Emergency struct {
	ID       string            `json:"id"` // of its authority record, which the accesses name
	Provider exchange.Dept     `json:"provider"`
	Grantee  exchange.Dept     `json:"grantee"`
	Tag      gm.Digest         `json:"-"`     // Record.Tag
	At       time.Time         `json:"at"`    // when it was declared, ledger time
	Ends     time.Time         `json:"ends"`  // nobody reads on it from then on
	Reads    uint32            `json:"reads"` // so far
	Due      calendar.Deadline `json:"due"`   // of the review
	Verdict  Verdict           `json:"verdict,omitempty"`
	Doubts   []exchange.Dept   `json:"doubts,omitempty"` // who finds it unjustified: one alone settles nothing
	By       exchange.Dept     `json:"by,omitempty"`     // who reviewed it last
	Text     string            `json:"text,omitempty"`
}

// FollowEmergencies tells what came of emergencies. Both lists are in the ledger's order;
// Ends is what each record says. One incident opens one person's records for as long as
// the law lets it, whatever later records say. A review that does not count is left out.
func FollowEmergencies(list []Emergency, reviews []Reviewed, members []exchange.Dept, base policy.Baseline) ([]Emergency, error) {
	days, err := calendar.Shipped().With(base.Calendar...)
	if err != nil {
		return nil, err
	}
	type incident struct {
		provider, grantee exchange.Dept
		tag               gm.Digest
	}
	over := map[incident]time.Time{}
	at := map[string]int{}
	for i := range list {
		e := &list[i]
		of := incident{e.Provider, e.Grantee, e.Tag}
		if _, again := over[of]; !again {
			over[of] = base.Law.EmergencyLasts.From(e.At)
		}
		if e.Ends.After(over[of]) {
			e.Ends = over[of]
		}
		e.Due = days.Due(e.Ends, base.Law.EmergencyReview)
		at[e.ID] = i
	}
	for _, r := range reviews {
		if i, known := at[r.Emergency]; known {
			list[i], _ = list[i].Take(r, members)
		}
	}
	return list, nil
}

// Take returns the emergency after a review, or why the review does not count. members
// are the departments of the exchange.
func (e Emergency) Take(r Reviewed, members []exchange.Dept) (Emergency, error) {
	refuse := func(why string) (Emergency, error) { return e, fmt.Errorf("%w: %s", ErrReview, why) }
	others := slices.ContainsFunc(members, func(d exchange.Dept) bool { return d != e.Provider && d != e.Grantee })
	doubts := slices.DeleteFunc(slices.Clone(e.Doubts), func(d exchange.Dept) bool { return d == r.By }) // its last word counts
	ruling := r.By == exchange.Authority
	switch {
	case r.Emergency != e.ID:
		return refuse("it is of another emergency")
	case r.By == e.Grantee:
		return refuse("a department cannot review its own emergency")
	case r.By == e.Provider && others:
		return refuse("the provider reviews it only when there is no third department")
	case !ruling && r.Verdict == Lifted:
		return refuse("only the sharing authority lifts a suspension")
	case !ruling && (e.By == exchange.Authority || e.Verdict == Unjustified || e.Verdict == Justified && r.Verdict == Justified):
		return refuse("it has been reviewed; only the sharing authority decides otherwise")
	case r.Verdict == Lifted && e.Verdict != Unjustified:
		return refuse("nothing was found unjustified")
	case r.Verdict != Unjustified && r.At.Before(e.Ends):
		// What is read after the review would have had none.
		return refuse("it lasts until " + e.Ends.UTC().Format(time.RFC3339) + ", and can be reviewed only afterwards")
	}
	e.By, e.Text = r.By, r.Text
	if r.Verdict == Unjustified && !ruling {
		if doubts = append(doubts, r.By); len(doubts) > 1 {
			e.Verdict = Unjustified
		}
	} else {
		e.Verdict = r.Verdict
	}
	e.Doubts = doubts
	return e, nil
}

// Doubted reports whether one department finds it unjustified, and no other has reviewed it.
func (e Emergency) Doubted() bool { return e.Verdict == "" && len(e.Doubts) > 0 }

// Overdue reports whether the review should have been there by now.
func (e Emergency) Overdue(now time.Time) bool { return e.Verdict == "" && !now.Before(e.Due.End) }

// State says where the emergency stands: open, due, overdue, or as it was reviewed.
func (e Emergency) State(now time.Time) string {
	switch {
	case e.Verdict != "":
		return string(e.Verdict)
	case e.Overdue(now):
		return "overdue"
	case e.Doubted():
		return "doubted"
	case now.Before(e.Ends):
		return "open"
	}
	return "due"
}

// Suspended returns the emergencies for which dept may not use another one now.
func Suspended(list []Emergency, dept exchange.Dept, now time.Time) (because []Emergency) {
	for _, e := range list {
		if e.Grantee == dept && (e.Verdict == Unjustified || e.Overdue(now)) {
			because = append(because, e)
		}
	}
	return because
}
