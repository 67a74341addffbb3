package node_test

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/query"
	"xinqiao/exchange/internal/scenario/e2etest"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/matches"
	"xinqiao/exchange/rejudge"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
	"xinqiao/policy"
	"xinqiao/policy/misuse"
)

func (m *matching) all(t *testing.T) {
	m.share(t)
	if !t.Run("the result has who is found or unsure", m.result) {
		return
	}
	t.Run("everybody on the roll is listed, found and flagged", m.visible)
	t.Run("an outsider re-evaluates both decisions", func(t *testing.T) {
		m.wantRejudged(t, m.first.Admission.Index, m.first.Result.Index)
	})
	t.Run("ordinary requests confirm the hits", m.confirmed)
	t.Run("slips are refused before anything is sent", m.slips)
	t.Run("rules bound a match", m.bounded)
	t.Run("the holder does not rely on the requester's node", m.dishonest)
	t.Run("a withdrawal stops each step", m.withdrawn)
	t.Run("a recall shows on the match", m.recalled)
	e2etest.Run(t, "a restore keeps lists, counts and cancellations", m.restored)
	t.Run("disposal and erasure delete the hits", m.deleted)
	t.Run("erasing the admission erases the result", m.admissionErased)
}

// The first roll has the pensioners 0 to 9, of whom 2 has another name, then a damaged one and three irregular lines.
func (m *matching) result(t *testing.T) {
	check(t, node.Detector(m.Nodes[demodata.Minzheng]).Watch(t.Context(), "security", pensioner(1).ID, "证人"))
	roll := strings.Replace(rollOf(0, 10), pensionerName(2), "=另一人", 1) +
		pensioner(damagedPensioner).ID + ",某人\n" + pensioner(0).ID + "," + pensionerName(0) + "\n" +
		"9.80001E+17,舍入\n" + pensioner(10).ID + ",\n合计,120\n"
	m.first = m.run(t, m.prepare(t, deathsMatch, roll), matches.Done)
	counts := matches.Counts{Found: 4, Unsure: 2, Absent: 5, AsOf: m.first.Counts.AsOf}
	bad := []matches.BadLine{{Line: 14, Cause: matches.RoundedID}, {Line: 15, Cause: matches.NoName}}
	if *m.first.Counts != counts || m.first.Repeats != 1 || !slices.Equal(m.first.BadLines, bad) {
		t.Errorf("got %+v with %+v", m.first, m.first.Counts)
	}
	if w := m.first.Warnings; m.first.NotChecked != 2 || len(w) != 1 || w[0].Key.Error() != w[0].Message {
		t.Errorf("%d people are not checked, with the warnings %v", m.first.NotChecked, w)
	}
	found := func(n int) []string { return []string{pensioner(n).ID, pensionerName(n), "found", fmt.Sprint(n + 2)} }
	want := [][]string{found(0), {pensioner(2).ID, "=另一人", "unsure", "4"}, found(4), found(6), found(8),
		{pensioner(damagedPensioner).ID, "某人", "unsure", "12"}}
	if hits := m.report(t, m.first.ID, matches.Hits); !slices.EqualFunc(hits, want, slices.Equal) {
		t.Errorf("got the hits %q, want %q", hits, want)
	}
	if lines := m.report(t, m.first.ID, matches.NotSent); len(lines) != 2 || lines[1][0] != "15" {
		t.Errorf("got the bad lines %q", lines)
	}
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian} {
		if rolls, _ := m.chunks(t, dept); rolls != 0 {
			t.Errorf("%s still has the roll", dept)
		}
	}
	if accesses := (&network{m.Cluster}).accesses(t, demodata.Minzheng, "ZJ-MATCH"); len(accesses) != 2 {
		t.Errorf("got %d accesses, want 2", len(accesses))
	}
}

