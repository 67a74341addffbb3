package broker

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/fair"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
	"xinqiao/ledger/store"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// draft is what a department may publish: the usual texts with something replaced.
func (w *world) draft(dept exchange.Dept, replace ...string) *Draft {
	w.t.Helper()
	b := w.sites[dept].broker
	vocabulary := must[rule.Vocabulary](w.t)(b.member.RuleVocabulary(w.t.Context()))
	change := strings.NewReplacer(replace...)
	if dept == holder {
		return b.Draft([]policy.Rule{must[policy.Rule](w.t)(rule.ParseRule("marriage.yaml", []byte(change.Replace(ruleText)), vocabulary))}, policy.Restrictions{})
	}
	return b.Draft(nil, must[policy.Restrictions](w.t)(rule.ParseRestrictions(rule.RestrictionsFile, []byte(change.Replace(restrictionsText(dept))), vocabulary)))
}

// rejudged is what a draft makes of every decision on the ledger, in order: a gap, or the
// codes then and now.
func (w *world) rejudged(d *Draft) (list []string) {
	w.t.Helper()
	say := func(codes []exchange.Code) string {
		if len(codes) == 0 {
			return "allowed"
		}
		return strings.ToLower(strings.ReplaceAll(strings.Trim(fmt.Sprint(codes), "[]"), "XQ-DENY-", ""))
	}
	w.delivered()
	for index := range d.past.Ledger.Size() {
		r := must[Reevaluation](w.t)(d.Reevaluate(index))
		switch {
		case r.Decisions == 0:
			continue
		case r.Gap == local.GapCounted:
			list = append(list, fmt.Sprint(r.Decisions, " ", r.Gap))
		case r.Gap != "":
			list = append(list, string(r.Gap))
		case r.Flips():
			list = append(list, say(r.Was)+" -> "+say(r.Now))
		default:
			list = append(list, say(r.Was))
		}
	}
	return list
}

func (w *world) wantRejudged(d *Draft, want ...string) {
	w.t.Helper()
	if d := cmp.Diff(want, w.rejudged(d)); d != "" {
		w.t.Errorf("past decisions (-want +got):\n%s", d)
	}
}

// noSpouse is the usual rule without the name of the spouse.
var noSpouse = []string{"spouse_name: value, ", "", "{spouse_name: value}", "{registered_on: value}"}

func (w *world) publishRule(replace ...string) {
	w.t.Helper()
	text := strings.NewReplacer(replace...).Replace(ruleText)
	w.publish(holder, w.bundle(w.t, holder, w.factRef(ledger.FactRules, string(holder)).Version, "marriage.yaml", text))
}

// TestRejudge: decisions under two versions of the rules, with a consent that was used up
// and one that was withdrawn since, come out again as they were, and otherwise exactly
// where the draft says so.
func TestRejudge(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		once, id := w.consent(1), w.consent(5)
		ask := func(key string, q exchange.Question) { must[exchange.Answer](t)(w.askWith(key, q)) }
		ask("allowed", question(once))
		ask("used up", question(once))
		w.publishRule(noSpouse...)
		ask("no field", question(id))
		less := question(id)
		less.Views = less.Views[:1]
		ask("less", less)
		less.Subject = stranger()
		ask("another", less)
		w.withdrawBy(asker, id)
		ask("withdrawn", question(id))

		w.wantRejudged(w.draft(holder), "allowed", "exhausted", "field -> allowed", "allowed", "auth-scope", "field withdrawn")
		w.wantRejudged(w.draft(holder, noSpouse...), "allowed -> field", "exhausted", "field", "allowed", "auth-scope", "field withdrawn")
		// The requester's own people are held to its restrictions, by its own copy.
		w.wantRejudged(w.draft(asker), "allowed", "exhausted", "field", "allowed", "auth-scope", "field withdrawn")
		w.wantRejudged(w.draft(asker, "roles: [case_handler]}]", "roles: [case_handler], never: [spouse_name]}]"),
			"allowed -> requester", "exhausted", "field", "allowed", "auth-scope", "field withdrawn")
		// One that begins next year counts as begun; one that has ended permits nothing.
		w.wantRejudged(w.draft(holder, "from: 2025-08-01", "from: 2027-01-01"), "allowed", "exhausted", "field -> allowed", "allowed", "auth-scope", "field withdrawn")
		w.wantRejudged(w.draft(holder, "to: 2036-01-01", "to: 2026-11-03"), "allowed -> rule-expired", "exhausted", "field", "allowed -> rule-expired", "auth-scope", "field withdrawn")
	})
}

