package ledger

import (
	"time"

	"xinqiao/exchange"
)

// Without FeatureLiveLimits, facts that are never forgotten stay in every node's memory, and any member can make them
// about any two others. So there is room for so many and no more. Nobody uses up another's. See quota.go for the
// limits with the feature.
const (
	// maxBetween bounds how many there are of one type, by one department and between two.
	maxBetween = 2048
	// maxReviews is how often one department reviews an emergency.
	maxReviews = 4
	// maxWritten bounds the content of all that one department has written, in bytes.
	maxWritten = 64 << 20
	// maxDaily bounds how many authority records and cases one department makes on a day. Of
	// those there is one for each that a citizen has, so a number for good would one day end
	// its work. FeatureLiveLimits raises it: see View.Records.
	maxDaily = 1 << 17
	// statusWindow is the time in which a department adds at most MaxCatalogueParts parts to its licence status list.
	// The list is bounded by the rate, because a bound for good would one day keep it from revoking a licence.
	statusWindow = 7 * 24 * time.Hour
)

// A room is what is counted together: facts of one type between two departments, by one
// author or, without one, by all.
type room struct {
	of                        FactType
	provider, grantee, author exchange.Dept
}

// rooms is how much has been written. It follows from the facts alone, in whatever order
// they come.
type rooms struct {
	facts   map[room]int
	written map[exchange.Dept]int // bytes of content
	daily   dailyCounts
}

// daily is how many authority records and cases a department has made on the last day on
// which it made any. Days are those of UTC by ledger time, counted from 1970.
type daily struct {
	day  int64
	made int
}

func dayOf(ms int64) int64 { return ms / (24 * 60 * 60 * 1000) }

// perDay reports whether facts of the type are bounded by the day. Their grantee makes them.
func (t FactType) perDay() bool { return t == FactAuthority || t == FactCase }

// roomOf returns where a fact counts by its author; ok is false for those that replace each
// other, and for consents and cases, of which there is one for each that a citizen has.
func roomOf(t FactType, provider, grantee, author exchange.Dept) (r room, ok bool) {
	switch t {
	case FactGrant:
		author = provider // whoever has withdrawn it since
	case FactStep, FactEmergency, FactReview, FactCorrection, FactRecall:
	default:
		return room{}, false
	}
	return room{t, provider, grantee, author}, true
}

// put takes up a version of a fact, and reports whether it is the first. Of those that count, later versions change
// no content.
func (s *State) put(f *Fact) (created bool) {
	created = s.fact(f.Type, f.Key) == nil
	if created && f.Type.perDay() {
		s.rooms.daily.add(f)
	}
	if f.Type == FactGrant && !s.inLists(f.Type) {
		s.grants.replace(s.grants.byKey[f.Key], f)
	}
	if r, ok := roomOf(f.Type, f.Provider, f.Grantee, f.Author); ok && created && !s.inLists(f.Type) {
		s.rooms.facts[r]++
		s.rooms.written[r.author] += len(f.Content)
		r.author = ""
		s.rooms.facts[r]++
	}
	if f.Type == FactFeature && s.tooOld == nil {
		s.tooOld = FeatureOf(f.Key).among(s.supported)
	}
	if f.Type == FactEarlierStatus {
		dept, _ := cutCatalogueKey(f.Key)
		s.earlierStatus[dept] = max(s.earlierStatus[dept], f.Version)
	}
	if f.Type == FactMember || f.Type == FactCert || f.Type == FactWitnesses {
		s.witnessCache.Store(nil)
	}
	s.facts.put(f)
	return created
}

// roomFor reports whether author may write one more. The authority always may.
func (s *State) roomFor(author exchange.Dept, c *FactChange, old *Fact) bool {
	if c.Type.perDay() { // one that is narrowed has its room
		return old != nil || !s.records(author, time.UnixMilli(s.time)).Full()
	}
	if s.inLists(c.Type) {
		_, full := s.exceeded(author, c, time.UnixMilli(s.time))
		return !full
	}
	if old == nil && c.extendsStatus() {
		dept, part := cutCatalogueKey(c.Key)
		return statusRoom(s.fact, dept, part, time.UnixMilli(s.time))
	}
	r, ok := roomOf(c.Type, c.Provider, c.Grantee, author)
	if !ok || author == exchange.Authority {
		return true
	}
	most := maxBetween
	switch c.Type {
	case FactReview: // of emergencies that there were
		most = maxReviews * s.rooms.facts[room{FactEmergency, c.Provider, c.Grantee, ""}]
	case FactEmergency: // that others have not reviewed yet: people may always need the next one
		most += s.rooms.facts[room{FactReview, c.Provider, c.Grantee, ""}]
	}
	return s.rooms.facts[r] < most && s.rooms.written[r.author]+len(c.Content) <= maxWritten
}

// statusRoom reports whether a department may add a part beyond the first MaxCatalogueParts to its earlier statuses.
func statusRoom(fact func(FactType, string) *Fact, dept exchange.Dept, part int, now time.Time) bool {
	first := fact(FactEarlierStatus, CatalogueKey(dept, part-MaxCatalogueParts))
	return first != nil && !now.Before(first.Time.Add(statusWindow))
}

// HasStatusRoom reports whether a department may add the part with this number to its earlier statuses now.
func (v *View) HasStatusRoom(dept exchange.Dept, part int) bool {
	return part < MaxCatalogueParts || statusRoom(v.Fact, dept, part, v.now)
}
