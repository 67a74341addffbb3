package node_test

import (
	"maps"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/oversight/adminlog"
	"xinqiao/exchange/internal/oversight/review"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/testkit/wait"
)

func (w casework) awaitOutcome(dept exchange.Dept, access uint64, want review.Outcome) {
	w.t.Helper()
	wait.Until(w.t, "the outcome at "+string(dept), func() bool {
		got, err := node.ReviewCases(w.Nodes[dept]).Outcomes(access)
		return err == nil && got[access] == want
	})
}

// notifiesHolder checks that the holder learns the decisions, and takes them only from the entry's requester.
func (w casework) notifiesHolder(misused, justified uint64) {
	notice := canon.MustMarshal(map[int]any{1: strings.Repeat("a", 32), 2: []uint64{justified},
		3: []map[int]any{{1: exchange.StepConfirmed, 3: 1, 5: exchange.VerdictMisuse}}})
	w.check(node.ReviewCases(w.Nodes[demodata.Minzheng]).Receive(w.t.Context(), demodata.Renshe, notice))
	w.check(node.ReviewCases(w.Nodes[demodata.Gongan]).Receive(w.t.Context(), demodata.Zhujian, notice))
	w.awaitOutcome(demodata.Minzheng, misused, review.Outcome{Verdict: exchange.VerdictMisuse, Suspended: true})
	w.awaitOutcome(demodata.Minzheng, justified, review.Outcome{Verdict: exchange.VerdictJustified})
	w.awaitOutcome(demodata.Gongan, justified, review.Outcome{})
}

// keepsEveryVerdict sends the holder further notices under the ID of a review that has found misuse.
func (w casework) keepsEveryVerdict(id string, access uint64) {
	holder := node.ReviewCases(w.Nodes[demodata.Minzheng])
	cfg, _ := node.ReviewConfigs(w.Nodes[demodata.Zhujian])
	statement := review.NewStatement(cfg.Member, signing.KindVerdict, signing.Field{Name: "review", Value: id},
		signing.Field{Name: "verdict", Value: string(exchange.VerdictJustified)})
	statement.Split = signing.NewSplit(map[exchange.Dept][]uint64{demodata.Minzheng: {access}, demodata.Gongan: {1}})
	send := func(verdict exchange.Verdict, at int, signers ...string) error {
		notice := map[int]any{1: id, 2: []uint64{access},
			3: []map[int]any{{1: exchange.StepConfirmed, 3: at, 5: verdict}}}
		var signed []*signing.Signed
		for _, signer := range signers {
			signed = append(signed, new(w.signStatement(signer, statement)))
			_, notice[4] = signing.Prove(gm.Emmansun(), demodata.Minzheng, signed...)
		}
		return holder.Receive(w.t.Context(), demodata.Zhujian, canon.MustMarshal(notice))
	}
	for name, err := range map[string]error{
		"one signature":    send(exchange.VerdictJustified, 1, "audit"),
		"one person twice": send(exchange.VerdictJustified, 1, "audit", "audit"),
		"another verdict":  send(exchange.VerdictFalseAlarm, 1, "audit", "owner"),
	} {
		if !exchange.Is(err, exchange.Forged) {
			w.t.Errorf("%s: %v", name, err)
		}
	}
	w.check(send(exchange.VerdictJustified, 1, "audit", "authority")) // no administrator of the requester
	w.check(send(exchange.VerdictJustified, 2, "owner", "audit"))     // an owner cannot propose
	w.check(send(exchange.VerdictJustified, 3, "audit", "owner"))
	w.check(send(exchange.VerdictJustified, 4, "audit", "owner")) // a replay
	for at := range 34 {
		w.check(send(exchange.VerdictFalseAlarm, at))
	}
	w.check(send(exchange.VerdictMisuse, 5))
	w.check(send(exchange.VerdictMisuse, 5))
	w.check(send(exchange.VerdictJustified, 5))

	decisions, err := holder.Decisions(review.Scope{Entries: []uint64{access}})
	w.check(err)
	counts := map[review.Outcome]int{}
	for _, d := range decisions {
		counts[d.Outcome]++
	}
	want := map[review.Outcome]int{{Verdict: exchange.VerdictMisuse}: 1, {Suspended: true}: 1,
		{Verdict: exchange.VerdictJustified}: 1, {UnverifiedVerdict: exchange.VerdictJustified}: 3,
		{UnverifiedVerdict: exchange.VerdictFalseAlarm}: 32, {UnverifiedVerdict: exchange.VerdictMisuse}: 1}
	if !maps.Equal(counts, want) {
		w.t.Errorf("the holder has %+v, want %+v", counts, want)
	}
	w.awaitOutcome(demodata.Minzheng, access,
		review.Outcome{Verdict: exchange.VerdictMisuse, Suspended: true, UnverifiedVerdict: exchange.VerdictMisuse})
}