func (m *matching) visible(t *testing.T) {
	m.wantListed(t, 0, m.first.Admission, m.first.Result)
	m.wantListed(t, 1, m.first.Admission)
	m.wantListed(t, 10) // on record, but not sent
	n := &network{m.Cluster}
	n.awaitRule(t, demodata.Minzheng, misuse.WatchListed, m.first.Admission.Index)
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian} {
		var disclosure bytes.Buffer
		got(m.Nodes[dept].Components().Query.Disclose(soon(t), admin.Principal{}, nodetest.Now().Add(-time.Hour),
			&disclosure))(t)
		audit := query.NewAudit(n.trusts(t), gm.Emmansun(), n.opener(t))
		check(t, audit.Add(&disclosure))
		for who, want := range map[int]int{2: 2, 3: 1, 10: 0} {
			q := exchange.LedgerQuery{Subject: pensioner(who).ID}
			rows, _, err := m.Clients[dept].Search(t.Context(), q)
			if audited := got(audit.Search(q))(t); err != nil || len(rows) != want || len(audited) != want {
				t.Errorf("%s, pensioner %d: got %d and %d rows, want %d: %v", dept, who, len(rows),
					len(audited), want, err)
			}
		}
	}
}

func (m *matching) wantRejudged(t *testing.T, entries ...uint64) {
	t.Helper()
	trust := filepath.Join(m.Dir, "trust.json")
	for _, index := range entries {
		var file []byte
		wait.For(t, "the entry is cosigned", func() (err error) {
			file, err = m.api().Evidence(t.Context(), index)
			return err
		})
		judged := 0
		got(verify.Run(file, got(verify.ParseTrust(mustRead(t, trust)))(t), func(p verify.Past) (verify.Gap, error) {
			gap, err := rejudge.New()(p)
			if gap == "" || gap == verify.GapWithheld {
				judged++
			}
			return gap, err
		}))(t)
		if judged != 1 {
			t.Errorf("entry %d was not re-evaluated", index)
		}
		if index == m.first.Result.Index {
			e2etest.VerifyInPython(t, file, trust)
		}
	}
}

func (m *matching) confirmed(t *testing.T) {
	confirm := func(f matches.ConfirmForm) matches.Confirmation {
		got(m.api().ConfirmMatch(soon(t), m.first.ID, f))(t)
		return *got(m.api().WaitMatch(soon(t), m.first.ID, nil))(t).Confirmation
	}
	form := matches.ConfirmForm{Item: deathRecord, Fields: []exchange.View{value("name")}, Supervisor: "op-0417"}
	if c := confirm(form); c.Answered() != 0 || c.Problem == nil || c.Problem.Code != exchange.DenySupervisor {
		t.Errorf("a denial that concerns everybody did not stop it: %+v", c)
	}
	form.Supervisor = ""
	m.confirmedAroundLoss(t, form)
	for range 2 {
		if c := confirm(form); c.Allowed != 4 || c.Denied != 2 || c.Problem != nil {
			t.Errorf("got %+v with %+v", c, c.Problem)
		}
	}
	var outcomes []string
	for _, row := range m.report(t, m.first.ID, matches.Confirmed) {
		outcomes = append(outcomes, row[4]+" "+row[5]+row[8])
	}
	want := []string{"allowed 比对样例0", "denied XQ-DENY-IDENTITY", "allowed 比对样例4", "allowed 比对样例6",
		"allowed 比对样例8", "denied XQ-DENY-DATA-QUARANTINED"}
	if !slices.Equal(outcomes, want) {
		t.Errorf("got %q, want %q", outcomes, want)
	}
	if accesses := (&network{m.Cluster}).accesses(t, demodata.Minzheng, "ZJ-MATCH"); len(accesses) != 2+1+6 {
		t.Errorf("got %d accesses", len(accesses))
	}
}

