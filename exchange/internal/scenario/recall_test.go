package scenario_test

import (
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/verify"
)

func (c counter) recall(t *testing.T) {
	const owner, security = exchange.OwnerAdmin, exchange.SecurityAdmin
	ctx, holder := t.Context(), c.Clients[demodata.Minzheng]
	submit := func(number exchange.Case) cases.Case {
		draft := c.alone(t, number, onPaper("household", "contributions", "income"))
		return must(c.SubmitCase(ctx, demo.SignOnPaper(draft)))(t)
	}
	publish := func(signed []byte) (exchange.Recall, error) {
		return admin.PublishRecall().Call(ctx, c.Admin(t, demodata.Minzheng), signed)
	}
	before := submit("ZJ-CASE-30")
	form := exchange.RecallForm{Item: demodata.MarriageHistory, From: c.Now(), Reason: "导出有误"}
	closed, open := submit("ZJ-CASE-31"), submit("ZJ-CASE-32")
	form.To = c.Now()
	must(c.CloseCase(ctx, closed.ID, handler))(t)
	after, mistyped := submit("ZJ-CASE-33"), form
	mistyped.Item = "civil/marriage-histroy"
	for name, signed := range map[string][]byte{
		"one signature":    c.SignRecall(t, demodata.Minzheng, form, owner),
		"one signer twice": c.SignRecall(t, demodata.Minzheng, form, owner, owner),
		"an auditor":       c.SignRecall(t, demodata.Minzheng, form, owner, exchange.AuditAdmin),
		"another holder's": c.SignRecall(t, demodata.Gongan, form, owner, security),
		"no responses":     c.SignRecall(t, demodata.Minzheng, mistyped, owner, security),
	} {
		if _, err := publish(signed); !exchange.Is(err, exchange.Invalid) {
			t.Errorf("%s: got %v", name, err)
		}
	}

	c.Stop(t, demodata.Zhujian) // it learns of the recall from the ledger
	c.Ready(t)
	signed := c.SignRecall(t, demodata.Minzheng, form, security, owner)
	id := must(publish(signed))(t).ID
	must(publish(signed))(t)
	c.Start(t, demodata.Zhujian)
	c.Ready(t)
	wait.Until(t, "the events", func() bool {
		return countEvents(t, c.Client, exchange.EventRecallIssued, id) == 1 &&
			countEvents(t, c.Client, exchange.EventCaseStopped, open.ID) == 1
	})
	wantNeed(t, must(c.Case(ctx, open.ID))(t), "applicant", "marriage", cases.Invalid, "corrected")
	for k, want := range map[*cases.Case]verify.Retraction{&before: "", &open: verify.Recalled, &after: ""} {
		if m := c.wantCertified(t, *k, 0, demodata.MarriageHistory); m[0].Retraction != want {
			t.Errorf("the certificate of %s says %q, want %q", k.Case, m[0].Retraction, want)
		}
	}
	must(c.UpdateCase(ctx, open.ID, cases.Update{Retry: []cases.Ref{{Party: "applicant", Need: "marriage"}}}))(t)
	for _, usable := range []cases.Case{before, after, open} {
		wantNeed(t, must(c.Case(ctx, usable.ID))(t), "applicant", "marriage", cases.Fetched, "")
	}
	page := exchange.Page{Limit: 1}
	for _, want := range []cases.Case{open, closed} {
		got := must(c.Recall(ctx, id, page))(t)
		if page.Cursor = got.Next; len(got.Exchanges) != 1 || got.Exchanges[0].Case != want.Case ||
			countEvents(t, c.Client, exchange.EventExchangeCorrected, got.Exchanges[0].Exchange) != 1 {
			t.Errorf("got %+v, want %s and its event", got.Exchanges, want.Case)
		}
	}

	_, err := c.Clients[demodata.Renshe].ConfirmRecall(ctx, id)
	wantError(t, err, exchange.CodeNotFound, "")
	_, err = holder.ConfirmRecall(ctx, id)
	wantError(t, err, exchange.CodeField, "")
	for _, confirmed := range []bool{false, true} {
		list := must(holder.Recalls(ctx))(t)
		if len(list) != 1 || len(list[0].Recipients) != 1 || list[0].Recipients[0].Responses != 2 ||
			list[0].Recipients[0].Confirmed.IsZero() == confirmed {
			t.Errorf("confirmed %v: the holder sees %+v", confirmed, list)
		}
		must(c.ConfirmRecall(ctx, id))(t)
	}
	if rows, _, err := c.Search(ctx, exchange.LedgerQuery{Kind: "recall"}); err != nil || len(rows) != 2 {
		t.Errorf("got %d entries, want one recall and one confirmation: %v", len(rows), err)
	}
}
