package ledger

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"xinqiao/exchange"
)

// The limits that apply with FeatureLiveLimits. None counts over the ledger's lifetime, and no member uses another's.
const (
	// maxLiveGrants bounds a provider's grants that have not ended. They are in memory, with at most 64 MiB of content.
	maxLiveGrants = 8192
	// maxOpen bounds the live grants, the unanswered corrections and the unreviewed emergencies of a pair.
	maxOpen = 2048
	// maxPerDay bounds how many facts of each of the historyTypes a department adds in a day, apart from its answers.
	maxPerDay = 2048
	// maxAnswers is how many answers a department may give, on average, to each fact that calls for one.
	maxAnswers = 4
	// maxDailyRecords replaces maxDaily.
	maxDailyRecords = 1 << 21
)

// A Quota is a limit with a department's use of it.
type Quota struct {
	Name  string `json:"name"`
	Of    string `json:"of,omitempty"` // the other department or the unit, if the limit is for each
	Used  int    `json:"used"`
	Limit int    `json:"limit"`
}

// Full reports whether nothing is left.
func (q Quota) Full() bool { return q.Used >= q.Limit }

// String returns the quota's name and use.
func (q Quota) String() string {
	if q.Of != "" {
		return fmt.Sprintf("%s (%s): %d of %d", q.Name, q.Of, q.Used, q.Limit)
	}
	return fmt.Sprintf("%s: %d of %d", q.Name, q.Used, q.Limit)
}

// key is where the number of a room's facts is stored.
func (r room) key() string {
	return fmt.Sprintf("count/%d/%s/%s/%s", r.of, r.provider, r.grantee, r.author)
}

// answers reports whether the next fact in a room responds to facts of the pair. An answer needs no quota, because
// what it responds to needed one. The ledger reads no content, so it goes by the numbers.
func (s *State) answers(r room) bool {
	by := func(t FactType, grantee, author exchange.Dept) uint64 {
		return s.count(room{t, r.provider, grantee, author}.key())
	}
	var causes uint64
	switch {
	case r.of == FactReview:
		causes = by(FactEmergency, r.grantee, r.grantee)
	case r.of == FactCorrection && r.author == r.provider:
		causes = by(FactCorrection, r.grantee, r.grantee)
	case r.of == FactRecall && r.author == r.grantee:
		causes = by(FactRecall, exchange.Authority, r.provider)
	case r.of == FactStep: // either party may end a grant, and the provider answers requests
		causes = s.count(string(Selection{FactGrant, r.provider, r.grantee}.list()))
		if r.author == r.provider {
			causes += by(FactStep, r.grantee, r.grantee)
		}
	}
	return s.count(r.key()) < maxAnswers*causes
}

func dailyKeyOf(t FactType, author exchange.Dept) string {
	return fmt.Sprintf("daily/%d/%s", t, author)
}

// dailyQuota returns how many facts of a type an author has added on a day.
func (s *State) dailyQuota(t FactType, author exchange.Dept, now time.Time) Quota {
	q := Quota{Name: "daily-" + t.String(), Limit: maxPerDay}
	if n, day := s.counter(dailyKeyOf(t, author)); day == dayText(now) {
		q.Used = int(n)
	}
	return q
}

func dayText(t time.Time) string { return strconv.FormatInt(dayOf(t.UnixMilli()), 10) }

// charge counts a new fact against its author's day, unless it is an answer.
func (s *State) charge(f *Fact) {
	if s.answers(room{f.Type, f.Provider, f.Grantee, f.Author}) {
		return
	}
	used := s.dailyQuota(f.Type, f.Author, f.Time).Used
	s.setCounter(dailyKeyOf(f.Type, f.Author), uint64(used)+1, dayText(f.Time))
}

