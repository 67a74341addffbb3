package signing

import (
	"errors"
	"strings"
	"testing"

	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

func TestSignerSeesWhatTheRootCovers(t *testing.T) {
	e := gm.Emmansun()
	viewer := NewViewer(e)
	s := Statement{Kind: KindVerdict, Origin: "ledger", Department: "zhujian",
		Fields: []Field{{"review", "01"}, {"verdict", "misuse"}, {"reason", "a reason"}},
		Split:  NewSplit(map[exchange.Dept][]uint64{"minzheng": {4, 5}, "gongan": {7}})}
	s.Split.Seed = gm.Digest{1}
	payload := s.Payload(e)
	golden.Whole(t, "split-statement", s)
	golden.Value(t, "split-root", payload.Body)
	view, err := viewer.View(payload, "")
	for _, want := range []string{"a reason", "minzheng", "4-5", "gongan"} {
		if err != nil || !strings.Contains(english(view), want) {
			t.Errorf("%q is not in %s: %v", want, english(view), err)
		}
	}
	s.Fields[2].Value = "another reason"
	payload.Attachment = s.Encode()
	for _, p := range []Payload{payload, {Domain: Domain, Body: s.Encode()}} {
		if _, err := viewer.View(p, ""); !errors.Is(err, ErrMismatch) {
			t.Errorf("%s: %v", p.Domain, err)
		}
	}
}