// confirmedAroundLoss starts a confirmation while the register lacks a run of rows, and then repairs the register.
func (m *matching) confirmedAroundLoss(t *testing.T, form matches.ConfirmForm) {
	defer m.writeRegister(t)
	whole := string(mustRead(t, filepath.Join(m.exports, "deaths.csv")))
	m.deliverRegister(t, whole[:strings.Index(whole, pensioner(2).ID)]+whole[strings.Index(whole, pensioner(24).ID):])
	got(m.api().ConfirmMatch(soon(t), m.first.ID, form))(t)
	wait.Until(t, "only the hits in the lost run wait", func() bool {
		c := got(m.api().Match(soon(t), m.first.ID))(t).Confirmation
		return c.Answered() == 2 && c.Running && c.Problem != nil && c.Problem.Code == exchange.CodeSource
	})
	var outcomes []string
	for _, row := range m.report(t, m.first.ID, matches.Confirmed) {
		outcomes = append(outcomes, row[4])
	}
	if want := "allowed pending pending pending pending denied"; strings.Join(outcomes, " ") != want {
		t.Errorf("got %q, want %q", outcomes, want)
	}
}

func (m *matching) slips(t *testing.T) {
	prepare := func(key string, f matches.Form, roll string) (matches.Match, error) {
		return m.api().PrepareMatch(soon(t), key, f, strings.NewReader(roll))
	}
	for cause, change := range map[string]func(*matches.Form){
		"not an item for matches": func(f *matches.Form) { f.Item = deathRecord },
		"needs a supervisor":      func(f *matches.Form) { f.Supervisor = "" },
		"their own access":        func(f *matches.Form) { f.Supervisor = f.Operator },
		"is not a supervisor":     func(f *matches.Form) { f.Supervisor = "op-0502" },
		"no key for op-0502":      func(f *matches.Form) { f.Operator = "op-0502" },
		"end in the future":       func(f *matches.Form) { f.NotAfter = m.Now().Add(-time.Hour) },
	} {
		f := m.form(deathsMatch)
		change(&f)
		if _, err := prepare(client.NewKey(), f, rollOf(20, 2)); !strings.Contains(fmt.Sprint(err), cause) {
			t.Errorf("want %q, got %v", cause, err)
		}
	}
	key := client.NewKey()
	f := m.form(deathsMatch)
	match := got(prepare(key, f, rollOf(20, 2)))(t)
	if again := got(prepare(key, f, rollOf(20, 2)))(t); again.ID != match.ID || again.Roll != match.Roll {
		t.Errorf("a double submission made %+v", again)
	}
	if _, err := prepare(key, f, rollOf(20, 3)); !exchange.Is(err, exchange.Conflict) {
		t.Errorf("another roll under the same key: %v", err)
	}
	own := m.signatures(t, match)[0]
	for what, s := range map[string]exchange.Signature{
		"of another match": m.signatures(t, m.first)[1],
		"with the operator's key": got(client.MatchSignature(match, matchSupervisor,
			m.keys[matchOperator], m.Now()))(t),
		"two hours old": got(client.MatchSignature(match, matchSupervisor, m.keys[matchSupervisor],
			m.Now().Add(-2*time.Hour)))(t),
	} {
		if _, err := m.api().SignMatch(soon(t), match.ID, own, s); !exchange.Is(err, exchange.Invalid) {
			t.Errorf("a signature %s: %v", what, err)
		}
	}
	if twice := got(m.api().SignMatch(soon(t), match.ID, own, own))(t); twice.State != matches.Prepared {
		t.Errorf("one officer has started it: %+v", twice)
	}
	got(m.api().CancelMatch(soon(t), match.ID))(t)
	m.run(t, match, matches.Cancelled)
	if rolls, _ := m.chunks(t, demodata.Zhujian); rolls != 0 {
		t.Error("the cancelled roll is still there")
	}
}

