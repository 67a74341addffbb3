package schema_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/core/schema"
)

func item() exchange.CatalogueItem {
	return exchange.CatalogueItem{Item: "civil/assistance-certificate", Holder: "minzheng", Version: 3, Fields: []exchange.CatalogueField{
		{Name: "name", Type: "text"}, {Name: "granted", Type: "date"}, {Name: "amount", Type: "number"},
		{Name: "status", Type: "code", Values: []string{"granted", "ended"}}, {Name: "number", Type: "code", Pattern: "[0-9]{4}|none"},
		{Name: "photo", Type: "image"}, {Name: "scan", Type: exchange.PartType}}}
}

func record() map[exchange.Field]string {
	return map[exchange.Field]string{"name": "canary", "granted": "2017-05-20", "amount": "1450.50", "status": "ended", "number": "0417", "photo": ""}
}

// TestCheck: a record is refused by the fields that do not conform, and no value is told.
func TestCheck(t *testing.T) {
	t.Parallel()
	records, err := schema.Of(item())
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		change map[exchange.Field]string
		want   []exchange.Field
	}{
		"conforms":         {nil, nil},
		"no values":        {map[exchange.Field]string{"name": "", "granted": "", "amount": "", "status": "", "number": ""}, nil},
		"with a file":      {map[exchange.Field]string{"scan": "{}"}, nil},
		"other forms":      {map[exchange.Field]string{"granted": "2017/5/20", "amount": "1,450"}, []exchange.Field{"granted", "amount"}},
		"no day":           {map[exchange.Field]string{"granted": "2017-02-30"}, []exchange.Field{"granted"}},
		"a moment":         {map[exchange.Field]string{"granted": "2017-05-20 08:00:00"}, []exchange.Field{"granted"}},
		"another code":     {map[exchange.Field]string{"status": "canary"}, []exchange.Field{"status"}},
		"part of a match":  {map[exchange.Field]string{"number": "04170"}, []exchange.Field{"number"}},
		"half a match":     {map[exchange.Field]string{"number": "none0"}, []exchange.Field{"number"}},
		"an unknown field": {map[exchange.Field]string{"salary": "canary"}, []exchange.Field{"salary"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := record()
			for f, v := range c.change {
				r[f] = v
			}
			flaws := records.Check(r)
			var got []exchange.Field
			for _, f := range flaws {
				got = append(got, f.Field)
			}
			if d := cmp.Diff(c.want, got); d != "" {
				t.Error(d)
			}
			if strings.Contains(flaws.Error(), "canary") {
				t.Errorf("a value is told: %s", flaws)
			}
		})
	}
	r := record()
	delete(r, "name")
	delete(r, "amount")
	if flaws := records.Check(r); len(flaws) != 2 || flaws[0].Field != "name" || flaws[1].Field != "amount" {
		t.Errorf("fields are missing: %v", flaws)
	}
}

// TestNumbers: a predicate can be decided about exactly the numbers that conform.
func TestNumbers(t *testing.T) {
	t.Parallel()
	records, err := schema.Of(item())
	if err != nil {
		t.Fatal(err)
	}
	for value, want := range map[string]bool{"0": true, "-1": true, "98000.50": true, "123456789012345678": true, "-12345678901234567": true,
		"1234567890123456789": false, "-123456789012345678": false, "1e5": false, "007": false, "+1": false, ".5": false, "5.": false, "１": false, " 1": false, "1\n": false, "未知": false} {
		r := record()
		r["amount"] = value
		_, err := material.EvalPredicate("amount>=1", "amount", value, time.Time{})
		if conforms := records.Check(r) == nil; conforms != want || (err == nil) != want {
			t.Errorf("%q: conforms %t, decided %v, want %t", value, conforms, err, want)
		}
	}
}

// TestOwnPattern: what a pattern cannot be is the owner's mistake, and no panic.
func TestOwnPattern(t *testing.T) {
	t.Parallel()
	bad := item()
	bad.Fields[0].Pattern = "("
	if _, err := schema.Of(bad); err == nil {
		t.Error("it compiles")
	}
}
