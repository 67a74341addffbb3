package catalogue_test

import (
	"bytes"
	"encoding/json"
	"slices"
	"testing"

	"xinqiao/exchange"
	"xinqiao/policy/catalogue"
)

// FuzzCheck reads items as departments write them. What may be published keeps the law's minimum,
// and reads the same once it is written anew.
func FuzzCheck(f *testing.F) {
	for _, name := range []string{"marriage", "household", "contributions"} {
		b, err := json.Marshal(sample(f, name))
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	f.Add([]byte(`{"fields":[{"modes":["value","value"]}],"conditions":{},"denial":{"basis":[{}]},"privacyAssessment":{}}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		var c, again exchange.CatalogueItem
		if json.Unmarshal(b, &c) != nil || len(catalogue.Check(c)) > 0 {
			return
		}
		sensitive := slices.ContainsFunc(c.Fields, func(f exchange.CatalogueField) bool { return f.Sensitive })
		if !c.NoStateSecret || !c.NoWorkSecret || c.Grade == "core" || sensitive && c.Privacy == nil || c.Sharing == exchange.NotShared && (c.Denial == nil || catalogue.Open(c)) {
			t.Errorf("it may be published: %s", b)
		}
		written, err := json.Marshal(c)
		if err == nil {
			err = json.Unmarshal(written, &again)
		}
		rewritten, _ := json.Marshal(again) // the same type as above
		if err != nil || !bytes.Equal(written, rewritten) || len(catalogue.Check(again)) > 0 {
			t.Errorf("written anew, it reads otherwise: %v\n%s\n%s", err, written, rewritten)
		}
	})
}
