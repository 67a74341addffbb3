package broker

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
)

// urgent is an emergency in which the wife's records are needed for an hour.
func (w *world) urgent(incident exchange.Case) exchange.EmergencyForm {
	return exchange.EmergencyForm{Covered: exchange.Covered{Provider: holder, Subject: wife(), Matter: testMatter, Case: testCase, Purposes: []exchange.Purpose{purpose},
		Views: []exchange.ItemView{{Item: marriage, View: value("spouse_name")}}, NotAfter: w.now().Add(time.Hour), MaxReads: 5},
		Incident: incident, Reason: "next-of-kin", Officer: handler, Second: boss}
}

func (w *world) declare(f exchange.EmergencyForm) (exchange.AuthorityInfo, error) {
	return w.sites[asker].broker.consents.DeclareEmergency(w.t.Context(), "counter", rand.Text(), f)
}

// urgently asks on an emergency and returns why it is denied; nil when it is not.
func (w *world) urgently(id string, s exchange.Subject) []exchange.Code {
	w.t.Helper()
	q := question(id)
	q.Subject, q.Views = s, []exchange.View{value("spouse_name")}
	return codesIn(must[exchange.Answer](w.t)(w.askWith(rand.Text(), q)).Reasons)
}

// pass lets time go by, to which the authority's word carries the ledger's clock over.
func (w *world) pass(d time.Duration) {
	w.t.Helper()
	w.advance(d)
	w.decree(ledger.FactChange{Type: ledger.FactMember, Key: "elsewhere", Action: ledger.Set, Replaces: w.factRef(ledger.FactMember, "elsewhere").Version,
		Content: canon.MustMarshal(ledger.Member{Name: "elsewhere", NameEN: "elsewhere"})})
}

// verdict is the change by which somebody reviews an emergency.
func verdict(t *testing.T, id string, v authority.Verdict) ledger.FactChange {
	t.Helper()
	return ledger.FactChange{Type: ledger.FactReview, Key: ledger.NewID().String(), Action: ledger.Set, Provider: holder, Grantee: asker,
		Content: must[[]byte](t)(authority.Review{Suite: gm.Suite, Emergency: id, Verdict: v, Text: "the file was read"}.Encode())}
}

// review has a department say so, whatever its own node would make of it.
func (w *world) review(t *testing.T, by exchange.Dept, c ledger.FactChange) ledger.Result {
	t.Helper()
	b := w.sites[by].broker
	placed := must[ledger.Placed](t)(b.member.Ledger.Append(t.Context(), b.member.FactEntry(c)))
	w.delivered()
	return placed.Result
}

// TestEmergency: two people of the roster declare it, everybody sees it, it opens what
// they have named, and it ends.
func TestEmergency(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		info := must[exchange.AuthorityInfo](t)(w.declare(w.urgent("120-1")))
		if info.Basis != string(exchange.BasisEmergency) || info.State != string(policy.StateActive) {
			t.Errorf("%+v", info)
		}
		if denied := w.urgently(info.ID, wife()); denied != nil {
			t.Fatalf("denied because of %v", denied)
		}
		if denied := w.urgently(info.ID, stranger()); !slices.Equal(denied, []exchange.Code{exchange.DenyAuthScope}) {
			t.Errorf("about somebody else: %v", denied)
		}
		a := must[exchange.Answer](t)(w.askWith("more", question(info.ID)))
		if got := codesIn(a.Reasons); !slices.Equal(got, []exchange.Code{exchange.DenyAuthScope}) {
			t.Errorf("a field more: %v", got)
		}
		list := must[[]authority.Emergency](t)(w.sites[other].broker.consents.Emergencies(t.Context()))
		if len(list) != 1 || list[0].ID != info.ID || list[0].Grantee != asker || list[0].Provider != holder || list[0].Reads != 1 {
			t.Errorf("a third department sees %+v", list)
		}
		w.pass(time.Hour)
		if denied := w.urgently(info.ID, wife()); !slices.Equal(denied, []exchange.Code{exchange.DenyAuthExpired}) {
			t.Errorf("an hour later: %v", denied)
		}
	})
}

