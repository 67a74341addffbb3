package authority_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/profile"
)

// sheetOf returns a sheet with a main and a sensitive line for r, between the lines of two other providers.
func sheetOf(r authority.Record) []authority.Block {
	main := authority.Terms{Subject: r.Subject, Provider: r.Provider, Grantee: r.Grantee, Matter: r.Matter,
		Case:     r.Case,
		Purposes: r.Purposes, Views: r.Views[:1], NotBefore: r.NotBefore, NotAfter: r.NotAfter,
		MaxReads: r.Use.MaxReads}
	sensitive, other := main, main
	sensitive.Views, sensitive.Sensitive, other.Provider = r.Views[1:], true, "shuiwu"
	otherSensitive := sensitive
	otherSensitive.Provider = "shuiwu"
	var blocks []authority.Block
	for i, terms := range []*authority.Terms{nil, &main, &sensitive, &other, &otherSensitive, nil} {
		blocks = append(blocks,
			authority.Block{Salt: gm.Digest{byte(i + 1)}, Text: fmt.Sprint("block ", i), Terms: terms})
	}
	return blocks
}

func onSheet(t *testing.T, r authority.Record, lines ...int) authority.Record {
	t.Helper()
	r.Views = []exchange.ItemView{
		{Item: "civil/marriage-record", View: exchange.View{Field: "marital_status", Mode: exchange.Value}},
		{Item: "civil/marriage-record", View: exchange.View{Field: "remarks", Mode: exchange.Value}}}
	blocks := sheetOf(r)
	excerpt, err := authority.NewExcerpt(gm.Emmansun(), blocks, lines...)
	if err != nil {
		t.Fatal(err)
	}
	r.Sheet, r.Notice.Hash = &excerpt, fmt.Sprintf("%x", authority.SheetRoot(gm.Emmansun(), blocks))
	return r
}

// A holder sees no legal basis in a record that says more than the person has signed.
func TestSheetBindsItsRecord(t *testing.T) {
	t.Parallel()
	e, salt := gm.Emmansun(), make([]byte, authority.MinSalt)
	accepted := func(r authority.Record) bool {
		commitment, err := r.Commitment(e, salt)
		if err != nil {
			t.Fatal(err)
		}
		return r.Facts(e, profile.CN(), salt, authority.Status{Commitment: commitment, Provider: r.Provider,
			Grantee: r.Grantee, State: policy.StateActive, NotBefore: r.NotBefore, NotAfter: r.NotAfter,
			MaxReads: r.Use.MaxReads}, r.Subject, r.Case).Present
	}
	narrowed := onSheet(t, consent(), 1)
	narrowed.Views = narrowed.Views[:1]
	if !accepted(onSheet(t, consent(), 1, 2)) || !accepted(narrowed) {
		t.Fatal("a record within its lines is not accepted")
	}
	for name, change := range map[string]func(*authority.Record){
		"another text":      func(r *authority.Record) { r.Sheet.Blocks[1].Block.Text += "!" },
		"another header":    func(r *authority.Record) { r.Sheet.Blocks[0].Block.Text = "" },
		"other terms":       func(r *authority.Record) { r.Sheet.Blocks[1].Block.Terms.MaxReads++ },
		"no sensitive line": func(r *authority.Record) { r.Sheet.Blocks = r.Sheet.Blocks[:2] },
		"only the sensitive line": func(r *authority.Record) {
			*r = onSheet(t, consent(),
				2)
			r.Views = r.Views[1:]
		},
		"another provider's line":        func(r *authority.Record) { *r = onSheet(t, consent(), 3, 4) },
		"another provider's second line": func(r *authority.Record) { *r = onSheet(t, consent(), 1, 4) },
		"a block without terms":          func(r *authority.Record) { *r = onSheet(t, consent(), 5) },
		"no blocks":                      func(r *authority.Record) { r.Sheet.Blocks = nil },
		"another case":                   func(r *authority.Record) { r.Case += "0" },
		"another grantee":                func(r *authority.Record) { r.Grantee = "renshe" },
		"another field": func(r *authority.Record) {
			r.Views = append(slices.Clone(r.Views[:1]),
				fullRecord().Views...)
		},
		"a later end": func(r *authority.Record) { r.NotAfter++ },
		"more reads":  func(r *authority.Record) { r.Use.MaxReads++ },
		"a period that the sheet does not": func(r *authority.Record) {
			r.Params = map[exchange.Item]exchange.Params{r.Views[0].Item: {"year": "2025"}}
		},
	} {
		r := onSheet(t, consent(), 1, 2)
		if change(&r); accepted(r) {
			t.Errorf("a record with %s is accepted", name)
		}
	}
}

func TestSheetSignatureCoversChoices(t *testing.T) {
	t.Parallel()
	e := gm.Emmansun()
	signed := func(ticked ...int) authority.Record {
		r := onSheet(t, ownConsent(), 1, 2)
		blocks := sheetOf(r)
		var choices []string
		for i := 1; i <= 4; i++ {
			choice := blocks[i].Choice(e, slices.Contains(ticked, i))
			r.Sheet.Choices, choices = append(r.Sheet.Choices, choice), append(choices, fmt.Sprintf("%x", choice))
		}
		statement := fmt.Sprintf(`{"choices":["%s","%s","%s","%s"],"ledger":%q,"sheet":%q}`,
			choices[0], choices[1], choices[2], choices[3], ledgerOrigin, r.Notice.Hash)
		own := r.Collection.Own
		var err error
		if own.Signature, err = e.Sign(ownPen(), []byte("SM-1\x00xinqiao/sheet/v1\x00"+statement)); err != nil {
			t.Fatal(err)
		}
		own.Nonce = blocks[1].Nonce(e)
		r.ID = authority.OwnID(e, ownPen().Public(), own.Nonce)
		return r
	}
	verifies := func(r authority.Record) bool {
		return r.SignedBy(e, ownPen().Public(), ledgerOrigin, time.Unix(r.NotBefore, 0))
	}
	if !verifies(signed(1, 2)) || verifies(signed(1, 3, 4)) || verifies(signed(2, 3, 4)) {
		t.Error("the signature must count exactly if both lines are ticked")
	}
	again := signed(1, 2)
	again.Collection.Own.Nonce[0] ^= 1
	if again.ID = authority.OwnID(e, ownPen().Public(), again.Collection.Own.Nonce); verifies(again) {
		t.Error("one signed line gives a second record")
	}
}