func (m *matching) wantDenied(t *testing.T, item exchange.Item, roll string, want exchange.Code) matches.Match {
	t.Helper()
	match := m.run(t, m.prepare(t, item, roll), matches.Denied)
	if codes := policy.Codes(match.Problem.Reasons); !slices.Equal(codes, []exchange.Code{want}) {
		t.Errorf("got %v, want %s", codes, want)
	}
	return match
}

func (m *matching) bounded(t *testing.T) {
	unlisted := m.wantDenied(t, unlistedMatch, rollOf(30, 2), exchange.DenyRollUnlisted)
	large := m.wantDenied(t, smallMatch, rollOf(30, 31), exchange.DenyRollSize)
	invented := m.wantDenied(t, smallMatch, strings.ReplaceAll(rollOf(30, 30), "样例", "杜撰"), exchange.DenyRollNames)
	m.wantListed(t, 30, invented.Admission)
	m.cancelled = m.prepare(t, deathsMatch, rollOf(20, 2))
	m.restoreHolder = m.backUp(t, demodata.Minzheng)
	m.restoreRequester = m.backUp(t, demodata.Zhujian)
	got(m.api().CancelMatch(soon(t), m.cancelled.ID))(t)
	m.second = m.run(t, m.prepare(t, smallMatch, rollOf(70, 30)), matches.Done)
	third := m.wantDenied(t, smallMatch, rollOf(30, 1), exchange.DenyMatches)
	m.wantRejudged(t, unlisted.Admission.Index, large.Admission.Index, invented.Result.Index, third.Admission.Index)
}

func (m *matching) dishonest(t *testing.T) {
	requester := m.Nodes[demodata.Zhujian]
	ask := func(q exchange.Question, want ...exchange.Code) exchange.Answer {
		t.Helper()
		a := got(node.AskAsNode(soon(t), requester, client.NewKey(), q))(t)
		missing := func(code exchange.Code) bool { return !has(a.Reasons, code) }
		if slices.ContainsFunc(want, missing) || (want == nil) != (a.Outcome == exchange.Allowed) {
			t.Fatalf("got %s for %v, want %v", a.Outcome, a.Reasons, want)
		}
		return a
	}
	match := m.prepare(t, deathsMatch, rollOf(110, 1))
	q := match.Question()
	both := m.signatures(t, match)
	q.Signatures = both[:1]
	denied := ask(q, exchange.DenyUnsigned)
	lookup := match.Question()
	lookup.Item = deathRecord
	ask(lookup, exchange.DenyUnknownItem, exchange.DenyMatches)
	consent := form(q.Subject, q.Case, 1)
	consent.Covered = dutyFor(q).Covered
	if _, err := m.api().Register(t.Context(), client.NewKey(), consent); !exchange.Is(err, exchange.Invalid) {
		t.Errorf("a consent for a roll: %v", err)
	}
	q.Signatures = both
	admitted := ask(q).Receipt.Entry
	ask(q, exchange.DenyUnsigned)

	result := match.Question()
	result.Admission = admitted
	ask(result, exchange.DenyRollUnknown) // before the roll
	result.Admission = m.first.Admission.Entry
	ask(result, exchange.DenyUnsigned)
	other := []byte(strings.Repeat("s", 32) + pensioner(112).ID + pensionerName(112) + "\n")
	for _, c := range []struct {
		from             exchange.Dept
		admission, cause string
	}{
		{demodata.Zhujian, denied.Receipt.Entry, "no such admission"},
		{demodata.Gongan, admitted, "no such admission"},
		{demodata.Zhujian, admitted, "not the one that the officers have signed"},
		{demodata.Zhujian, admitted, "no such admission"},
	} {
		err := node.SendChunk(soon(t), m.Nodes[c.from], demodata.Minzheng, c.admission, other)
		if !strings.Contains(fmt.Sprint(err), c.cause) {
			t.Errorf("%+v: %v", c, err)
		}
	}

	// Its signatures are used up, as if the admission's reply had been lost.
	got(m.api().SignMatch(soon(t), match.ID, both...))(t)
	again := got(m.api().WaitMatch(soon(t), match.ID, nil))(t)
	if again.State != matches.Prepared || len(again.Signed) > 0 {
		t.Errorf("it does not ask for new signatures: %+v", again)
	}
	got(m.api().CancelMatch(soon(t), match.ID))(t)

	// Asking for a result again is no new match.
	m.writeRegister(t, 3)
	got(admin.ReloadSources().Call(t.Context(), m.Admin(t, demodata.Minzheng), admin.None{}))(t)
	result = m.first.Question()
	result.Admission = m.first.Admission.Entry
	if again := ask(result); again.Manifest.Rows != 6 || !again.AsOf.Equal(m.first.Counts.AsOf) {
		t.Errorf("got %+v", again.Manifest)
	}
}