// TestNoticeAfterEmergency: the person is told once the emergency is over, and can be before.
func TestNoticeAfterEmergency(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		f := w.urgent("120-1")
		info := must[exchange.AuthorityInfo](t)(w.declare(f))
		if denied := w.urgently(info.ID, wife()); denied != nil {
			t.Fatalf("denied because of %v", denied)
		}
		list, _, err := w.sites[asker].broker.notices.Undelivered(t.Context(), exchange.Page{})
		w.ok(err)
		if len(list) != 1 || list[0].State != exchange.NoticeDeferred || list[0].Due.Unix() != f.NotAfter.Unix() || len(w.due()) != 0 {
			t.Fatalf("while it lasts: %+v", list)
		}
		w.advance(time.Hour)
		if due := w.due(); len(due) != 1 || due[0].State != exchange.NoticeDue || due[0].ID != list[0].ID {
			t.Errorf("afterwards: %+v", due)
		}
	})
}

// TestRefusedEmergencies: nothing of these comes to stand on the ledger.
func TestRefusedEmergencies(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		for name, spoil := range map[string]func(*exchange.EmergencyForm){
			"the same person twice":    func(f *exchange.EmergencyForm) { f.Second = f.Officer },
			"somebody off the roster":  func(f *exchange.EmergencyForm) { f.Second = reviewer },
			"more than four hours":     func(f *exchange.EmergencyForm) { f.NotAfter = w.now().Add(4*time.Hour + time.Second) },
			"no incident":              func(f *exchange.EmergencyForm) { f.Incident = "" },
			"a reason that is no code": func(f *exchange.EmergencyForm) { f.Reason = "张三受伤" },
			"a subject that cannot be": func(f *exchange.EmergencyForm) { f.Subject.ID = "1" },
			"its own records":          func(f *exchange.EmergencyForm) { f.Provider = asker },
			"no field":                 func(f *exchange.EmergencyForm) { f.Views = nil },
		} {
			f := w.urgent("120-1")
			spoil(&f)
			if _, err := w.declare(f); exchange.KindOf(err) != exchange.Invalid {
				t.Errorf("%s: %v", name, err)
			}
		}
		if list := must[[]authority.Emergency](t)(w.sites[asker].broker.consents.Emergencies(t.Context())); len(list) > 0 {
			t.Errorf("%+v", list)
		}
	})
}

// TestDeclareFaults: whichever entry is lost, or its answer, the same key comes to one
// emergency that can be used.
func TestDeclareFaults(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, f := range map[string]fate{"refused": refuse, "lost": drop, "committed without an answer": lose} {
		for n := 1; n <= 3; n++ {
			t.Run(fmt.Sprint(name, " ", n), func(t *testing.T) {
				t.Parallel()
				c.play(t, func(t *testing.T, w *world) {
					i := 0
					w.setFate(func(exchange.Dept) fate {
						if i++; i == n {
							return f
						}
						return deliver
					})
					form, b := w.urgent("120-1"), w.sites[asker].broker
					for range 3 {
						ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
						_, _ = b.consents.DeclareEmergency(ctx, "counter", "k", form)
						cancel()
					}
					w.deliverLate()
					info := must[exchange.AuthorityInfo](t)(b.consents.DeclareEmergency(t.Context(), "counter", "k",
						form))
					if denied := w.urgently(info.ID, wife()); denied != nil {
						t.Errorf("denied because of %v", denied)
					}
					if list := must[[]authority.Emergency](t)(b.consents.Emergencies(t.Context())); len(list) != 1 {
						t.Errorf("%d emergencies", len(list))
					}
				})
			})
		}
	}
}

