package portal

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
)

func faultyField(err error) string {
	if err == nil {
		return ""
	}
	field, _ := new(request).explain(exchange.AsError(err))
	return field
}

func TestCertificateForm(t *testing.T) {
	now := time.Date(2026, time.December, 1, 0, 0, 0, 0, exchange.Zone()).UTC()
	offer := citizen.Offer{Fields: []citizen.Field{{Name: "amount"}},
		Params: []exchange.Param{{Name: "months", Type: exchange.ParamMonths},
			{Name: "year", Type: exchange.ParamYear}}}
	for _, c := range []struct{ input, value, fault string }{
		{"until", "2026-12-01", ""},
		{"until", "2027-03-01", ""},
		{"until", "2027-03-02", "until"},
		{"until", "2026-11-30", "until"},
		{"until", "", "until"},
		{"purpose", "", "purpose"},
		{"purpose", "租\u3000房", ""},
		{"purpose", "租\u202e房", "purpose"},
		{"purpose", strings.Repeat("字", 101), "purpose"},
		{"field.other", "on", "fields"},
		{"from.year", "２０２４", ""},
		{"to.months", "2025-11", "params"},
	} {
		q := &request{fields: frame{Now: now}.NewForm(offer).Form.Inputs()}
		q.fields["field.amount"] = "on"
		q.fields["purpose"] = "租房"
		q.fields["until"] = "2026-12-31"
		q.fields[c.input] = c.value
		form, err := q.recordForm()
		if err != nil {
			t.Fatal(err)
		}
		r, err := form.request(offer, now)
		if faultyField(err) != c.fault {
			t.Errorf("%s %q: %v", c.input, c.value, err)
		}
		if err != nil {
			continue
		}
		if life := time.Unix(r.Certificate.Until, 0).Sub(now); life <= 0 || life > exchange.MaxCertificateLife {
			t.Errorf("%s %q: the certificate lasts %s", c.input, c.value, life)
		}
	}
}

func TestRecordFormsOutliveTheSession(t *testing.T) {
	f := newFixture(t)
	for line, body := range map[string]string{
		"POST /records":     "holder=gongan&item=a/b&method=key&field.name=on&until=2026-12-31&purpose=kept",
		"POST /corrections": "access=1&field=name&value=kept",
		"POST /acting":      "subject=kept",
	} {
		f.expect(f.send("", line, body), http.StatusUnauthorized, "登录已过期", `value="kept"`)
	}
}
