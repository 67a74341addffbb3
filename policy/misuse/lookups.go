package misuse

import (
	"math"
	"math/bits"
	"slices"
	"time"
)

// Work under case numbers that no case knows is ordinary in a department that keeps its cases elsewhere. So the rule
// UnknownCase compares: it finds a run of similar look-ups that their usual share does not explain, at any pace.

const (
	visitPause   = 2 * time.Minute
	maxVisits    = 256 // in progress; the oldest ends early
	maxVisitRows = 32
	minRun       = 3
	maxRun       = 24 // visits
	maxPatterns  = 8192

	// A usual share is that of about the latest shareMemory visits, and is known after minHistory.
	shareMemory = 10_000
	minHistory  = 30
	weightUnit  = 1 << 16
)

// The shape of a visit is its traits and, in the two lowest bits, its number of subjects: 1, up to 3, or more.
const (
	addsSubject = 1 << 2 // to a case of an earlier day
	witnessed   = 1 << 3 // it rests on a consent at the counter, which an operator can make up
	shapeBits   = 4
)

// A visit is an operator's consecutive accesses under one case number.
type visit struct {
	actor   Actor
	key     uint64 // of the operator and the case
	rows    window // by subject
	items   uint64 // a bit for each
	traits  uint64
	lookup  bool // no case has its number, and the subject has not applied online
	flagged bool // another rule has reported it
}

// A pattern is the history of one kind of look-up by an operator or a department.
type pattern struct {
	window        // the latest, by the number of their visit
	weight int    // all of them in weightUnit, fading over shareMemory
	last   uint64 // the number of the visit to which weight is up to date
}

// noteVisit adds the access to its visit. Only the requester knows its cases.
func (s *step) noteVisit() {
	if s.Role == 0 || s.Organisation || s.Reviewed {
		return
	}
	v := &visit{actor: s.Actor, key: s.topic(UnknownCase, hash(s.Case)).id()}
	if i := slices.IndexFunc(s.visits, func(o *visit) bool { return o.key == v.key && !s.over(o) }); i >= 0 {
		v = s.visits[i]
		s.visits = slices.Delete(s.visits, i, i+1)
	}
	if len(v.rows.marks) < maxVisitRows {
		v.rows.push(s.mark(s.Subject))
	}
	v.items |= 1 << (s.itemKey() % (64 - shapeBits))
	v.lookup = v.lookup || s.Role == NoCase && s.Basis.Kind != OnlineConsent
	if s.lateSubject {
		v.traits |= addsSubject
	}
	if s.Basis.Kind == CounterConsent {
		v.traits |= witnessed
	}
	s.visits = append(s.visits, v)
	if s.counted != nil {
		for _, v := range s.visits {
			v.flagged = v.flagged || s.counted[v.rows.marks[0].Row]
		}
	}
}

func (s *step) over(v *visit) bool {
	return s.now-v.rows.marks[len(v.rows.marks)-1].Time >= visitPause.Milliseconds()
}

// endVisits judges the visits that are over.
func (s *step) endVisits() {
	for len(s.visits) > 0 {
		v := s.visits[0]
		if len(s.visits) < maxVisits && !s.over(v) {
			return
		}
		s.visits = s.visits[1:]
		for _, actor := range []Actor{v.actor, department(v.actor.Dept)} {
			p := s.profileOf(actor)
			p.scores.note(dayOf(s.now), 1)
			if p.visits++; v.lookup && !v.flagged {
				v.flagged = s.evaluateVisit(v, actor, p)
			}
		}
	}
}

// evaluateVisit adds a look-up to its patterns: the same shape and items, the same shape and number of items, and for
// an operator the same kind of basis. It reports whether one has become unlikely.
func (s *step) evaluateVisit(v *visit, actor Actor, p *profile) (found bool) {
	shape := v.traits | uint64(min(bits.Len(uint(v.rows.distinct)), 3))
	keys := []uint64{v.items<<shapeBits | shape, ^(uint64(bits.OnesCount64(v.items))<<shapeBits | shape)}
	if actor == v.actor {
		keys = append(keys, v.traits&witnessed)
	}
	for _, key := range keys {
		t := s.patterns.use(topic{p.id, key, UnknownCase})
		t.add(v, p.visits)
		start, r, score := t.unlikeliestRun()
		// Work that comes in piles is unlikely on most days, which raises the threshold. A slow run must not raise it.
		if today := dayOf(s.now); dayOf(t.marks[start].Time) == today {
			p.scores.note(today, int(score))
		}
		run := window{marks: t.marks[start:], reported: max(t.reported-start, 0)}
		if score >= float64(max(s.limits.UnknownCaseScore, 2*p.scores.usual)) && s.reports(UnknownCase) {
			f := Finding{Reason: r, Actor: actor}
			if f.Evidence, f.Continues = run.report(); !run.shared() {
				f.Actor = v.actor
			}
			s.findings, t.reported, found = append(s.findings, f), len(t.marks), true
		}
	}
	return found
}

func (t *pattern) add(v *visit, number uint64) {
	t.weight, t.last = int(float64(t.weight)*math.Exp(-float64(number-t.last)/shareMemory))+weightUnit, number
	for t.expire(v.rows.marks[0].Time, caseWindow); t.distinct >= maxRun; {
		t.dropOldest()
	}
	for _, m := range v.rows.marks {
		m.key = number
		t.push(m)
	}
}

// unlikeliestRun returns the first mark of the latest look-ups whose share differs most from the share before them. The
// score is the log-likelihood ratio of two shares against one: chance gives such a run about once in e^score times.
func (t *pattern) unlikeliestRun() (start int, r Reason, score float64) {
	fade := func(age uint64) float64 { return math.Exp(-float64(age) / shareMemory) }
	hits, earlierHits := 0.0, float64(t.weight)/weightUnit
	for i, m := range slices.Backward(t.marks) {
		if i > 0 && t.marks[i-1].key == m.key {
			continue
		}
		age := t.last - m.key
		hits, earlierHits = hits+1, max(earlierHits-fade(age), 0)
		n, earlier := float64(age+1), shareMemory*(fade(age+1)-fade(t.last))
		if earlier < minHistory || hits < minRun || hits/n <= earlierHits/earlier {
			continue
		}
		ratio := likelihood(hits, n) + likelihood(earlierHits, earlier) - likelihood(hits+earlierHits, n+earlier)
		if ratio > score {
			start, score = i, ratio
			r = Reason{Rule: UnknownCase, Observed: int(hits), Base: int(n), Threshold: 1 + int(earlierHits/earlier*n),
				Window: caseWindow}
		}
	}
	return start, r, score
}

// likelihood returns the log-likelihood of k hits in n trials at their own share.
func likelihood(k, n float64) float64 {
	if k <= 0 || k >= n {
		return 0
	}
	return k*math.Log(k/n) + (n-k)*math.Log(1-k/n)
}