// reviewsTwoOperators suspends one operator of a review, which must not show on the other's entry.
func (w casework) reviewsTwoOperators(handlers uint64) {
	q := question(demo.Wife(), "ZJ-R5", "")
	q.Operator = reviewer
	other := w.ask(w.t, demodata.Zhujian, q).Receipt.Index
	wait.For(w.t, "the requester has the detail", func() error {
		_, err := w.cases().OpenEntry(w.t.Context(), officer("audit"), other)
		return err
	})
	for _, o := range []exchange.Operator{handler, reviewer} {
		_, err := w.cases().OpenEntries(w.t.Context(), review.Officer{ID: string(o), Role: exchange.AuditAdmin},
			[]uint64{other, handlers})
		w.refused(string(o), err, review.ErrOwnAct)
	}
	_, err := w.cases().OpenEntries(w.t.Context(), officer("audit"), make([]uint64, review.MaxEntries+1))
	w.refused("too many entries", err, review.ErrTooManyRows)
	id, err := w.cases().OpenEntries(w.t.Context(), officer("audit"), []uint64{other, 0, handlers})
	w.check(err)
	w.take("security", review.Act{Case: id, Action: exchange.StepSuspended, Operator: reviewer, Text: "违规"})
	for _, dept := range []exchange.Dept{demodata.Zhujian, demodata.Minzheng} {
		w.awaitOutcome(dept, other, review.Outcome{Suspended: true})
		w.awaitOutcome(dept, handlers, review.Outcome{Verdict: exchange.VerdictJustified})
	}
}

// runsCommands returns a check that the commands are on record.
func (w casework) runsCommands() (check func()) {
	ctx, socket := soon(w.t), w.Admin(w.t, demodata.Zhujian)
	_, err := admin.ReloadSystems().Call(ctx, socket, admin.None{})
	w.check(err)
	_, err = admin.ListSystems().Call(ctx, socket, admin.None{})
	w.check(err)
	site := w.Site(demodata.Zhujian)
	_, _ = site.Suspend(ctx, w.HTTP, exchange.OwnerAdmin, admin.Suspension{Operators: []exchange.Operator{"op-none"}})
	_, _ = node.LogIn(ctx, w.HTTP, site.URL, w.keys["authority"]) // both fail, as their events must say
	return func() {
		events, _, err := node.AdminLog(w.Nodes[demodata.Zhujian]).Search(adminlog.Event{}, time.Time{}, time.Time{},
			exchange.Page{Limit: 3})
		var got []string
		for _, e := range events {
			got = append(got, strings.TrimSpace(e.Action+" "+e.Outcome+" "+e.Target))
		}
		want := []string{"POST /login refused", "/suspensions failed op-none", "/systems/reload succeeded"}
		if !slices.Equal(got, want) || events[1].Who != "owner" {
			w.t.Errorf("got %+v, %v; want %q", events, err, want)
		}
	}
}
