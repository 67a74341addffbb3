package broker

import (
	"crypto/rand"
	"fmt"
	"math"
	"math/bits"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// seen is one access as everybody sees it on the ledger, and whom it was about, which only
// the parties know.
type seen struct {
	ledger.Access
	subject, epoch int
}

// resembles lists in what two entries are the same: all that somebody who holds nothing but
// the ledger can tell them apart by.
func (a seen) resembles(b seen) string {
	same := ""
	x, y := reflect.ValueOf(a.Access), reflect.ValueOf(b.Access)
	for i := range x.NumField() {
		if x.Field(i).Interface() == y.Field(i).Interface() {
			same += x.Type().Field(i).Name + " "
		}
	}
	for _, s := range ledger.Slots() {
		if *a.Basis.At(s) == *b.Basis.At(s) {
			same += s.String() + " "
		}
	}
	return same
}

// holds has another department keep marriage records as the holder does.
func (w *world) holds(dept exchange.Dept) {
	w.t.Helper()
	rules := strings.NewReplacer("provider: minzheng", "provider: "+string(dept), "dept: "+string(dept), "dept: minzheng").Replace(ruleText)
	w.decree(w.granted(w.t, dept, asker))
	w.list(dept, 0, marriagesOf(dept)...)
	w.publish(dept, w.bundle(w.t, dept, 1, "marriage.yaml", rules))
}

// likeness is in what two entries are alike that could link them.
type likeness struct{ month, holder, subject bool }

// TestEntriesDoNotLink has one department ask two others about four people in each of twelve months.
// Two entries of different months or of different holders resemble each other no more often when they
// are about one person than when they are not. Within a month and a holder they do link, which shows that
// the search can find something.
func TestEntriesDoNotLink(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		const subjects, epochs = 4, 12
		var all []seen
		w.holds(other)
		for epoch := range epochs {
			for subject := range subjects {
				who := person(fmt.Sprintf("990101198%d0307001", subject))
				for again, from := range []exchange.Dept{holder, other, holder, other} {
					w.sites[from].source.put(who, w.issueBy(t, from, who, marriage))
					f := w.form(1)
					f.Provider, f.Subject, f.Case = from, who, exchange.Case(fmt.Sprintf("ZJ-%d-%d-%d", epoch, subject, again/2))
					q := question(must[exchange.AuthorityInfo](t)(w.sites[asker].broker.consents.Register(t.Context(), "counter", rand.Text(), f)).ID)
					q.Holder, q.Subject, q.Case = from, f.Subject, f.Case
					if a := must[exchange.Answer](t)(w.askWith(rand.Text(), q)); a.Outcome != exchange.Allowed {
						t.Fatalf("epoch %d: %s for %v", epoch, a.Outcome, a.Reasons)
					}
					list := w.accesses(asker)
					all = append(all, seen{list[len(list)-1].Access, subject, epoch})
				}
			}
			w.pass(30 * 24 * time.Hour)
		}
		looks, pairs := map[likeness]map[string]int{}, map[likeness]int{}
		for i, a := range all {
			for _, b := range all[:i] {
				kind := a.compare(b)
				if looks[kind] == nil {
					looks[kind] = map[string]int{}
				}
				looks[kind][a.resembles(b)]++
				pairs[kind]++
			}
		}
		for _, kind := range []likeness{{}, {month: true}, {holder: true}, {month: true, holder: true}} {
			// How much better than a coin one guesses whether two entries are about one person.
			one, two, advantage := likeness{kind.month, kind.holder, true}, kind, 0.0
			for look, n := range looks[one] {
				advantage += max(0, float64(n)/float64(pairs[one])-float64(looks[two][look])/float64(pairs[two]))
			}
			// Answers lie near the border of a size class, on either side by chance: hence not 0.
			if linked := kind.month && kind.holder; linked && advantage < 0.99 || !linked && advantage > 0.2 {
				t.Errorf("%+v: entries tell with an advantage of %.2f that they are about one person: %v, %v", kind, advantage, looks[one], looks[two])
			}
		}
		checkTagDistances(t, all)
	})
}

// checkTagDistances checks that holder tags are as far apart as random 128-bit strings, whose Hamming distance has
// mean 64 and variance 32. Entries of one subject, holder and month share a tag, so they count as one sample.
func checkTagDistances(t *testing.T, entries []seen) {
	t.Helper()
	var samples []seen
	pairs, distance := map[likeness]float64{}, map[likeness]int{}
	for _, a := range entries {
		if slices.ContainsFunc(samples, func(b seen) bool { return a.compare(b) == likeness{true, true, true} }) {
			continue
		}
		for _, b := range samples {
			kind := a.compare(b)
			pairs[kind]++
			for i := range a.HolderTag {
				distance[kind] += bits.OnesCount8(a.HolderTag[i] ^ b.HolderTag[i])
			}
		}
		samples = append(samples, a)
	}
	const standardErrors = 6
	for kind, n := range pairs {
		if mean := float64(distance[kind]) / n; math.Abs(mean-64) > standardErrors*math.Sqrt(32/n) {
			t.Errorf("%+v: the tags of %.0f pairs differ in %.1f bits of 128 on average", kind, n, mean)
		}
	}
}

func (a seen) compare(b seen) likeness {
	return likeness{a.Epoch == b.Epoch, a.Holder == b.Holder, a.subject == b.subject}
}
