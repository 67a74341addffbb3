package governance_test

import (
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
)

func TestRecallForm(t *testing.T) {
	t.Parallel()
	now := time.Now()
	for want, change := range map[string]func(*exchange.RecallForm){
		"":               func(f *exchange.RecallForm) { f.Reason = strings.Repeat("<", 300) },
		"future":         func(f *exchange.RecallForm) { f.To = now.Add(time.Second) },
		"begin before":   func(f *exchange.RecallForm) { f.From = now },
		"one line":       func(f *exchange.RecallForm) { f.Reason = "a\nb" },
		"citizen number": func(f *exchange.RecallForm) { f.Reason = "990102198808080037的记录有误" },
	} {
		form := exchange.RecallForm{Item: "a1/b1", From: now.Add(-time.Hour), To: now, Reason: "导出有误"}
		change(&form)
		r, err := governance.NewRecall(gm.Emmansun(), "ledger", "minzheng", form, now)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Fatalf("got %v, want %q", err, want)
		} else if err != nil {
			continue
		}
		content, _ := r.Bundle.Encode()
		// The second signer must see what the manifest commits to.
		changed := strings.Replace(string(content), "a1/b1", "a1/b2", 1)
		if _, err := governance.ReadRecall(gm.Emmansun(), []byte(changed)); err == nil {
			t.Error("a changed item is read")
		}
	}
}