func (m *matching) withdrawn(t *testing.T) {
	defer m.OnCrashPoint.Store(nil)
	// Long names make a roll of two chunks from few people.
	filler := strings.ReplaceAll(strings.SplitN(rollOf(2000, 5300), "\n", 2)[1], "样例", strings.Repeat("长", 60))
	for i, c := range []struct {
		point                 string
		pass, chunks, entries int32
	}{
		{"requester-before-send", 1, 0, 0},
		{"match-before-chunk", 1, 0, 1},
		{"match-before-chunk", 2, 1, 1},
		{"requester-before-send", 2, 2, 1},
		{"holder-after-outbox", 2, 2, 1},
		{"match-before-download", 1, 2, 2},
	} {
		found := 120 + 2*i
		match := m.prepare(t, deathsMatch, rollOf(found, 1)+filler)
		var passed, sent atomic.Int32
		m.OnCrashPoint.Store(new(func(_ exchange.Dept, point string) {
			if point == "match-after-chunk" {
				sent.Add(1)
			}
			if point == c.point && passed.Add(1) == c.pass {
				m.withdraw(t, match.Authority)
			}
		}))
		match = m.run(t, match, matches.Denied)
		if sent.Load() != c.chunks || match.Problem.Code != exchange.DenyWithdrawn || match.Counts != nil {
			t.Errorf("%+v: %d chunks were sent: %+v", c, sent.Load(), match.Problem)
		}
		m.wantListed(t, found, []*matches.Access{match.Admission, match.Result}[:c.entries]...)
		admission := got(ledger.ParseID(match.Admission.Entry))(t)
		part := got(node.Deliveries(m.Nodes[demodata.Zhujian]).Part(demodata.Minzheng, admission, 0))(t)
		if (part != nil) != (c.chunks == 2) {
			t.Errorf("%+v: the holder can recover %d bytes of the index", c, len(part))
		}
	}
}

func (m *matching) withdraw(t *testing.T, duty string) {
	if _, err := m.api().Withdraw(soon(t), duty, matchOperator, "not-needed"); err != nil {
		t.Error(err)
	}
}

func (m *matching) recalled(t *testing.T) {
	form := exchange.RecallForm{Item: deathsMatch, From: m.first.Created.Add(-time.Minute), To: m.Now(), Reason: "导出有误"}
	signed := m.SignRecall(t, demodata.Minzheng, form, exchange.OwnerAdmin, exchange.SecurityAdmin)
	got(admin.PublishRecall().Call(t.Context(), m.Admin(t, demodata.Minzheng), signed))(t)
	for id, want := range map[string]bool{m.first.ID: true, m.second.ID: false} {
		if match := got(m.api().Match(soon(t), id))(t); match.Recalled != want {
			t.Errorf("got %+v, want recalled %t", match, want)
		}
	}
}

