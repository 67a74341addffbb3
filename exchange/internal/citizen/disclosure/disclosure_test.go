package disclosure

import (
	"errors"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

func TestScanNamesTheCause(t *testing.T) {
	s := NewScanner()
	for want, texts := range map[Cause][]string{
		HasCitizenNumber: {"身份证11010519491231002X。", "ID110105 19491231 002x", "１１０１０５１９４９１２３１００２Ｘ",
			"110105-19491231-002 X", "1101 0519 4912 3100 2X", "110105\u200b19491231\u200b002X", "110105194912310021",
			"11 01 05 19 49 12 31 00 2X", "2026 110105\n19491231002X", "711010519491231002X", "110105491231002",
			"110105 491231 002"},
		HasMobileNumber: {"电话13800138000", "+86 138-0013-8000", "8613800138000", "１３８　００１３　８０００", "138.0013.8000",
			"1 3 8 0 0 1 3 8 0 0 0", "13800138000 xiao", "138—0013—8000", "2026-01-01 13800138000"},
		HasBankCard: {"卡号4111111111111111", "4111 1111 1111 1111", "6212 3456 7890 1234 569"},
		HasEmail:    {"请写信给 Li.Ming@example.com", "ｌｉ＠ｅｘａｍｐｌｅ．ｃｎ"},
		"": {"", "热线12345，电话0571-87654321", "2026-01-01 2026-12-31", "2024 2025 2026 2027", "13.5 14.2 15.1 16",
			"国发〔2026〕12号", "91110000100000000X", "4111111111111112", "合计1380013.80元", "苹果 3 @ 5.50"},
	} {
		for _, text := range texts {
			if got := s.Scan(text); got != want {
				t.Errorf("Scan(%q) = %q, want %q", text, got, want)
			}
		}
	}
}

func TestFieldsAreChecked(t *testing.T) {
	now, s := time.Date(2027, 3, 1, 23, 59, 0, 0, exchange.Zone()), NewScanner()
	for want, edit := range map[Refusal]func(*Fields){
		{}:                                func(f *Fields) { f.Content = strings.Repeat("公\r\n", maxContent/2) },
		{"title", Empty, 0}:               func(f *Fields) { f.Title = "\u3000" },
		{"title", Unprintable, 0}:         func(f *Fields) { f.Title = "a\nb" },
		{"form", Unprintable, 0}:          func(f *Fields) { f.Form = "a\xff" },
		{"content", Unprintable, 0}:       func(f *Fields) { f.Content = "a\u202eb" },
		{"content", TooLong, maxContent}:  func(f *Fields) { f.Content = strings.Repeat("公", maxContent+1) },
		{"audience", HasCitizenNumber, 0}: func(f *Fields) { f.Audience = "11010519491231002X" },
		{"feedback", HasMobileNumber, 0}:  func(f *Fields) { f.Feedback = "13800138000" },
		{"until", BadDate, 0}:             func(f *Fields) { f.Until = "2027-02-28" },
	} {
		f := Fields{Title: "t", Audience: "a", Form: "f", Content: "c", Until: "2027-03-01", Feedback: "b"}
		edit(&f)
		if got, _ := errors.AsType[Refusal](f.clean(s, now)); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}

func TestOnlyTheOwnerChangesAnItem(t *testing.T) {
	id, index := ledger.ID{1}, Index{}
	for i, step := range []struct {
		author  exchange.Dept
		kind    string
		version int
		applies bool
	}{
		{"gongan", typeTakedown, 0, false}, {"renshe", typeItem, 2, false}, {"renshe", typeItem, 1, true},
		{"renshe", typeItem, 1, false}, {"gongan", typeItem, 2, false}, {"renshe", typeTopic, 2, false},
		{"renshe", typeItem, 2, true}, {"gongan", typeTakedown, 0, false}, {"renshe", typeTakedown, 0, true},
		{"renshe", typeItem, 3, false}, {"renshe", typeTakedown, 0, false},
	} {
		content := canon.MustMarshal(statement{ID: id, Version: step.version, Until: "2027-03-01"})
		verified := ledger.VerifiedLeaf{Index: uint64(i), Leaf: ledger.Leaf{Time: 1, Result: ledger.Committed},
			Entry: ledger.Entry{Author: step.author,
				Statement: &ledger.Statement{Type: step.kind, Commitment: gm.Digest{1}, Content: content}}}
		if index.Apply(verified) != step.applies {
			t.Errorf("step %d, %+v: the opposite happened", i, step)
		}
		item, end := index[id.String()], time.Date(2027, 3, 2, 0, 0, 0, 0, exchange.Zone())
		if item.ID != "" && (item.Stale(end.Add(-time.Second)) || item.Stale(end) != item.Live()) {
			t.Errorf("step %d: %+v is stale at the wrong time", i, item)
		}
	}
}

func FuzzParseText(f *testing.F) {
	f.Add([]byte(`{"id": "00", "version": 1, "title": "标题 138 0013 8000", "until": "2027-03-01", "article": "36-4"}`))
	s := NewScanner()
	f.Fuzz(func(t *testing.T, raw []byte) {
		text, err := ParseText(raw)
		if err != nil && text != (Text{}) {
			t.Errorf("a failed parse returns %+v", text)
		}
		s.Scan(text.Title)
	})
}
