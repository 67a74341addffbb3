package governance

import (
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// ReviewAct is the review of an emergency as a person says it.
type ReviewAct struct {
	Emergency string            `json:"emergency"`
	Verdict   authority.Verdict `json:"verdict"`
	Text      string            `json:"text"`
}

// Review returns what by has to put on the ledger to review an emergency. It refuses a
// review that would not count.
func (s Snapshot) Review(a ReviewAct, by exchange.Dept, now time.Time) (ledger.FactChange, error) {
	i := slices.IndexFunc(s.Emergencies, func(e authority.Emergency) bool { return e.ID == a.Emergency })
	if i < 0 {
		return ledger.FactChange{}, fmt.Errorf("%w: there is no emergency %q: see xinqiao emergency list", authority.ErrReview, a.Emergency)
	}
	e := s.Emergencies[i]
	var members []exchange.Dept
	for _, m := range s.Members {
		if m.Active {
			members = append(members, m.Department)
		}
	}
	r := authority.Review{Suite: gm.Suite, Emergency: e.ID, Verdict: a.Verdict, Text: a.Text}
	content, err := r.Encode()
	if err != nil {
		return ledger.FactChange{}, err
	}
	if _, err := e.Take(authority.Reviewed{Review: r, By: by, At: now}, members); err != nil {
		return ledger.FactChange{}, err
	}
	return ledger.FactChange{Type: ledger.FactReview, Key: ledger.NewID().String(), Action: ledger.Set,
		Provider: e.Provider, Grantee: e.Grantee, Content: content}, nil
}

// ConsentAnswer is what a person has said to a provider about a consent that another
// department had registered. Who denies a consent says that it was forged.
type ConsentAnswer struct {
	Consent string        `json:"consent"`
	Grantee exchange.Dept `json:"grantee"` // that registered it
	Holder  exchange.Dept `json:"holder"`  // whose data it opened, and who has asked
	Said    string        `json:"said"`    // exchange.Confirmed or exchange.Disowned
	At      time.Time     `json:"at"`
	Index   uint64        `json:"index"` // of the answer on the ledger
	Reads   uint32        `json:"reads"` // on the consent, before or since
}

// Forged counts, of what people have said about a department's consents, how many they denied.
func Forged(list []ConsentAnswer, dept exchange.Dept) (denied, all int) {
	for _, a := range list {
		if a.Grantee == dept {
			all++
		}
		if a.Grantee == dept && a.Said == exchange.Disowned {
			denied++
		}
	}
	return denied, all
}
