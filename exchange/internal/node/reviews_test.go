package node_test

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/oversight/review"
	"xinqiao/exchange/internal/oversight/review/emergency"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/internal/scenario/e2etest"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
	"xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

// A casework is the housing department's officers at work.
type casework struct {
	*network
	t    *testing.T
	keys map[string]*keyring.Keyring // by administrator's ID, and "authority"
}

func (w casework) check(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func newCasework(t *testing.T) casework {
	w := casework{found(t), t, map[string]*keyring.Keyring{}}
	housing := w.NodeDir(demodata.Zhujian)
	for _, dir := range []string{"audit", "security", "owner", "../authority"} {
		passphrase, err := os.ReadFile(filepath.Join(housing, dir, "passphrase"))
		w.check(err)
		keys, err := keyring.Open(filepath.Join(housing, dir, "keys.xq"), passphrase, gm.Emmansun())
		w.check(err)
		t.Cleanup(func() { w.check(keys.Close()) })
		w.keys[filepath.Base(dir)] = keys
	}
	giveUnits(t, w.network)
	w.Start(t, w.All()...)
	w.Ready(t)
	return w
}

func (w casework) cases() *review.Cases { return node.ReviewCases(w.Nodes[demodata.Zhujian]) }

func officer(id string) review.Officer { return review.Officer{ID: id, Role: exchange.AdminRole(id)} }

// sign returns an officer's signature for an act, without taking the step.
func (w casework) sign(id string, a review.Act) signing.Signed {
	w.t.Helper()
	statement, err := w.cases().Statement(w.t.Context(), officer(id), a)
	w.check(err)
	return w.signStatement(id, statement)
}

func (w casework) signStatement(id string, statement signing.Statement) signing.Signed {
	w.t.Helper()
	payload := statement.Payload(gm.Emmansun())
	signature, err := w.keys[id].Sign(payload.Domain, payload.Body)
	w.check(err)
	return signing.Signed{Statement: statement.Encode(), Signer: id, Role: exchange.AdminRole(id),
		Key: rule.AdminKey(w.keys[id].SignPublic()), Signature: signature[:]}
}

func (w casework) take(id string, a review.Act) {
	w.t.Helper()
	w.check(w.cases().Sign(w.t.Context(), a, w.sign(id, a)))
}

func (w casework) refused(what string, got error, want review.Refusal) {
	w.t.Helper()
	if !errors.Is(got, want) {
		w.t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func (w casework) get(id string) exchange.Review {
	w.t.Helper()
	r, err := w.Clients[demodata.Zhujian].Review(soon(w.t), id)
	w.check(err)
	return r
}

// open makes an access and opens a case about it.
func (w casework) open(number exchange.Case) (id string, index uint64) {
	w.t.Helper()
	consent := w.consent(w.t, form(demo.Wife(), number, 1))
	index = w.ask(w.t, demodata.Zhujian, question(demo.Wife(), number, consent.ID)).Receipt.Index
	wait.For(w.t, "the requester has the detail", func() (err error) {
		id, err = w.cases().OpenEntry(w.t.Context(), officer("audit"), index)
		return err
	})
	return id, index
}

func TestReviewCases(t *testing.T) {
	t.Parallel()
	w := newCasework(t)
	first, access := w.open("ZJ-R1")
	second, secondAccess := w.open("ZJ-R2")
	w.refusesWrongPeople(first, access)
	w.decides(first)
	w.suspendsAndLifts(first)
	w.take("audit", review.Act{Case: second, Action: exchange.StepProposed, Seen: 1, Verdict: exchange.VerdictJustified,
		Text: "正常办件"})
	w.take("security", review.Act{Case: second, Action: exchange.StepConfirmed, Seen: 2})
	w.commitsVerdicts(first, second)
	w.provesInPython(t, w.get(first).Commitment.Entry)
	w.servesLogPlatform(first, second)
	w.notifiesHolder(access, secondAccess)
	w.keepsEveryVerdict(first, access)
	w.reviewsTwoOperators(secondAccess)
	onRecord := w.runsCommands()
	w.restoresAndErases(first, second, secondAccess)
	onRecord()
	w.awaitOutcome(demodata.Minzheng, secondAccess, review.Outcome{})
	w.detectsChangedVerdict(first)
	w.expires(first)
	w.findsEmergencyJustified()
}

func (w casework) refusesWrongPeople(id string, access uint64) {
	ctx := w.t.Context()
	if again, err := w.cases().OpenEntry(ctx, officer("audit"), access); again != id || err != nil {
		w.t.Errorf("opening again: got %q, %v; want %q", again, err, id)
	}
	_, err := w.cases().OpenEntry(ctx, officer("audit"), 0)
	w.refused("an entry without detail", err, review.ErrNoDetail)
	act := review.Act{Case: id, Action: exchange.StepJustified, Seen: 1, Text: "x"}
	for _, involved := range []exchange.Operator{handler, reviewer} { // the operator, and the second witness
		w.refused(string(involved),
			w.cases().Take(review.Officer{ID: string(involved), Role: exchange.SecurityAdmin}, act),
			review.ErrOwnAct)
	}
	if _, err := w.cases().View(ctx, officer("owner"), id); !exchange.Is(err, exchange.NotFound) {
		w.t.Errorf("an owner reads a case that does not wait for them: %v", err)
	}
}

func (w casework) decides(id string) {
	ctx := w.t.Context()
	propose := review.Act{Case: id, Action: exchange.StepProposed, Seen: 1, Verdict: exchange.VerdictMisuse, Text: "无关"}
	early := w.sign("audit", propose)

	errs := make([]error, 8)
	var racers sync.WaitGroup
	for i := range errs {
		racers.Go(func() {
			errs[i] = w.cases().Take(officer("security"),
				review.Act{Case: id, Action: exchange.StepJustified, Seen: 1, Text: fmt.Sprint("说明 ", i)})
		})
	}
	racers.Wait()
	won := slices.DeleteFunc(errs, func(err error) bool { return err == review.ErrStale })
	if len(won) != 1 || won[0] != nil {
		w.t.Errorf("concurrent steps that were not stale: %v, want one success", won)
	}
	w.refused("a signature from before the justification", w.cases().Sign(ctx, propose, early), review.ErrStale)
	propose.Seen = 2
	w.refused("a signature of another statement", w.cases().Sign(ctx, propose, early), review.ErrStale)
	w.take("audit", propose)

	confirm := review.Act{Case: id, Action: exchange.StepConfirmed, Seen: 3}
	_, err := w.cases().Statement(ctx, officer("audit"), confirm)
	w.refused("both signatures by one person", err, review.ErrSamePerson)
	signed := w.sign("owner", confirm)
	w.check(w.cases().Sign(ctx, confirm, signed))
	w.refused("a repeated signature", w.cases().Sign(ctx, confirm, signed), review.ErrNotWaiting)
}

func (w casework) suspendsAndLifts(id string) {
	outcome := func(number exchange.Case) exchange.Outcome {
		f := form(demo.Wife(), number, 1)
		f.Officers = []exchange.Operator{reviewer, "op-0601"}
		return w.ask(w.t, demodata.Zhujian, question(demo.Wife(), number, w.consent(w.t, f).ID)).Outcome
	}
	suspend := review.Act{Case: id, Action: exchange.StepSuspended, Operator: reviewer, Text: "违规"}
	_, err := w.cases().Statement(w.t.Context(), officer("security"), suspend)
	w.refused("somebody who is not under review", err, review.ErrOperator)
	suspend.Operator = handler
	signed := w.sign("security", suspend)
	w.check(w.cases().Sign(w.t.Context(), suspend, signed))
	w.refused("a repeated suspension", w.cases().Sign(w.t.Context(), suspend, signed), review.ErrNotServing)
	if got := outcome("ZJ-R3"); got != exchange.Refused {
		w.t.Errorf("a suspended operator's request is %v", got)
	}
	w.reinstate(w.t, handler)
	if got := outcome("ZJ-R4"); got != exchange.Allowed {
		w.t.Errorf("after the reinstatement, the request is %v", got)
	}
}

func (w casework) commitsVerdicts(ids ...string) {
	for _, id := range ids {
		wait.Until(w.t, "the verdict is verified", func() bool {
			return w.get(id).Commitment.State == exchange.CommitmentVerified
		})
		// An outsider repeats the check with another department's copy of the entry.
		c := w.get(id).Commitment
		w.reaches(w.t, demodata.Gongan, c.Entry)
		proof, err := w.Clients[demodata.Gongan].Proof(soon(w.t), c.Entry)
		w.check(err)
		_, entry, err := ledger.DecodeLeaf(proof.Leaf)
		w.check(err)
		digest := gm.Commit(gm.Emmansun(), "xinqiao/verdict/v1", c.Salt, c.Signed)
		if entry.Fact.Commitment != digest || hex.EncodeToString(digest[:]) != c.Digest || len(entry.Fact.Content) > 0 {
			w.t.Errorf("entry %d is %+v, want only the commitment %x", c.Entry, entry.Fact, digest)
		}
	}
	if rows := w.rows(w.t, demodata.Gongan,
		func(r exchange.LedgerRow) bool { return r.Kind == "verdict" }); len(rows) != 2 {
		w.t.Errorf("%d verdict entries, want 2", len(rows))
	}
}

func (w casework) provesInPython(t *testing.T, entry uint64) {
	_, evidence := w.Call(t, demodata.Gongan, "GET", fmt.Sprint("/api/v1/ledger/evidence?entry=", entry), "", nil)
	e2etest.VerifyInPython(t, evidence, filepath.Join(w.Dir, "trust.json"))
}

func (w casework) servesLogPlatform(older, newer string) {
	platform := w.Clients[demodata.Zhujian]
	q := exchange.ReviewQuery{State: exchange.ReviewClosed, Page: exchange.Page{Limit: 1}}
	for _, want := range []string{newer, older} {
		page, err := platform.Reviews(soon(w.t), q)
		if err != nil || len(page.Reviews) != 1 || page.Reviews[0].ID != want || (page.Next == "") != (want == older) {
			w.t.Fatalf("got %+v, %v; want a page with %s", page, err, want)
		}
		q.Page.Cursor = page.Next
	}
	changed := w.get(newer).Updated // its commitment was recorded last
	for since, want := range map[time.Time]bool{changed: true, changed.Add(time.Millisecond): false} {
		page, err := platform.Reviews(soon(w.t), exchange.ReviewQuery{Since: since})
		if err != nil || (len(page.Reviews) > 0) != want {
			w.t.Errorf("since %v: %d cases, %v", since, len(page.Reviews), err)
		}
	}
	if _, err := platform.Reviews(soon(w.t), exchange.ReviewQuery{State: "done"}); !exchange.Is(err, exchange.Invalid) {
		w.t.Errorf("an unknown state: %v", err)
	}
	if _, err := w.township(w.t, town).Review(soon(w.t), older); !exchange.Is(err, exchange.Denied) {
		w.t.Errorf("a unit's system reads a case: %v", err)
	}
	for _, read := range []string{older, "*"} {
		if len(w.rows(w.t, demodata.Zhujian, func(r exchange.LedgerRow) bool {
			return r.Viewing != nil && r.Viewing.Sight == exchange.BySystem && r.Viewing.For["review"] == read
		})) != 1 {
			w.t.Errorf("the reads of %s were not audited once", read)
		}
	}
}

// restoresAndErases restores a backup from before an erasure.
func (w casework) restoresAndErases(kept, erased string, access uint64) {
	before := w.get(kept)
	var file bytes.Buffer
	_, err := w.Nodes[demodata.Zhujian].Backup(w.t.Context(), admin.BackupRequest{}, &file)
	w.check(err)
	w.Stop(w.t, demodata.Zhujian)
	wait.For(w.t, "the holder erases the access", func() error {
		_, err := w.Erase(w.t, demodata.Minzheng, access, ledger.EraseRequest)
		return err
	})
	w.check(os.RemoveAll(w.Config(w.t, demodata.Zhujian).Data))
	_, err = maintain.Restore(w.t.Context(), maintain.RestoreRequest{Config: w.Site(demodata.Zhujian).Config,
		From: bytes.NewReader(file.Bytes())}, w.Options(demodata.Zhujian))
	w.check(err)
	w.Start(w.t, demodata.Zhujian)
	w.readyFromBehind(w.t)
	if diff := cmp.Diff(before, w.get(kept)); diff != "" {
		w.t.Errorf("the restored case differs:\n%s", diff)
	}
	r := w.get(erased)
	if len(r.Entries)+len(r.Operators)+len(r.Reason)+len(r.Commitment.Signed) > 0 ||
		r.Verdict != exchange.VerdictJustified || r.Commitment.State != exchange.CommitmentRecorded {
		w.t.Errorf("after the erasure: %+v", r)
	}
}

// detectsChangedVerdict edits the stored case as the node's operator could.
func (w casework) detectsChangedVerdict(id string) {
	cfg, _ := node.ReviewConfigs(w.Nodes[demodata.Zhujian])
	table := records.NewTable[map[int]any](cfg.DB, "review", records.UntilExpired, records.Emptied)
	stored, _, err := table.Get([]byte(id))
	w.check(err)
	const stepsKey, proposal, verdictKey = 9, 2, uint64(5)
	stored[stepsKey].([]any)[proposal].(map[any]any)[verdictKey] = "justified"
	w.check(table.Put([]byte(id), stored))
	r, err := review.New(cfg).Get(w.t.Context(), id)
	if err != nil || r.Verdict != exchange.VerdictJustified || r.Commitment.State != exchange.CommitmentMismatch {
		w.t.Errorf("a changed verdict: %s, %+v, %v", r.Verdict, r.Commitment, err)
	}
}

func (w casework) expires(id string) {
	cfg, _ := node.ReviewConfigs(w.Nodes[demodata.Zhujian])
	cfg.KeptUntil = func(_ profile.Profile, changed time.Time) time.Time { return changed }
	w.check(review.New(cfg).Owner().Expire(w.t.Context()))
	if _, err := review.New(cfg).Get(w.t.Context(), id); !exchange.Is(err, exchange.NotFound) {
		w.t.Errorf("an expired case: %v", err)
	}
}

// findsEmergencyJustified reviews an emergency without reads, of which only the requester knows the reason.
func (w casework) findsEmergencyJustified() {
	ctx := soon(w.t)
	info, err := w.Clients[demodata.Weijian].Declare(ctx, "urgent-0001", exchange.EmergencyForm{
		Covered: exchange.Covered{Provider: demodata.Gongan, Subject: demo.Husband(), Matter: "000723009000",
			Case:     "JJ-1",
			Purposes: []exchange.Purpose{"emergency-care"}, NotAfter: nodetest.Now().Add(10 * time.Minute), MaxReads: 1,
			Views: []exchange.ItemView{{Item: demodata.HouseholdRecord, View: value("name")}}},
		Incident: "120-1", Reason: "unconscious", Officer: handler, Second: "op-0601"})
	w.check(err)
	w.Sync(w.t, demodata.Zhujian, demodata.Gongan)
	_, cfg := node.ReviewConfigs(w.Nodes[demodata.Zhujian])
	desk := emergency.New(cfg)
	v, err := desk.View(ctx, "audit", info.ID)
	if err != nil || v.Source != demodata.Weijian || v.Declared.Reason != "unconscious" || len(v.Gaps) > 0 {
		w.t.Fatalf("got %+v, %v", v, err)
	}
	request := canon.MustMarshal(map[int]string{1: info.ID})
	if raw, err := cfg.Ask(ctx, demodata.Weijian, request); err != nil ||
		bytes.Contains(raw, []byte(demo.Husband().ID)) {
		w.t.Errorf("the summary names the subject: %v", err)
	}
	if _, err := cfg.Ask(ctx, demodata.Renshe, request); !exchange.Is(err, exchange.Invalid) {
		w.t.Errorf("asking a department that is no party: %v", err)
	}
	cfg.Ask = func(context.Context, exchange.Dept, []byte) ([]byte, error) {
		return nil, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodePeerDown}
	}
	if v, err = emergency.New(cfg).View(ctx, "audit", info.ID); err != nil || len(v.Gaps) != 2 {
		w.t.Errorf("with unreachable parties: %+v, %v", v.Gaps, err)
	}

	act := emergency.Act{Emergency: info.ID, Verdict: "justified", Text: "已核对急救档案"}
	_, err = desk.Statement(ctx, act)
	w.refused("while the emergency runs", err, emergency.ErrRunning)
	w.Skew.Store(int64(11 * time.Minute))
	statement, err := desk.Statement(ctx, act)
	w.check(err)
	signed := w.signStatement("audit", statement)
	w.check(desk.Sign(ctx, act, signed))
	w.refused("a repeated review", desk.Sign(ctx, act, signed), emergency.ErrReviewed)
	if v, err = desk.View(ctx, "audit", info.ID); err != nil || v.Verdict != "justified" ||
		len(v.Findings) != 1 || !v.Findings[0].Verified {
		w.t.Errorf("after the review: %+v, %v", v, err)
	}
}