// TestEmergencyIsNotExtended: another record for the same person and incident lasts no
// longer than the first could, neither by the requester's node nor by a requester that
// has another.
func TestEmergencyIsNotExtended(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		must[exchange.AuthorityInfo](t)(w.declare(w.urgent("120-1")))
		w.pass(3*time.Hour + 30*time.Minute)
		if _, err := w.declare(w.urgent("120-1")); exchange.KindOf(err) != exchange.Invalid {
			t.Errorf("beyond the fourth hour: %v", err)
		}
		f := w.urgent("120-1")
		f.NotAfter = w.now().Add(20 * time.Minute)
		must[exchange.AuthorityInfo](t)(w.declare(f))
		second := w.forge(w.urgent("120-1"), nil)
		if denied := w.urgently(second, wife()); denied != nil {
			t.Errorf("within the four hours: %v", denied)
		}
		w.pass(31 * time.Minute)
		if denied := w.urgently(second, wife()); !slices.Equal(denied, []exchange.Code{exchange.DenyAuthExpired}) {
			t.Errorf("after four hours: %v", denied)
		}
		if _, err := w.declare(w.urgent("120-2")); err != nil {
			t.Errorf("another incident: %v", err)
		}
	})
}

// TestSecondTag: a requester that gives one incident another tag on the ledger, so that its
// four hours begin anew for everybody, meets the holder, who has read both numbers.
func TestSecondTag(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		disguised := func(incident exchange.Case) string {
			return w.forge(w.urgent(incident), func(r *authority.Record, shown *ledger.FactChange) {
				r.Incident.Salt[0] ^= 1
				shown.Commitment = r.Tag(w.engine)
			})
		}
		if denied := w.urgently(w.forge(w.urgent("120-1"), nil), wife()); denied != nil {
			t.Fatal(denied)
		}
		w.pass(4 * time.Hour)
		if denied := w.urgently(disguised("120-1"), wife()); !slices.Equal(denied, []exchange.Code{exchange.DenyAuthExpired}) {
			t.Errorf("the same incident under another tag: %v", denied)
		}
		if !strings.Contains(w.logs.String(), "second subject tag") {
			t.Error("the holder's people are not told")
		}
		if denied := w.urgently(disguised("120-2"), wife()); denied != nil {
			t.Errorf("another incident: %v", denied)
		}
	})
}

// forge declares an emergency by a node that checks nothing, and returns its id.
func (w *world) forge(f exchange.EmergencyForm, change func(*authority.Record, *ledger.FactChange)) string {
	w.t.Helper()
	b := w.sites[asker].broker
	id := ledger.NewID()
	salt := must[gm.Digest](w.t)(b.member.Keys.LocalTag("incident", []byte(string(f.Provider)+"\x00"+string(f.Incident)+"\x00"+local.SubjectKey(f.Subject))))
	officer, second := b.member.OperatorProof(f.Officer, false), b.member.OperatorProof(f.Second, true)
	record := must[authority.Record](w.t)(authority.FromEmergency(id, asker, f, officer.Ticket(), second.Ticket(), salt, profile.CN(), w.now()))
	shown := ledger.FactChange{Type: ledger.FactEmergency, Key: id.String(), Action: ledger.Set, Provider: holder, Grantee: asker,
		NotBefore: record.NotBefore, NotAfter: record.NotAfter, Commitment: record.Tag(w.engine)}
	if change != nil {
		change(&record, &shown)
	}
	if shown.Type != 0 {
		w.publish(asker, shown)
	}
	return w.sites[asker].forgeBasis(record)
}

