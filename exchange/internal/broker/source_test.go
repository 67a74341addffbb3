package broker

import (
	"context"
	"crypto/rand"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/ledger/verify"
	"xinqiao/policy"
)

// A fault in the data is a recorded denial that uses up no read, and its evidence verifies.
func TestDataFaultsAreRecorded(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		id := w.consent(1)
		for _, why := range []exchange.Reason{
			{Code: exchange.DenyQuarantined}, {Code: exchange.DenyIncomplete},
			{Code: exchange.DenyBadValue, Detail: "marital_status"},
		} {
			w.sites[holder].source.fail = &exchange.Error{Kind: exchange.Integrity, Code: why.Code,
				Reasons: []exchange.Reason{why}}
			got := must[exchange.Answer](t)(w.askWith(rand.Text(), question(id)))
			if got.Outcome != exchange.Refused || len(got.Reasons) != 1 || got.Reasons[0] != why {
				t.Errorf("got %v %v, want %v", got.Outcome, got.Reasons, why)
			}
		}
		w.sites[holder].source.fail = nil
		w.wantCodes(codesIn(must[exchange.Answer](t)(w.askWith("fixed", question(id))).Reasons))
		w.wantJudged(verify.GapWithheld, verify.GapWithheld, verify.GapWithheld, "")
	})
}

func TestComparisonsIgnoreSpelling(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		w.publishRule("batch: 1", "probes: 3")
		id := w.consent(5)
		ask := func(name, spouse string, want ...exchange.Code) exchange.Answer {
			t.Helper()
			q := question(id)
			q.SubjectName, q.Expect = name, map[exchange.Field]string{"spouse_name": spouse}
			q.Views = []exchange.View{{Field: "spouse_name", Mode: exchange.Compare}}
			got := must[exchange.Answer](t)(w.askWith(rand.Text(), q))
			w.wantCodes(codesIn(got.Reasons), want...)
			return got
		}
		if got := ask("当事人　乙", "配偶 甲"); len(got.Fields) != 1 || !got.Fields[0].Holds {
			t.Errorf("got %+v", got.Fields)
		}
		ask("当事人\ue863", "配偶 甲", exchange.DenyIncomparable)
		ask("", "配偶\ue863", exchange.DenyIncomparable)
		ask("", "配偶\ue864", exchange.DenyIncomparable) // the name has used a quota of its own
		ask("", "配偶\ue865", exchange.DenyProbes)       // each of the three values was a guess
		if n := w.reads(id); n != 1 {
			t.Errorf("%d reads were used up", n)
		}
	})
}

// exported dates the data of a source.
type exported struct {
	Source
	at time.Time
}

func (e exported) FetchDated(
	ctx context.Context, p policy.Permit, s exchange.Subject,
) (material.Material, time.Time, error) {
	m, err := e.Fetch(ctx, p, s)
	return m, e.at, err
}

func TestResponseHasTheTimeOfItsData(t *testing.T) {
	t.Parallel()
	newCast(t).play(t, func(t *testing.T, w *world) {
		id, at, b := w.consent(5), w.now().Add(-72*time.Hour), w.sites[holder].broker
		b.cfg.Source = exported{b.cfg.Source, at}
		got := must[exchange.Answer](t)(w.askWith(rand.Text(), question(id)))
		if got.Outcome != exchange.Allowed || !got.AsOf.Equal(at) {
			t.Errorf("%v as of %v", got.Outcome, got.AsOf)
		}
	})
}
