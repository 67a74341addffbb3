package verify

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// TestSummedUpDenialsAreToldWithTheirNumber: an outsider reads from the file who
// was denied how often, and when.
func TestSummedUpDenialsAreToldWithTheirNumber(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.story(t)
	from := time.Date(2026, 3, 2, 8, 30, 0, 0, time.UTC)
	at := w.add(t, ledger.Entry{Kind: ledger.KindDenied, Author: "minzheng", Denied: &ledger.Denials{Requester: "zhujian", From: from.UnixMilli(),
		To: from.Add(10 * time.Minute).UnixMilli(), Count: 9900, Chain: gm.Digest{1}}})
	archive, err := Export(engine, w.depts["minzheng"], w.selection(t, []uint64{at}))
	if err != nil {
		t.Fatal(err)
	}
	r, err := Run(archive, w.trust(), nil)
	if err != nil || !r.Proven || len(r.Entries) != 1 {
		t.Fatalf("%+v %v", r, err)
	}
	got := r.Entries[0]
	want := &Denials{Count: 9900, From: from, To: from.Add(10 * time.Minute)}
	if d := cmp.Diff(want, got.Denials); d != "" || got.Kind != "denials" || got.Requester != "zhujian" || got.Holder != exchange.Dept("minzheng") {
		t.Errorf("%+v: %s", got, d)
	}
	for lang, words := range map[string][]string{
		"en": {"summary of denials over the quota", "9900", "zhujian",
			"2026-03-02 16:30:00 +08:00 – 2026-03-02 16:40:00 +08:00"},
		"zh": {"超出配额的拒绝（汇总）", "9900", "zhujian", "2026-03-02 16:30:00 +08:00 – 2026-03-02 16:40:00 +08:00"},
	} {
		for _, word := range words {
			if text := r.Text(lang); !strings.Contains(text, word) {
				t.Errorf("%s: %q is missing in\n%s", lang, word, text)
			}
		}
	}
}

// TestErasureIsToldWithItsReason: the file says whose detail is gone, and why.
func TestErasureIsToldWithItsReason(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.story(t)
	of := ledger.ID{7, 15: 8}
	at := w.add(t, ledger.Entry{Kind: ledger.KindErase, Author: "zhujian", Erase: &ledger.Erase{Holder: "minzheng", Entry: of, Reason: ledger.EraseRequest}})
	archive, err := Export(engine, w.depts["minzheng"], w.selection(t, []uint64{at}))
	if err != nil {
		t.Fatal(err)
	}
	r, err := Run(archive, w.trust(), nil)
	if err != nil || !r.Proven || len(r.Entries) != 1 {
		t.Fatalf("%+v %v", r, err)
	}
	want := &Erasure{Holder: "minzheng", Entry: of.String(), Reason: "request", Basis: "PIPL Art. 47"}
	if d := cmp.Diff(want, r.Entries[0].Erasure); d != "" || r.Entries[0].Kind != "erase" {
		t.Errorf("%+v: %s", r.Entries[0], d)
	}
	for lang, words := range map[string][]string{"en": {"erasure of a detail", "requested by the person (PIPL Art. 47)",
		of.String()},
		"zh": {"删除详情", "个人请求删除", of.String()}} {
		for _, word := range words {
			if text := r.Text(lang); !strings.Contains(text, word) {
				t.Errorf("%s: %q is missing in\n%s", lang, word, text)
			}
		}
	}
}

// TestDisposalIsCertified: the file says who has disposed of what, of whom, and how.
func TestDisposalIsCertified(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.story(t)
	of := []ledger.ID{{7, 15: 8}, {7, 15: 9}}
	at := w.add(t, ledger.Entry{Kind: ledger.KindAck, Author: "zhujian", Ack: &ledger.Ack{Holder: "minzheng", Entries: of, Disposed: exchange.Destroyed}})
	archive, err := Export(engine, w.depts["minzheng"], w.selection(t, []uint64{at}))
	if err != nil {
		t.Fatal(err)
	}
	r, err := Run(archive, w.trust(), nil)
	if err != nil || !r.Proven || len(r.Entries) != 1 {
		t.Fatalf("%+v %v", r, err)
	}
	want := &Disposal{Holder: "minzheng", Entries: []string{of[0].String(), of[1].String()}, How: exchange.Destroyed}
	if d := cmp.Diff(want, r.Entries[0].Disposal); d != "" || r.Entries[0].Kind != "disposal" || r.Entries[0].Author != "zhujian" {
		t.Errorf("%+v: %s", r.Entries[0], d)
	}
	for lang, words := range map[string][]string{"en": {"certificate of disposal", "destroyed"}, "zh": {"处置证明", "已销毁"}} {
		for _, word := range append(words, of[1].String()) {
			if text := r.Text(lang); !strings.Contains(text, word) {
				t.Errorf("%s: %q is missing in\n%s", lang, word, text)
			}
		}
	}
}