// quotas returns the quotas that a new fact in a room needs, if it is no answer.
func (s *State) quotas(r room, now time.Time) []Quota {
	list := []Quota{s.dailyQuota(r.of, r.author, now)}
	open := func(name string, closed uint64) Quota {
		return Quota{name, string(r.provider), max(0, int(s.count(r.key()))-int(closed)), maxOpen}
	}
	switch {
	case r.of == FactGrant:
		all, forGrantee := s.liveGrants(r.provider, r.grantee, now)
		return append(list, Quota{"live-grants", "", all, maxLiveGrants},
			Quota{"live-grants-per-requester", string(r.grantee), forGrantee, maxOpen})
	case r.of == FactEmergency:
		reviews := Selection{FactReview, r.provider, r.grantee}
		return append(list, open("unreviewed-emergencies", s.count(string(reviews.list()))))
	case r.of == FactCorrection && r.author == r.grantee:
		rulings := room{FactCorrection, r.provider, r.grantee, r.provider}
		return append(list, open("unanswered-corrections", s.count(rulings.key())))
	case r.of == FactReview: // every review has to be an answer
		used := int(s.count(r.key()))
		return []Quota{{"reviews-of-emergencies", string(r.grantee), used, used}}
	}
	return list
}

// exceeded returns the quota that has no room for a new fact of one of the historyTypes.
func (s *State) exceeded(author exchange.Dept, c *FactChange, now time.Time) (Quota, bool) {
	r := room{c.Type, c.Provider, c.Grantee, author}
	if author == exchange.Authority || s.answers(r) {
		return Quota{}, false
	}
	for _, q := range s.quotas(r, now) {
		if q.Full() {
			return q, true
		}
	}
	return Quota{}, false
}

// records returns the quota of a department's authority records and cases on a day.
func (s *State) records(dept exchange.Dept, now time.Time) Quota {
	q := Quota{Name: "daily-records", Limit: maxDaily}
	if s.hasLiveLimits() {
		q.Limit = maxDailyRecords
	}
	if d := s.rooms.daily[dept]; d.day == dayOf(now.UnixMilli()) {
		q.Used = d.made
	}
	return q
}

// Records returns today's quota of a department's authority records and cases.
func (v *View) Records(dept exchange.Dept) Quota { return v.state.records(dept, v.now) }

// Exceeded returns the quota of FeatureLiveLimits that would refuse an author's new grant, share step, correction,
// recall, emergency or review.
func (v *View) Exceeded(author exchange.Dept, c *FactChange) (Quota, bool) {
	if !v.state.inLists(c.Type) {
		return Quota{}, false
	}
	return v.state.exceeded(author, c, v.now)
}

// Quotas returns a department's use of the quotas that Exceeded checks, in order of name. Of a quota for each pair it
// returns the fullest.
func (v *View) Quotas(dept exchange.Dept) (list []Quota) {
	s := v.state
	if !s.hasLiveLimits() {
		return nil
	}
	list = append(list, s.dailyQuota(FactStep, dept, v.now), s.dailyQuota(FactRecall, dept, v.now))
	for _, other := range s.members() {
		if other != dept {
			list = slices.Concat(list, s.quotas(room{FactGrant, dept, other, dept}, v.now),
				s.quotas(room{FactEmergency, other, dept, dept}, v.now),
				s.quotas(room{FactCorrection, other, dept, dept}, v.now))
		}
	}
	slices.SortStableFunc(list, func(a, b Quota) int { return cmp.Or(cmp.Compare(a.Name, b.Name), b.Used-a.Used) })
	return slices.CompactFunc(list, func(a, b Quota) bool { return a.Name == b.Name })
}

// Refusal says why the ledger did not commit an entry: by which slot and, if it can tell, by which quota.
func (l *Ledger) Refusal(e Entry, placed Placed) string {
	l.mu.RLock()
	defer l.mu.RUnlock()
	if placed.Slot == SlotQuota && e.Fact != nil {
		if q, full := (&View{state: l.state, now: l.now()}).Exceeded(e.Author, e.Fact); full {
			return "quota " + q.String()
		}
	}
	return placed.Slot.String()
}