// restoreOldContract restores the holder with a contract that was replaced after its backup.
func (m *matching) restoreOldContract(t *testing.T) {
	old := m.tables[smallMatch]
	changed := old
	changed.Encoding = "utf-8"
	m.Stop(t, demodata.Minzheng)
	m.tables[smallMatch] = changed
	m.Start(t, demodata.Minzheng)
	m.Ready(t)
	got(admin.ProbeSources().Call(soon(t), m.Admin(t, demodata.Minzheng), admin.None{}))(t)
	m.Sync(t, m.All()...)
	m.Stop(t, demodata.Minzheng)
	m.tables[smallMatch] = old
	m.restoreHolder(t)

	socket := m.Admin(t, demodata.Minzheng)
	hold := admin.RestoreHold{Name: "contract:" + string(smallMatch), Reason: admin.HoldContract}
	holds := got(admin.ListRestoreHolds().Call(soon(t), socket, admin.None{}))(t)
	holds = slices.DeleteFunc(holds, func(h admin.RestoreHold) bool { return h.Reason != admin.HoldContract })
	if !slices.Equal(holds, []admin.RestoreHold{hold}) {
		t.Fatalf("holds: %v", holds)
	}
	for _, r := range got(admin.ProbeSources().Call(soon(t), socket, admin.None{}))(t) {
		if strings.Contains(r.Error, "hold confirm") != (r.Item == smallMatch) {
			t.Errorf("%s: %q", r.Item, r.Error)
		}
	}
	if holds := got(admin.ConfirmRestoreHold().Call(soon(t), socket, hold.Name))(t); slices.Contains(holds, hold) {
		t.Errorf("after the confirmation: %v", holds)
	}
}

func (m *matching) restored(t *testing.T) {
	for _, restore := range []func(*testing.T){m.restoreOldContract, m.restoreRequester} {
		restore(t)
		for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian} {
			wait.Until(t, "the indexes are recovered", func() bool {
				rows, _, _ := m.Clients[dept].Search(t.Context(), exchange.LedgerQuery{Subject: pensioner(70).ID})
				return len(rows) == 2 && rows[0].Open && rows[1].Open
			})
		}
		m.wantListed(t, 70, m.second.Admission, m.second.Result)
		m.wantListed(t, 71, m.second.Admission)
		m.wantListed(t, 100)
	}
	m.wantDenied(t, smallMatch, rollOf(30, 1), exchange.DenyMatches)
	m.run(t, m.cancelled, matches.Denied)
}

func (m *matching) deleted(t *testing.T) {
	erase := func(a *matches.Access, why ledger.EraseReason) error {
		_, err := m.Erase(t, demodata.Minzheng, a.Index, why)
		return err
	}
	err := erase(m.first.Admission, ledger.EraseRequest)
	if !strings.Contains(fmt.Sprint(err), "one person's request") {
		t.Errorf("one person erases everybody's entry: %v", err)
	}
	_, atRequester := m.chunks(t, demodata.Zhujian)
	_, atHolder := m.chunks(t, demodata.Minzheng)
	got(m.api().Dispose(soon(t), exchange.DisposalForm{Accesses: []uint64{m.first.Result.Index}, How: "destroyed"}))(t)
	if _, hits := m.chunks(t, demodata.Zhujian); hits != atRequester-1 {
		t.Errorf("the requester has %d of %d pages after the disposal", hits, atRequester)
	}
	if err := m.api().MatchReport(soon(t), m.first.ID, matches.Hits, nil); !exchange.Is(err, exchange.Expired) {
		t.Errorf("reading the hits: %v", err)
	}
	if match := got(m.api().Match(soon(t), m.first.ID))(t); match.Counts != nil || match.Confirmation != nil {
		t.Errorf("the counts outlast the hits: %+v", match)
	}
	check(t, erase(m.first.Result, ledger.EraseCourt))
	m.wantErased(t, m.first)
	if _, hits := m.chunks(t, demodata.Minzheng); hits != atHolder-1 {
		t.Errorf("the holder has %d of %d results after the erasure", hits, atHolder)
	}
}

