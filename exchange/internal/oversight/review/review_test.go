package review

import (
	"errors"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/signing"
)

func TestCleanText(t *testing.T) {
	for text, want := range map[string]error{
		" 帮朋友查的\r\n第二行 ":               nil,
		"事项 000725001000000725001":     nil,
		strings.Repeat("字", maxText):   nil,
		strings.Repeat("字", maxText+1): ErrLongText,
		" \u3000\u200b\n":              ErrNoText,
		"a\x1b[2Jb":                    ErrCharacters,
		"a\u202eb":                     ErrCharacters,
		"a\xffb":                       ErrCharacters,
		"查了11010519491231002X。":        ErrIdentifier,
		"１１０１０５１９４９１２３１００２ｘ": ErrIdentifier,
	} {
		if _, err := CleanText(text, maxText); !errors.Is(err, want) {
			t.Errorf("%.40q: got %v, want %v", text, err, want)
		}
	}
}

func FuzzCleanText(f *testing.F) {
	f.Add(" a\r\nb ")
	f.Fuzz(func(t *testing.T, text string) {
		clean, err := CleanText(text, 20)
		if err != nil {
			return
		}
		if again, err := CleanText(clean, 20); again != clean || err != nil || !utf8.ValidString(clean) {
			t.Errorf("%q becomes %q, and then %q, %v", text, clean, again, err)
		}
	})
}

func proposed() *record {
	signed := &signing.Signed{Statement: []byte("a statement"), Signer: "audit", Role: exchange.AuditAdmin, Key: "04",
		Signature: []byte{1}}
	return &record{ID: "01", Flag: "02", Rule: "bulk-reads", Entries: []uint64{7, 9}, Viewers: []string{"li"},
		Operators: []exchange.ReviewedOperator{{Department: "zhujian", Operator: "op-1"}}, Involved: []string{"li"},
		State: exchange.ReviewAwaitingSignature, Updated: 3, Steps: []step{{Action: exchange.StepProposed, By: "audit",
			At: 1, Text: "a reason", Verdict: exchange.VerdictMisuse, Due: 2, Operator: "op-1", Signed: signed}}}
}

func TestFormat(t *testing.T) {
	r := proposed()
	r.Salt, r.Commitment, r.Version, r.FlagState = gm.Digest{1}, gm.Digest{2}, 40, exchange.FlagClosed
	golden.Value(t, "case", *r)
	r.Verified = true
	golden.Whole(t, "verified-case", *r)
	opening := Opening{Salt: r.Salt, Signed: []signing.Signed{*r.Steps[0].Signed}}
	golden.Whole(t, "opening", opening)
	golden.Value(t, "commitment", opening.Commitment(gm.Emmansun()))
}

func TestPermits(t *testing.T) {
	security, owner := Officer{"wang", exchange.SecurityAdmin}, Officer{"zhao", exchange.OwnerAdmin}
	closed := func(v exchange.Verdict) func(*record) {
		return func(r *record) { r.State, r.Commitment, r.Steps[0].Verdict = exchange.ReviewClosed, gm.Digest{1}, v }
	}
	open := func(r *record) { r.State = exchange.ReviewOpen }
	unchanged := func(*record) {}
	for name, c := range map[string]struct {
		change func(*record)
		by     Officer
		action exchange.ReviewAction
		want   error
	}{
		"an owner confirms":      {unchanged, owner, exchange.StepConfirmed, nil},
		"a system administrator": {unchanged, Officer{"sun", exchange.SystemAdmin}, exchange.StepConfirmed, ErrRole},
		"the viewer confirms":    {unchanged, Officer{"li", exchange.AuditAdmin}, exchange.StepConfirmed, ErrOwnAct},
		"the proposer returns": {unchanged, Officer{"audit", exchange.AuditAdmin}, exchange.StepReturned,
			ErrSamePerson},
		"an owner suspends":    {unchanged, owner, exchange.StepSuspended, ErrRole},
		"a second proposal":    {unchanged, security, exchange.StepProposed, ErrState},
		"an owner proposes":    {open, owner, exchange.StepProposed, ErrRole},
		"nothing to confirm":   {open, security, exchange.StepConfirmed, ErrState},
		"an officer erases":    {open, security, exchange.StepErased, ErrState},
		"suspend after misuse": {closed(exchange.VerdictMisuse), security, exchange.StepSuspended, nil},
		"after a false alarm":  {closed(exchange.VerdictFalseAlarm), security, exchange.StepSuspended, ErrState},
		"a late question":      {closed(exchange.VerdictMisuse), security, exchange.StepAsked, ErrState},
	} {
		r := proposed()
		c.change(r)
		if err := r.permits(nil, c.by, c.action); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

func TestLateSecondSigner(t *testing.T) {
	owner, security := Officer{"zhao", exchange.OwnerAdmin}, Officer{"wang", exchange.SecurityAdmin}
	for first, state := range map[exchange.ReviewAction]exchange.ReviewState{
		exchange.StepConfirmed: exchange.ReviewClosed, exchange.StepReturned: exchange.ReviewOpen} {
		r := proposed()
		r.State, r.Steps = state, append(r.Steps, step{Action: first, By: "sun"})
		for _, late := range []exchange.ReviewAction{exchange.StepConfirmed, exchange.StepReturned} {
			for _, o := range []Officer{owner, security} {
				if _, err := new(Cases).plan(r, o, Act{Action: late, Seen: 1}); !errors.Is(err, ErrNotWaiting) {
					t.Errorf("%s: %s after %s: %v", o.Role, late, first, err)
				}
			}
		}
		_, err := new(Cases).plan(r, owner, Act{Action: exchange.StepConfirmed})
		if !exchange.Is(err, exchange.NotFound) {
			t.Errorf("an owner who saw no verdict: %v", err)
		}
	}
}

func TestErase(t *testing.T) {
	r := proposed()
	r.erase(map[uint64]bool{7: true}, time.Now())
	got := r.public()
	if got.State != exchange.ReviewOpen || got.Verdict != "" || len(got.Entries) != 1 || len(got.Operators) != 1 ||
		got.Steps[0].Text != "" || r.Steps[0].Signed != nil {
		t.Errorf("after one access: %+v", got)
	}
	r.erase(map[uint64]bool{9: true}, time.Now())
	got = r.public()
	if got.State != exchange.ReviewClosed || got.Verdict != "" || len(got.Operators) != 0 || len(got.Steps) != 2 ||
		got.Steps[0].Operator != "" {
		t.Errorf("after the last access: %+v", got)
	}
}

func TestRanges(t *testing.T) {
	if got, want := signing.Ranges([]uint64{0, 1, 2, 5, 7, 8}), "0-2, 5, 7-8"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
