package service_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/internal/supply/source/service"
)

func TestServiceValues(t *testing.T) {
	t.Parallel()
	const (
		nested = "fields: {status: /status, date: /date, note: /note/name}, "
		inXML  = `record: /r/data, none: {/r/code: "1"}, ` + nested
		millis = "milliseconds: [date], "
		xsi    = ` xmlns:i="http://www.w3.org/2001/XMLSchema-instance"`
	)
	for _, c := range []struct{ service, item, content, want string }{
		{"", nested, `"note": {"name": "测试局"}`, "||测试局"},
		{"", nested, `"note": {"$ref": "$.data[0].note"}`, "unresolved reference"},
		{"", inXML, `<note href="#o1"/>`, "unresolved reference"},
		{"", inXML, `<note z:Ref="i2" i:nil="true"` + xsi + `/>`, "unresolved reference"},
		{"", inXML, `<date reference="../../data/date"/>`, "unresolved reference"},
		{"", inXML, `<date>2017-05-20+08:00</date><status>1.25E7</status>`, "12500000|2017-05-20|"},
		{"", "", `"date": "0001-01-01T00:00:00", "status": 1.25E7`, "12500000||"},
		{"", "", `"date": [2017, 5, 20], "status": 0.30000000000000004`, "0.3|2017-05-20|"},
		{"", "", `"status": 9.90102198808080E17`, "lost digits"},
		{"", millis, `"date": 1767542400`, "milliseconds"}, {"", millis, `"date": 202601051200`, "milliseconds"},
		{"", millis, `"date": 20260105120000`, "after 2199"},
		{"", millis, `"date": 1767542400000`, "|2026-01-05|"}, {"", millis, `"date": 57600000`, "|1970-01-02|"},
		{"encoding: gbk", "", "\"note\": \"\xe5\xa7\xb9\xe2\xba\xa3\"", "||濮光海"},
	} {
		m := newMapped(t, nil, c.service, c.item+"optional: [status, date, note]")
		m.item.Fields[0].Type = "number"
		body := `{"data": {"id": %q, %s}}`
		if c.item == inXML {
			body = "<r><data><id>%s</id>%s</data></r>"
		}
		got := m.result(service.TrialRequest{Response: fmt.Appendf(nil, body, Wife().ID, c.content)})
		if got != c.want && !(strings.HasPrefix(got, "failed") && strings.Contains(got, c.want)) ||
			strings.Contains(got, "ignore") {
			t.Errorf("%s: got %q, want %q", c.content, got, c.want)
		}
	}
}

func TestServiceWithAttributeRowsAndTime(t *testing.T) {
	t.Parallel()
	h, copied := NewHomes(t), Now().Add(-9*time.Hour)
	h.OpenService("as_of: /r/@at", func(id, page string) string {
		switch at := copied.Format(time.RFC3339); id {
		case IDA:
			return fmt.Sprintf(`<r total="2" at=%q><row id=%q cert="A%s" area="1"/></r>`, at, id, page)
		case IDX:
			return `<r><row/></r>`
		case IDOther:
			return `<r at="2199-01-01"><row/></r>`
		}
		return fmt.Sprintf(`<r at="%d"><row/></r>`, copied.UnixMilli())
	})
	for id, predicate := range map[string]string{IDA: "count(cert)>=2", IDNone: NoHome} {
		if h.WantTotal(id, predicate, "true"); !h.AsOf.Equal(copied) {
			t.Errorf("%s is as of %v", predicate, h.AsOf)
		}
	}
	h.WantTotal(IDX, NoHome, "error")
	h.WantTotal(IDOther, NoHome, "error")
}