// TestForgedEmergencies: what the holder makes of a requester whose node does not mind.
func TestForgedEmergencies(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	for name, test := range map[string]struct {
		change func(*authority.Record, *ledger.FactChange)
		want   exchange.Code
	}{
		"nobody else sees it":         {func(_ *authority.Record, s *ledger.FactChange) { *s = ledger.FactChange{} }, exchange.DenyNoAuthority},
		"shown as another incident":   {func(_ *authority.Record, s *ledger.FactChange) { s.Commitment[0] ^= 1 }, exchange.DenyNoAuthority},
		"shown towards another":       {func(_ *authority.Record, s *ledger.FactChange) { s.Provider = other }, exchange.DenyNoAuthority},
		"shown to end before":         {func(_ *authority.Record, s *ledger.FactChange) { s.NotAfter = s.NotBefore + 1 }, exchange.DenyAuthExpired},
		"an invented second person":   {func(r *authority.Record, _ *ledger.FactChange) { r.Incident.Second.Operator = "op-9999" }, exchange.DenyOperator},
		"another department's ticket": {func(r *authority.Record, _ *ledger.FactChange) { r.Incident.Second = c.members[other].tickets[1] }, exchange.DenyOperator},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				id := w.forge(w.urgent("120-1"), test.change)
				w.pass(time.Minute)
				if denied := w.urgently(id, wife()); !slices.Equal(denied, []exchange.Code{test.want}) {
					t.Errorf("denied because of %v, want %s", denied, test.want)
				}
				if n := w.sites[holder].source.opened(); n > 0 {
					t.Errorf("the source was opened %d times", n)
				}
			})
		})
	}
}

// TestReviewInTime: an emergency that nobody reviews suspends the right to others, until
// somebody does who may.
func TestReviewInTime(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		first := must[exchange.AuthorityInfo](t)(w.declare(w.urgent("120-1"))) // Tuesday 3 November, 17:00 in Beijing
		if r := w.review(t, other, verdict(t, first.ID, authority.Justified)); r != ledger.Committed {
			t.Fatal(r) // before it is over: on the ledger, and counts for nothing
		}
		w.pass(77 * time.Hour) // Friday 22:00
		next := w.forge(w.urgent("120-2"), nil)
		if denied := w.urgently(next, wife()); denied != nil {
			t.Fatalf("on the last day: %v", denied)
		}
		w.pass(2 * time.Hour)
		suspended := func(why string) {
			t.Helper()
			late := w.forge(w.urgent("120-3"), nil)
			if denied := w.urgently(late, wife()); !slices.Equal(denied, []exchange.Code{exchange.DenyEmergency}) {
				t.Errorf("%s: %v", why, denied)
			}
		}
		suspended("not reviewed")
		if _, err := w.declare(w.urgent("120-4")); exchange.KindOf(err) != exchange.Denied {
			t.Errorf("declared all the same: %v", err)
		}
		if r := w.review(t, asker, verdict(t, first.ID, authority.Justified)); r != ledger.Rejected {
			t.Errorf("its own review is %s", r)
		}
		disguised := verdict(t, first.ID, authority.Justified)
		disguised.Grantee = other
		w.review(t, asker, disguised)
		suspended("reviewed by itself in another's name")
		w.review(t, holder, verdict(t, first.ID, authority.Justified))
		suspended("reviewed by the holder, with a third department there")
		forged := verdict(t, first.ID, authority.Justified)
		forged.Content = []byte("justified")
		w.review(t, other, forged)
		suspended("reviewed by what is no review")
		w.review(t, other, verdict(t, first.ID, authority.Justified))
		if denied := w.urgently(w.forge(w.urgent("120-5"), nil), wife()); denied != nil {
			t.Errorf("reviewed at last: %v", denied)
		}
	})
}

// TestUnjustified: one department's word suspends nothing, the authority's does at once; no
// other department gives the right back, and the authority does.
func TestUnjustified(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		id := must[exchange.AuthorityInfo](t)(w.declare(w.urgent("120-1"))).ID
		if denied := w.urgently(id, wife()); denied != nil {
			t.Fatal(denied)
		}
		w.pass(time.Minute)
		w.review(t, other, verdict(t, id, authority.Unjustified))
		if denied := w.urgently(id, wife()); denied != nil {
			t.Errorf("one department stops another: %v", denied)
		}
		w.pass(time.Minute)
		w.decree(verdict(t, id, authority.Unjustified))
		suspended := []exchange.Code{exchange.DenyEmergency}
		if denied := w.urgently(id, wife()); !slices.Equal(denied, suspended) {
			t.Errorf("found unjustified: %v", denied)
		}
		w.pass(time.Hour)
		next := w.forge(w.urgent("120-2"), nil)
		for _, v := range []authority.Verdict{authority.Justified, authority.Lifted} {
			w.review(t, other, verdict(t, id, v))
			if denied := w.urgently(next, wife()); !slices.Equal(denied, suspended) {
				t.Errorf("%s by another department: %v", v, denied)
			}
		}
		w.pass(time.Minute)
		w.decree(verdict(t, id, authority.Lifted))
		if denied := w.urgently(next, wife()); denied != nil {
			t.Errorf("lifted: %v", denied)
		}
		// What was decided is judged again by what was known then.
		w.wantRejudged(w.draft(holder), "allowed", "allowed", "emergency", "emergency", "emergency", "allowed")
	})
}