// TestNotRejudged: a decision whose facts are not to be had, or are not those of then, is
// called so and never passed off as unchanged.
func TestNotRejudged(t *testing.T) {
	t.Parallel()
	c := newCast(t)
	bodies := func(w *world) []map[string][]byte {
		return []map[string][]byte{w.sites[holder].store.rows[store.KindBody], w.sites[asker].store.rows[store.KindBody]}
	}
	for want, do := range map[local.Gap]func(w *world, key string){
		local.GapErased: func(w *world, key string) { w.erase(holder, ledger.ID([]byte(key)[:16])) },
		local.GapAbsent: func(w *world, key string) {
			for _, rows := range bodies(w) {
				delete(rows, key)
			}
		},
		local.GapAltered: func(w *world, key string) {
			for _, rows := range bodies(w) {
				rows[key][len(rows[key])/2] ^= 1
			}
		},
	} {
		t.Run(string(want), func(t *testing.T) {
			t.Parallel()
			c.play(t, func(t *testing.T, w *world) {
				entry := entryOf(t, must[exchange.Answer](t)(w.askWith("k", question(w.consent(5)))))
				drafts := []*Draft{w.draft(holder), w.draft(asker)}
				for _, d := range drafts {
					w.wantRejudged(d, "allowed")
				}
				do(w, string(local.BodyKey(holder, entry)))
				for _, d := range drafts {
					w.wantRejudged(d, string(want))
				}
			})
		})
	}
	t.Run("a decision that the rules do not give", func(t *testing.T) {
		t.Parallel()
		c.play(t, func(t *testing.T, w *world) {
			w.ask = func(ctx context.Context, _, _ exchange.Dept, msg []byte) ([]byte, error) {
				return lie{}.answer(ctx, w, msg)
			}
			q := question(w.consent(5))
			q.Views = []exchange.View{value("registered_on")}
			must[exchange.Answer](t)(w.askWith("k", q))
			w.wantRejudged(w.draft(asker), "facts")
		})
	})
	t.Run("an item that is offered no more", func(t *testing.T) {
		t.Parallel()
		c.play(t, func(t *testing.T, w *world) {
			must[exchange.Answer](t)(w.askWith("k", question(w.consent(5))))
			draft := w.draft(holder)
			w.publish(holder, ledger.FactChange{Type: ledger.FactCatalogue, Key: ledger.CatalogueKey(holder, 0), Action: ledger.Withdraw})
			w.wantRejudged(draft, "allowed")
		})
	})
	t.Run("another's detail", func(t *testing.T) {
		t.Parallel()
		c.play(t, func(t *testing.T, w *world) {
			id := w.consent(5)
			one := entryOf(t, must[exchange.Answer](t)(w.askWith("one", question(id))))
			two := entryOf(t, must[exchange.Answer](t)(w.askWith("two", question(id))))
			rows := w.sites[holder].store.rows[store.KindBody]
			rows[string(local.BodyKey(holder, one))] = bytes.Clone(rows[string(local.BodyKey(holder, two))])
			w.wantRejudged(w.draft(holder), "altered", "allowed")

			// One that was sealed for the entry, by whoever has the public keys.
			b, body := w.sites[holder].broker, ledger.Body{Item: marriage, Request: []byte("?")}
			raw := must[[]byte](t)(func() ([]byte, error) { raw, _, err := body.Encode(w.engine); return raw, err }())
			rows[string(local.BodyKey(holder, one))] = must[[]byte](t)(b.member.SealBody(asker, w.members[asker].enc, "", one, raw))
			w.wantRejudged(w.draft(holder), "altered", "allowed")
		})
	})
	t.Run("no rule was asked", func(t *testing.T) {
		t.Parallel()
		c.play(t, func(t *testing.T, w *world) {
			s := w.sites[holder]
			s.source.fail = &exchange.Error{Kind: exchange.Integrity}
			must[exchange.Answer](t)(w.askWith("k", question(w.consent(5))))
			_, _ = w.flood(asker, "noise", fair.DenialShare+6, gm.Digest{})
			w.later()
			w.ok(s.broker.summarise(t.Context()))
			want := slices.Repeat([]string{"unread"}, fair.DenialShare+1)
			want[0], want[fair.DenialShare] = "withheld", "7 counted"
			w.wantRejudged(w.draft(holder), want...)
		})
	})
}
