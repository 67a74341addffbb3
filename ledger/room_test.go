package ledger

import (
	"fmt"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// roomy is a state with these members and nothing else.
func roomy(members ...string) *State {
	s := newState(gm.Emmansun(), "test.example/ledger", nil)
	for _, d := range members {
		s.put(&Fact{Type: FactMember, Key: d, Active: true})
	}
	return s
}

// TestRoomBetween: a member cannot fill every node's memory with grants and steps.
func TestRoomBetween(t *testing.T) {
	t.Parallel()
	s := roomy("gongan", "zhujian")
	step := FactChange{Type: FactStep, Key: ID{1}.String(), Action: Set, Provider: "gongan", Grantee: "zhujian"}
	for i := range maxBetween {
		if i == maxBetween-1 {
			if got, slot := s.evaluateFact("gongan", &step); got != Committed {
				t.Fatalf("%v %v with room left", got, slot)
			}
		}
		s.put(&Fact{Type: FactStep, Key: ID{2, byte(i >> 8), byte(i)}.String(), Provider: "gongan", Grantee: "zhujian", Author: "gongan"})
	}
	if got, slot := s.evaluateFact("gongan", &step); got != Rejected || slot != SlotQuota {
		t.Errorf("%v %v without room", got, slot)
	}
	for _, other := range []exchange.Dept{"zhujian", exchange.Authority} {
		if got, _ := s.evaluateFact(other, &step); got != Committed {
			t.Errorf("%s cannot write any more, either: %v", other, got)
		}
	}
	step.Provider, step.Grantee = "zhujian", "gongan"
	if got, _ := s.evaluateFact("gongan", &step); got != Committed {
		t.Errorf("another pair is full, too: %v", got)
	}
	step.Grantee = "nobody"
	if got, slot := s.evaluateFact("zhujian", &step); got != Rejected || slot != SlotRights {
		t.Errorf("%v %v with a department that there is not", got, slot)
	}
}

// TestFullRoomsCostNothing: a judgement looks at no fact of others. One that went through
// them would fall over the one that is none.
func TestFullRoomsCostNothing(t *testing.T) {
	t.Parallel()
	s := roomy("gongan", "zhujian", "minzheng")
	s.put(&Fact{Type: FactEmergency, Key: "e", Provider: "gongan", Grantee: "zhujian", Author: "zhujian"})
	for _, typ := range []FactType{FactGrant, FactStep, FactEmergency, FactReview, FactCorrection} {
		if s.facts[typ] == nil {
			s.facts[typ] = map[string]*Fact{}
		}
		s.facts[typ]["none"] = nil
		author := map[FactType]exchange.Dept{FactEmergency: "zhujian", FactReview: "minzheng", FactCorrection: "zhujian"}[typ]
		if author == "" {
			author = "gongan"
		}
		c := FactChange{Type: typ, Key: ID{1}.String(), Action: Set, Provider: "gongan", Grantee: "zhujian"}
		if got, slot := s.evaluateFact(author, &c); got != Committed {
			t.Errorf("%s: %v %v", typ, got, slot)
		}
	}
}

// TestReviewsOfWhatWas: about an emergency that never was nobody but the authority writes
// anything, and about one that was, each member a little.
func TestReviewsOfWhatWas(t *testing.T) {
	t.Parallel()
	s := roomy("gongan", "zhujian", "minzheng")
	review := FactChange{Type: FactReview, Action: Set, Provider: "gongan", Grantee: "zhujian", Content: []byte("justified")}
	write := func(author exchange.Dept) (n int) {
		for ; n < 100; n++ {
			review.Key = ID{3, byte(len(s.facts[FactReview]))}.String()
			if got, slot := s.evaluateFact(author, &review); got != Committed {
				if got != Rejected || slot != SlotQuota {
					t.Errorf("%v %v", got, slot)
				}
				break
			}
			s.put(&Fact{Type: FactReview, Key: review.Key, Provider: "gongan", Grantee: "zhujian", Author: author, Content: review.Content})
		}
		return n
	}
	if n := write("minzheng"); n != 0 {
		t.Errorf("%d reviews of no emergency", n)
	}
	for i := range 2 {
		s.put(&Fact{Type: FactEmergency, Key: fmt.Sprint(i), Provider: "gongan", Grantee: "zhujian", Author: "zhujian"})
		for _, author := range []exchange.Dept{"minzheng", "gongan"} {
			if n := write(author); n != maxReviews {
				t.Errorf("%d reviews by %s of one emergency", n, author)
			}
		}
	}
	if n := write(exchange.Authority); n != 100 {
		t.Errorf("the authority's word is refused after %d", n)
	}
}

// TestUnreviewedEmergencies: there is no end to emergencies that others review, and one to
// those that nobody does.
func TestUnreviewedEmergencies(t *testing.T) {
	t.Parallel()
	s := roomy("gongan", "zhujian")
	c := FactChange{Type: FactEmergency, Key: ID{1}.String(), Action: Set, Provider: "gongan", Grantee: "zhujian"}
	for i := range maxBetween {
		s.put(&Fact{Type: FactEmergency, Key: fmt.Sprint(i), Provider: "gongan", Grantee: "zhujian", Author: "zhujian"})
	}
	if got, slot := s.evaluateFact("zhujian", &c); got != Rejected || slot != SlotQuota {
		t.Errorf("%v %v", got, slot)
	}
	s.put(&Fact{Type: FactReview, Key: "r", Provider: "gongan", Grantee: "zhujian", Author: "gongan"})
	if got, slot := s.evaluateFact("zhujian", &c); got != Committed {
		t.Errorf("%v %v after a review", got, slot)
	}
}

// TestOneMembersContent: a member that writes to everybody in turn does not fill the
// memory of every node, either, and takes no room from those whom it names.
func TestOneMembersContent(t *testing.T) {
	t.Parallel()
	var others []string
	for i := range 60 {
		others = append(others, fmt.Sprintf("dept-%d", i))
	}
	s := roomy(append(others, "gongan")...)
	bytes := 0
	c := FactChange{Action: Set, Content: make([]byte, maxShared)}
	for i := range 60 * maxBetween {
		c.Type, c.Key = []FactType{FactGrant, FactStep}[i%2], ID{4, byte(i >> 16), byte(i >> 8), byte(i)}.String()
		c.Provider, c.Grantee = "gongan", exchange.Dept(others[i%60])
		if got, _ := s.evaluateFact("gongan", &c); got == Committed {
			bytes += len(c.Content)
			s.put(&Fact{Type: c.Type, Key: c.Key, Provider: c.Provider, Grantee: c.Grantee, Author: "gongan", Content: c.Content, Active: true})
		}
	}
	if bytes > 64<<20 {
		t.Errorf("%d MB by one member", bytes>>20)
	}
	c.Type, c.Key = FactStep, ID{5}.String()
	if got, slot := s.evaluateFact(c.Grantee, &c); got != Committed {
		t.Errorf("the other party: %v %v", got, slot)
	}
}

// TestFloodOfRecords: a member that makes consents and cases without end fills no more than
// its own day, whoever withdraws them again, and nobody else notices.
func TestFloodOfRecords(t *testing.T) {
	t.Parallel()
	const day = 24 * 60 * 60 * 1000
	s := roomy("gongan", "zhujian", "minzheng")
	s.time = 20_000*day + 5
	c := FactChange{Type: FactAuthority, Key: ID{1}.String(), Action: Set, Provider: "gongan", Grantee: "zhujian"}
	for i := range maxDaily {
		c.Type = []FactType{FactAuthority, FactCase}[i%2]
		if got, slot := s.evaluateFact("zhujian", &c); got != Committed {
			t.Fatalf("number %d: %v %v", i, got, slot)
		}
		at := time.UnixMilli(s.time)
		f := &Fact{Type: c.Type, Key: ID{2, byte(i >> 16), byte(i >> 8), byte(i)}.String(), Active: true, Provider: "gongan", Grantee: "zhujian", Author: "zhujian", Time: at}
		s.put(f)
		if i < 9 {
			gone := *f
			gone.Active, gone.Author, gone.Made = false, "gongan", 1+f.day()
			s.put(&gone)
		}
	}
	refused := func(author exchange.Dept, want Result) {
		t.Helper()
		c.Grantee = author
		for _, c.Type = range []FactType{FactAuthority, FactCase} {
			if got, slot := s.evaluateFact(author, &c); got != want || want == Rejected && slot != SlotQuota {
				t.Errorf("%s by %s: %v %v", c.Type, author, got, slot)
			}
		}
	}
	refused("zhujian", Rejected)
	refused("minzheng", Committed)
	old := s.fact(FactAuthority, ID{2, 0, 0, 20}.String())
	narrower := FactChange{Type: FactAuthority, Key: old.Key, Action: Set, Provider: "gongan", Grantee: "zhujian", MaxReads: 1, Content: old.wider()}
	if got, slot := s.evaluateFact("zhujian", &narrower); got != Committed {
		t.Errorf("somebody's consent cannot be narrowed: %v %v", got, slot)
	}
	s.time += day
	refused("zhujian", Committed)
}

func TestStatusListIsBoundedByRate(t *testing.T) {
	t.Parallel()
	s := roomy("gongan", "zhujian")
	part := func(n int) *FactChange {
		return &FactChange{Type: FactEarlierStatus, Key: CatalogueKey("gongan", n), Action: Set}
	}
	const parts = 10_001 // the last key has five digits
	for n := range parts {
		c := part(n)
		if err := c.check(); err != nil || c.mayWrite("zhujian", nil) {
			t.Fatalf("%s: %v", c.Key, err)
		}
		if n > 0 && n%MaxCatalogueParts == 0 {
			s.time += statusWindow.Milliseconds() - 1
			if got, slot := s.evaluateFact("gongan", c); got != Rejected || slot != SlotQuota {
				t.Fatalf("%s too early: %v %v", c.Key, got, slot)
			}
			s.time++
		}
		if got, slot := s.evaluateFact("gongan", c); got != Committed {
			t.Fatalf("%s: %v %v", c.Key, got, slot)
		}
		s.put(&Fact{Type: c.Type, Key: c.Key, Active: true, Time: time.UnixMilli(s.time)})
	}
	if got, _ := s.evaluateFact("gongan", part(parts+MaxCatalogueParts)); got != Rejected {
		t.Errorf("a part far ahead: %v", got)
	}
	for _, past := range []bool{false, true} {
		if got := (&View{state: s, past: past}).Parts(FactEarlierStatus, "gongan"); len(got) != parts ||
			got[parts-1].Key != "gongan-10000" {
			t.Errorf("past %t: %d parts", past, len(got))
		}
	}
}