// wantErased requires that both parties show neither access of a match.
func (m *matching) wantErased(t *testing.T, match matches.Match) {
	t.Helper()
	m.Sync(t, demodata.Minzheng, demodata.Zhujian)
	for _, dept := range []exchange.Dept{demodata.Minzheng, demodata.Zhujian} {
		for _, a := range []*matches.Access{match.Admission, match.Result} {
			wait.Until(t, fmt.Sprintf("entry %d is erased at %s", a.Index, dept), func() bool {
				row, err := m.Clients[dept].Row(soon(t), a.Index)
				return err == nil && row.Erasure != nil
			})
		}
	}
}

func (m *matching) admissionErased(t *testing.T) {
	erased := m.run(t, m.prepare(t, deathsMatch, rollOf(160, 2)), matches.Done)
	kept := m.run(t, m.prepare(t, deathsMatch, rollOf(160, 2)), matches.Done)
	done := got(m.Erase(t, demodata.Zhujian, erased.Admission.Index, ledger.EraseCourt))(t)
	if len(done) != 2 {
		t.Errorf("want two erasures, got %+v", done)
	}
	if err := m.api().MatchReport(soon(t), erased.ID, matches.Hits, nil); !exchange.Is(err, exchange.Expired) {
		t.Errorf("reading the hits: %v", err)
	}
	m.wantErased(t, erased)
	if hits := m.report(t, kept.ID, matches.Hits); len(hits) != 1 {
		t.Errorf("another match of the same people has the hits %q", hits)
	}
}

// expired moves the clock, so nothing can be recorded afterwards.
func (m *matching) expired(t *testing.T) {
	done := m.run(t, m.prepare(t, deathsMatch, rollOf(140, 2)+"9.80001E+17,舍入\n"), matches.Done)
	if got(node.MatchNameChunks(m.Nodes[demodata.Zhujian]))(t) == 0 {
		t.Error("the result has deleted the names on the bad lines")
	}
	unsigned := m.prepare(t, deathsMatch, rollOf(150, 2))
	// The rules change too, but that is not why the result ends.
	replaceInFile(t, filepath.Join(m.Config(t, demodata.Minzheng).Rules, "unlisted.yaml"), "P30D", "P20D")
	m.publish(t, demodata.Minzheng)
	suspension := admin.Suspension{Operators: []exchange.Operator{matchSupervisor}}
	got(m.Site(demodata.Zhujian).Suspend(soon(t), m.HTTP, exchange.SecurityAdmin, suspension))(t)
	now := got(m.api().Match(soon(t), done.ID))(t)
	if now.Counts != nil || now.Problem.Code != exchange.DenySupervisor {
		t.Errorf("after the supervisor's suspension: %+v, %+v", now.Counts, now.Problem)
	}
	m.Skew.Add(int64(exchange.RollLife))
	check(t, node.ExpireMatches(t.Context(), m.Nodes[demodata.Zhujian]))
	if rolls, hits := m.chunks(t, demodata.Zhujian); rolls != 0 || hits == 0 {
		t.Errorf("after a day the requester has %d chunks of rolls and %d of hits", rolls, hits)
	}
	if names := got(node.MatchNameChunks(m.Nodes[demodata.Zhujian]))(t); names != 0 {
		t.Errorf("after a day the requester has %d chunks of names on bad lines", names)
	}
	if state := got(m.api().Match(soon(t), unsigned.ID))(t).State; state != matches.Failed {
		t.Errorf("the unsigned match is %s", state)
	}
	wait.Until(t, "the holder has deleted its rolls and results", func() bool {
		rolls, hits := m.chunks(t, demodata.Minzheng)
		return rolls+hits == 0
	})
	m.Skew.Store(int64(done.Form.NotAfter.Sub(nodetest.Now())))
	check(t, node.ExpireMatches(t.Context(), m.Nodes[demodata.Zhujian]))
	if _, hits := m.chunks(t, demodata.Zhujian); hits != 0 {
		t.Errorf("%d pages of hits have outlasted their duty", hits)
	}
}
