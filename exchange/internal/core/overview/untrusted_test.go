package overview

import (
	"strings"
	"testing"
	"time"
	"unicode"
)

func FuzzDecodeReport(f *testing.F) {
	f.Add([]byte(`{"department": "aa", "members": {"aa": ""}, "version": "1", "notReady": ["x"],
		"items": [{"item": "aa/bb", "state": "held"}], "expiries": [{"kind": "rule", "count": 2, "names": ["r"]}]}`))
	f.Add([]byte(`{"department": "aa", "members": {"aa": ""}, "version": "1", "overdue": [{"kind": "\u001b"}]}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		r, ok := decodeReport(body)
		if !ok {
			return
		}
		x := newFinder(time.Now(), time.Now())
		x.addMember(Member{Department: r.Department, Report: &r}, "2")
		for _, finding := range x.sorted() {
			if text := finding.Problem(); text.EN == "" || strings.ContainsFunc(text.ZH+text.EN, unicode.IsControl) {
				t.Errorf("%+v has the text %q", finding, text)
			}
		}
	})
}
