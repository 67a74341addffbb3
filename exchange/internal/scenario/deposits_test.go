package scenario_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/seal/sealtest"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
)

const depositsAddress, depositsScan = "金丝雀路 7 号", "%PDF-1.7\ncanary-of-a-lease\n%%EOF\n"

// depositsLease uploads a scan and returns the form of a lease with it.
func depositsLease(t *testing.T, c *client.Client, who exchange.Subject, scan string) exchange.DepositForm {
	t.Helper()
	file, err := c.SendFile(t.Context(), who, demodata.Lease, strings.NewReader(scan), int64(len(scan)))
	if err != nil {
		t.Fatal(err)
	}
	return exchange.DepositForm{Item: demodata.Lease, Subject: who, Provenance: exchange.OriginalSeen,
		KeepUntil: nodetest.Now().AddDate(1, 0,
			0), Fields: []exchange.LicenceField{{Field: "address", Value: depositsAddress},
			{Field: "ends_on", Value: "2031-05-31"}, {Field: "scan", Value: file}},
		Consent: exchange.KeepConsent{Channel: "window", Evidence: demo.NewScan(),
			Officers: []exchange.Operator{"op-0417", "op-0502"}}}
}

func depositsVaultFiles(t *testing.T, c *nodetest.Cluster, dept exchange.Dept) (n int) {
	t.Helper()
	err := filepath.WalkDir(c.Config(t, dept).Vault, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || filepath.Ext(path) == ".item" {
			return err
		}
		const versionOnly = 44 // bytes that stay of deleted rows
		if info, gone := e.Info(); gone == nil && (filepath.Ext(path) != ".rows" || info.Size() != versionOnly) {
			n++
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// depositsReuse asks renshe for the wife's leases.
func depositsReuse(t *testing.T, housing *client.Client) exchange.Answer {
	t.Helper()
	q := exchange.Question{Holder: demodata.Renshe, Item: demodata.Lease, Subject: demo.Wife(), Case: "ZJ-1",
		Matter: demo.StoryMatter, Purpose: demodata.StoryPurpose, Operator: "op-0417"}
	for _, f := range []exchange.Field{exchange.DepositProvenance, exchange.DepositedOn, "address", "scan"} {
		q.Views = append(q.Views, exchange.View{Field: f, Mode: exchange.Value})
	}
	return subjectsAsk(t, housing, subjectsConsent(q), q)
}

// depositsRefusals spoils a valid form in each way, under the key that it is then sent with.
func depositsRefusals(t *testing.T, keeper *client.Client, form exchange.DepositForm) {
	ctx := t.Context()
	child := depositsLease(t, keeper, demo.Child(), depositsScan)
	for pointer, spoil := range map[string]func(*exchange.DepositForm){
		"/provenance":       func(f *exchange.DepositForm) { f.Provenance = "issued" },
		"/keepUntil":        func(f *exchange.DepositForm) { f.KeepUntil = nodetest.Now().AddDate(6, 0, 0) },
		"/consent/evidence": func(f *exchange.DepositForm) { f.Consent.Evidence = nil },
		"/consent/officers/1": func(f *exchange.DepositForm) {
			f.Consent.Officers = []exchange.Operator{"op-0417",
				"x"}
		},
		"/consent/guardian": func(f *exchange.DepositForm) { *f = child },
		"/item":             func(f *exchange.DepositForm) { f.Item = "deposit/diploma" },
		"/fields/1":         func(f *exchange.DepositForm) { f.Fields[1].Value = "next May" },
		"/fields/0":         func(f *exchange.DepositForm) { f.Fields[0].Field = exchange.DepositedOn },
	} {
		f := form
		f.Fields = slices.Clone(f.Fields)
		spoil(&f)
		if _, err := keeper.Deposit(ctx, "first-lease", f); err == nil || exchange.AsError(err).Pointer != pointer {
			t.Errorf("%s: %v", pointer, err)
		}
	}
	_, err := keeper.IssueLicence(ctx, exchange.LicenceForm{Item: demodata.Lease, Subject: demo.Wife(),
		Type: demodata.Departments()[0].USCC + "001", Serial: "1", Fields: form.Fields})
	if !exchange.Is(err, exchange.Invalid) || exchange.AsError(err).Pointer != "/item" {
		t.Errorf("as a licence, without a consent: %v", err)
	}
}

func TestPrivacyDeposits(t *testing.T) {
	t.Parallel()
	c := nodetest.NewWorkdayGMTLS(t)
	c.Start(t, demodata.Gongan, demodata.Minzheng, demodata.Zhujian, demodata.Renshe)
	c.Ready(t)
	keeper, housing, ctx := c.Clients[demodata.Renshe], c.Clients[demodata.Zhujian], t.Context()
	emptyVault := depositsVaultFiles(t, c, demodata.Renshe)
	keep := func(key string, f exchange.DepositForm) exchange.Deposit {
		t.Helper()
		d, err := keeper.Deposit(ctx, key, f)
		if err != nil {
			t.Fatal(err)
		}
		return d
	}
	list := func() []exchange.Deposit {
		t.Helper()
		all, err := keeper.Deposits(ctx,
			exchange.GivenSearch{Subject: demo.Wife(), Channel: "window", Officer: "op-0417"})
		if err != nil {
			t.Fatal(err)
		}
		return all
	}
	if a := depositsReuse(t, housing); a.Outcome != exchange.NoRecord {
		t.Fatalf("before the first deposit: %+v", a)
	}
	form := depositsLease(t, keeper, demo.Wife(), depositsScan)

	t.Run("refusals leave nothing", func(t *testing.T) {
		depositsRefusals(t, keeper, form)
		emptyVault++ // but a child's scan, which waits a day for its deposit
		if all := list(); len(all) > 0 {
			t.Errorf("%+v", all)
		}
	})

	first := keep("first-lease", form)
	if again := keep("first-lease", form); again.ID != first.ID {
		t.Errorf("the same key gives deposit %s, then %s", first.ID, again.ID)
	}
	short := depositsLease(t, keeper, demo.Wife(), depositsScan+"\n")
	short.Provenance, short.KeepUntil = exchange.Submitted, nodetest.Now().Add(time.Minute)
	if _, err := keeper.Deposit(ctx, "first-lease", short); !exchange.Is(err, exchange.Conflict) {
		t.Errorf("another form under the same key: %v", err)
	}
	second := keep("second-lease", short)

	both := depositsReuse(t, housing)
	seen := slices.IndexFunc(both.Rows, func(r exchange.Row) bool { return r.Fields[0].Value == "original_seen" })
	if len(both.Rows) != 2 || seen < 0 || both.Rows[seen].Fields[2].Value != depositsAddress ||
		both.Rows[seen].Fields[1].Value != first.DepositedAt.In(exchange.Zone()).Format(time.DateOnly) {
		t.Fatalf("reuse: %+v", both)
	}
	var copied bytes.Buffer
	if _, err := housing.File(ctx, both.ID, exchange.InRow("scan", seen+1), 0, &copied); err != nil ||
		!strings.Contains(copied.String(), depositsScan) {
		t.Fatalf("the scan: %v", err)
	}

	t.Run("a fetched file cannot be deposited", func(t *testing.T) { depositsFetched(t, c) })
	t.Run("withdrawal", func(t *testing.T) {
		for range 2 {
			if d, err := keeper.WithdrawDeposit(ctx, first.ID); err != nil || d.State != exchange.LicenceRevoked {
				t.Fatalf("%+v, %v", d, err)
			}
		}
		c.Sync(t, demodata.Zhujian)
		if a := depositsReuse(t, housing); len(a.Rows) != 1 || a.Rows[0].Fields[0].Value != "submitted" {
			t.Errorf("%+v", a)
		}
		if _, err := housing.File(ctx, both.ID, exchange.InRow("scan", seen+1), 0, io.Discard); err == nil {
			t.Error("the withdrawn scan is still handed out")
		}
		if d := keep("first-lease", form); d.State != exchange.LicenceRevoked {
			t.Errorf("a late retry revives it: %+v", d)
		}
		all := list()
		if len(all) != 2 || all[0].ID != second.ID || len(all[0].Fields) != 3 || all[1].Fields != nil ||
			all[1].EndedAt.IsZero() || all[1].Consent.Channel != "window" {
			t.Errorf("%+v", all)
		}
		depositsFormRefused(t, keeper, form)
		anew := keep("third-lease", depositsLease(t, keeper, demo.Wife(), depositsScan))
		if _, err := keeper.WithdrawDeposit(ctx, anew.ID); err != nil {
			t.Errorf("the same scan, deposited and withdrawn again: %v", err)
		}
	})
	t.Run("expiry deletes the content", func(t *testing.T) {
		c.Skew.Store(int64(61 * time.Second))
		if a := depositsReuse(t, housing); a.Outcome != exchange.NoRecord {
			t.Errorf("%+v", a)
		}
		c.Stop(t, demodata.Renshe)
		c.Start(t, demodata.Renshe) // it sweeps when it starts, and then every minute
		c.Ready(t)
		wait.For(t, "the vault is as before", func() error {
			if n := depositsVaultFiles(t, c, demodata.Renshe); n != emptyVault {
				return fmt.Errorf("%d files, not %d", n, emptyVault)
			}
			return nil
		})
		if d := list()[1]; d.ID != second.ID || d.State != exchange.LicenceExpired || d.Fields != nil {
			t.Errorf("%+v", d)
		}
	})
	t.Run("seals", func(t *testing.T) { depositsSealed(t, keeper) })
	t.Run("lists are audited", func(t *testing.T) {
		c.Sync(t, demodata.Renshe)
		rows, _, err := keeper.Search(ctx, exchange.LedgerQuery{Kind: "view", Operator: "op-0417"})
		if err != nil || len(rows) == 0 {
			t.Errorf("%d rows, %v", len(rows), err)
		}
	})
	t.Run("restore", func(t *testing.T) { depositsRestore(t, c, emptyVault) })
	t.Run("rolled-back rows", func(t *testing.T) { depositsRolledBack(t, c) })
	t.Run("a guardian's proof", func(t *testing.T) { depositsOfChild(t, keeper) })
	subjectsNowhere(t, c, depositsAddress, "canary-of-a-lease", "2031-05-31", demo.Wife().ID)
}

// depositsFormRefused sends the signed form of a withdrawn deposit again, with a deposit and with a plain consent.
func depositsFormRefused(t *testing.T, keeper *client.Client, form exchange.DepositForm) {
	t.Helper()
	_, err := keeper.Deposit(t.Context(), client.NewKey(), form)
	wantError(t, err, exchange.CodeField, "/consent/evidence")
	consent := subjectsConsent(exchange.Question{Holder: demodata.Gongan, Item: demodata.HouseholdRecord,
		Subject: form.Subject,
		Case:    "RS-1", Matter: demo.RetirementMatter, Purpose: "retirement",
		Views: []exchange.View{{Field: "name", Mode: exchange.Value}}})
	consent.Evidence = form.Consent.Evidence
	_, err = keeper.Register(t.Context(), client.NewKey(), consent)
	wantError(t, err, exchange.CodeField, "/evidence")
}

// depositsOfChild withdraws a child's deposit. The guardian's proof stays usable, but only beside a new form.
func depositsOfChild(t *testing.T, keeper *client.Client) {
	proof := demo.NewScan()
	for range 2 {
		form := depositsLease(t, keeper, demo.Child(), depositsScan)
		form.Consent.Guardian = new(demo.Wife())
		form.Consent.Evidence = slices.Concat(proof, form.Consent.Evidence)
		d := must(keeper.Deposit(t.Context(), client.NewKey(), form))(t)
		must(keeper.WithdrawDeposit(t.Context(), d.ID))(t)
		_, err := keeper.Deposit(t.Context(), client.NewKey(), form)
		wantError(t, err, exchange.CodeField, "/consent/evidence")
	}
}

func depositsFetched(t *testing.T, c *nodetest.Cluster) {
	housing, ctx := c.Clients[demodata.Zhujian], t.Context()
	depositsOfferLease(t, c, demodata.Zhujian)
	_, err := housing.Deposit(ctx, "fetched-lease", depositsLease(t, housing, demo.Wife(), depositsScan))
	if err == nil || exchange.AsError(err).Pointer != "/fields/2" {
		t.Errorf("%v", err)
	}
	if _, err := housing.Deposit(ctx,
		"own-lease", depositsLease(t, housing, demo.Wife(), depositsScan+"%")); err != nil {
		t.Errorf("another file: %v", err)
	}
}

// depositsOfferLease adds the item deposit/lease to a running department's catalogue.
func depositsOfferLease(t *testing.T, c *nodetest.Cluster, dept exchange.Dept) {
	t.Helper()
	items, others := demodata.Catalogue(dept), demodata.Catalogue(demodata.Renshe)
	lease := others[slices.IndexFunc(others, func(c exchange.CatalogueItem) bool { return c.Item == demodata.Lease })]
	lease.Holder, lease.Source, lease.Provider = dept, dept, items[0].Provider
	text, err := json.Marshal(append(items, lease))
	if err == nil {
		err = os.WriteFile(c.Config(t, dept).Catalogue, text, 0o644)
	}
	if err == nil {
		_, err = c.Nodes[dept].Components().Publisher.PublishCatalogue(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
}

// depositsRestore checks that a restore keeps a withdrawal, and needs no confirmation if no deposit is lost.
func depositsRestore(t *testing.T, c *nodetest.Cluster, emptyVault int) {
	keeper, housing, ctx := c.Clients[demodata.Renshe], c.Clients[demodata.Zhujian], t.Context()
	form := depositsLease(t, keeper, demo.Wife(), depositsScan)
	d := must(keeper.Deposit(ctx, "fourth-lease", form))(t)
	restore := backUpReporting(t, c, demodata.Renshe)
	access := depositsReuse(t, housing).Receipt.Index
	withdrawn := must(keeper.WithdrawDeposit(ctx, d.ID))(t)
	c.Skew.Add(int64(10 * time.Second))
	recoverDetails := holdRecovery(t, c)
	restore()
	checkSearchAwaitsRecovery(t, keeper, access, recoverDetails)
	if n := depositsVaultFiles(t, c, demodata.Renshe); n != emptyVault+1 { // the mark of a restored vault
		t.Errorf("the vault has %d files, want %d", n, emptyVault+1)
	}
	if a := depositsReuse(t, housing); a.Outcome != exchange.NoRecord {
		t.Errorf("%+v", a)
	}
	search := exchange.GivenSearch{Subject: demo.Wife(), Channel: "window", Officer: "op-0417"}
	if got := must(keeper.Deposits(ctx, search))(t)[0]; got.EndedAt.Sub(withdrawn.EndedAt).Abs() > 5*time.Second {
		t.Errorf("withdrawn at %v, but after the restore at %v", withdrawn.EndedAt, got.EndedAt)
	}
	depositsFormRefused(t, keeper, form)

	lost := must(keeper.Deposit(ctx, "lost-lease", depositsLease(t, keeper, demo.Husband(), depositsScan)))(t)
	depositsLost(t, c, lost.ID, restore)
	depositsOnHold(t, c, d.Item)
	depositsUnmarked(t, c)
}

// depositsLost has three restores lose a deposit that another department has reused. It is sent again after the
// second, and withdrawn after the third. Each lists it once, after the deposit that was lost earlier.
func depositsLost(t *testing.T, c *nodetest.Cluster, earlier string, restoreNode func() maintain.Restored) {
	keeper, housing, ctx := c.Clients[demodata.Renshe], c.Clients[demodata.Zhujian], t.Context()
	form := depositsLease(t, keeper, demo.Wife(), depositsScan)
	kept := must(keeper.Deposit(ctx, "reused-lease", form))(t)
	reused := depositsReuse(t, housing)
	awaitShown := func(want bool) {
		t.Helper()
		wait.Until(t, fmt.Sprint("the recipient can read the deposit: ", want), func() bool {
			a, err := housing.Once().Answer(ctx, reused.ID)
			return (err == nil && len(a.Rows) == 1) == want
		})
	}
	restore := func() {
		t.Helper()
		var listed []string
		for _, l := range restoreNode().Losses.Lost {
			if l.Kind == recovery.LostDeposit || l.Kind == recovery.LostLicence {
				listed = append(listed, string(l.Kind)+" "+l.ID)
			}
		}
		if want := []string{"deposit " + earlier, "deposit " + kept.ID}; !slices.Equal(listed, want) {
			t.Errorf("the restore lists %v, want %v", listed, want)
		}
	}
	resend := func() exchange.Deposit {
		depositsLease(t, keeper, demo.Wife(), depositsScan) // uploads the scan
		return must(keeper.Deposit(ctx, "reused-lease", form))(t)
	}
	awaitShown(true)
	restore()
	awaitShown(false)
	restore()
	if again := resend(); again.ID != kept.ID || again.State != exchange.LicenceValid {
		t.Errorf("sent again: %+v", again)
	}
	awaitShown(true)

	restore()
	gone := must(keeper.WithdrawDeposit(ctx, kept.ID))(t)
	if gone.State != exchange.LicenceRevoked || gone.Item != kept.Item || gone.Provenance != kept.Provenance ||
		!gone.KeepUntil.Equal(kept.KeepUntil) {
		t.Errorf("the withdrawal of %+v gives %+v", kept, gone)
	}
	awaitShown(false)
	if late := resend(); late.State != exchange.LicenceRevoked {
		t.Errorf("a late retry revives it: %+v", late)
	}
}

// depositsUnmarked withdraws an id that the restored node knows nothing of, like one that release 0.5.0 has lost.
func depositsUnmarked(t *testing.T, c *nodetest.Cluster) {
	keeper := c.Clients[demodata.Renshe]
	before, _ := c.Nodes[demodata.Renshe].Progress()
	for range 2 {
		_, err := keeper.WithdrawDeposit(t.Context(), strings.Repeat("1", 32))
		if !exchange.Is(err, exchange.Conflict) || exchange.AsError(err).Code != exchange.CodeMaybeLost {
			t.Errorf("an unknown id after a restore: %v", err)
		}
	}
	if after, _ := c.Nodes[demodata.Renshe].Progress(); after == before {
		t.Error("the ledger has no entry that revokes it")
	}
}

// depositsOnHold searches while a restore has lost the husband's deposit, and then confirms the hold.
func depositsOnHold(t *testing.T, c *nodetest.Cluster, item exchange.Item) {
	search := func(who exchange.Subject) (int, string) {
		form := api.GivenSearch{Subject: who, Channel: "window", Officer: "op-0417"}
		status, body := c.Call(t, demodata.Renshe, "POST", "/api/v1/deposits/search", "", must(json.Marshal(form))(t))
		return status, string(body)
	}
	wait.Until(t, "the node has reconciled", func() bool {
		status, _ := search(demo.Wife())
		return status == http.StatusOK
	})
	if _, body := search(demo.Wife()); !strings.Contains(body, `"onHold":["`+string(item)+`"]`) {
		t.Errorf("the remaining deposits: %s", body)
	}
	if status, body := search(demo.Husband()); status != http.StatusServiceUnavailable {
		t.Errorf("a lost deposit: status %d: %s", status, body)
	}
	must(admin.ConfirmRestoreHold().Call(t.Context(), c.Admin(t, demodata.Renshe), "item:"+string(item)))(t)
	if status, body := search(demo.Husband()); status != http.StatusOK || strings.Contains(body, "onHold") {
		t.Errorf("after the confirmation: status %d: %s", status, body)
	}
}

func depositsSealed(t *testing.T, keeper *client.Client) {
	doc := sealtest.New(nodetest.Now()).Seal(sealtest.Document())
	d, err := keeper.Deposit(t.Context(), "sealed-lease", depositsLease(t, keeper, demo.Elder(), string(doc.Zip())))
	if err != nil || d.Seals == nil || d.Seals.Verdict != exchange.SealUnknownMaker {
		t.Fatalf("a sealed lease: %+v, %v", d.Seals, err)
	}
	if _, err := keeper.WithdrawDeposit(t.Context(), d.ID); err != nil {
		t.Fatal(err)
	}
	doc.Replace(sealtest.Page, "1450", "9450")
	edited := strings.NewReader(string(doc.Zip()))
	_, err = keeper.SendFile(t.Context(), demo.Elder(), demodata.Lease, edited, edited.Size())
	if !exchange.Is(err, exchange.Invalid) || !strings.Contains(err.Error(), sealtest.Page) {
		t.Errorf("an edited lease: %v", err)
	}
}