// TestSuspensionEndsStoredResponses covers both causes of a suspension. Ending it brings no response back.
func TestSuspensionEndsStoredResponses(t *testing.T) {
	t.Parallel()
	for cause, steps := range map[string]struct{ suspend, lift authority.Verdict }{
		"overdue": {"", authority.Justified}, "unjustified": {authority.Unjustified, authority.Lifted},
	} {
		t.Run(cause, func(t *testing.T) {
			newCast(t).play(t, func(t *testing.T, w *world) {
				first := must[exchange.AuthorityInfo](t)(w.declare(w.urgent("120-1"))).ID
				w.pass(78*time.Hour + 30*time.Minute) // its review is due in half an hour
				q := question(w.forge(w.urgent("120-2"), nil))
				q.Views = []exchange.View{value("spouse_name")}
				want := func(when, key, id string, code exchange.Code) {
					t.Helper()
					b := w.sites[asker].broker
					_, stored := b.Answered(t.Context(), "counter", id)
					_, repeated := w.askWith(key, q)
					_, certificate := SignedResponsesOf(b).Get(t.Context(), "counter", id)
					for _, err := range []error{stored, repeated, certificate} {
						if (err == nil) != (code == "") || err != nil && exchange.AsError(err).Code != code {
							t.Errorf("%s: %v, want %q", when, err, code)
						}
					}
				}
				id := must[exchange.Answer](t)(w.askWith("before", q)).ID
				consented := must[exchange.Answer](t)(w.askWith("consent", question(w.consent(5)))).ID
				w.review(t, other, verdict(t, first, authority.Unjustified))
				want("after one department's doubt", "before", id, "")

				if steps.suspend == "" {
					w.pass(40 * time.Minute)
				} else {
					w.decree(verdict(t, first, steps.suspend))
				}
				want("while suspended", "before", id, exchange.DenyEmergency)
				must[exchange.Answer](t)(w.sites[asker].broker.Answered(t.Context(), "counter", consented))

				w.decree(verdict(t, first, steps.lift))
				w.sites[asker].restart()
				want("after the suspension and a restart", "before", id, exchange.DenyEmergency)
				later := must[exchange.Answer](t)(w.askWith("after", q))
				w.wantCodes(codesIn(later.Reasons))
				want("a later response", "after", later.ID, "")
			})
		})
	}
}

func TestSuspensionEndsAttachments(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		_, file := w.issueScan()
		f := w.urgent("120-1")
		f.Views = []exchange.ItemView{{Item: marriage, View: value(scanned)}}
		emergency := must[exchange.AuthorityInfo](t)(w.declare(f)).ID
		q := question(emergency)
		q.Views = []exchange.View{value(scanned)}
		a := must[exchange.Answer](t)(w.askWith("scan", q))
		b := w.sites[asker].broker
		begun := must[*Copy](t)(b.Copy(t.Context(), "counter", a.ID, scanned))
		w.decree(verdict(t, emergency, authority.Unjustified))
		for name, err := range map[string]error{
			"a new download":        second(b.Copy(t.Context(), "counter", a.ID, scanned)),
			"a download in hand":    begun.WriteFrom(t.Context(), io.Discard, 0),
			"a piece at the holder": second(w.sites[holder].broker.Piece(t.Context(), asker, w.pieceOf(a, file, 0))),
		} {
			if err == nil || exchange.AsError(err).Code != exchange.DenyEmergency {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}
