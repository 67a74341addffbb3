package server_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
)

const (
	issueLicence = `{"item":"civil/marriage-record","subject":{"kind":"person","id":"` + subject + `"},"type":"11100000000013338W011","serial":"20230329701","validTo":"2027-01-01T00:00:00Z",` +
		`"fields":[{"field":"spouse_name","value":"陈𬱖"}],"replaces":"` + someLicence + `"}`
	changeLicence = `{"id":"` + someLicence + `","state":"suspended","reason":"court-order"}`
)

func TestLicences(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	w := r.call(t, "POST", "/api/v1/licences", issueLicence, "Idempotency-Key", "")
	want := exchange.LicenceForm{Item: "civil/marriage-record", Subject: exchange.Subject{Kind: exchange.Person, ID: subject}, Type: "11100000000013338W011", Serial: "20230329701",
		ValidTo: r.issued.ValidTo, Fields: []exchange.LicenceField{{Field: "spouse_name", Value: "陈𬱖"}}, Replaces: someLicence}
	if d := cmp.Diff(want, r.issued); w.Code != http.StatusOK || d != "" || r.issued.ValidTo.Year() != 2027 || r.system != "portal" {
		t.Errorf("%d, by %q: %s %s", w.Code, r.system, d, w.Body)
	}
	w = r.call(t, "POST", "/api/v1/licences/changes", changeLicence, "Idempotency-Key", "")
	if w.Code != http.StatusOK || r.changed != (exchange.LicenceChange{ID: someLicence, State: exchange.LicenceSuspended, Reason: "court-order"}) {
		t.Errorf("%d, changed %+v: %s", w.Code, r.changed, w.Body)
	}
	w = r.call(t, "POST", "/api/v1/licences/search", `{"id":"`+someLicence+`"}`, "Idempotency-Key", "")
	if w.Code != http.StatusOK || r.reason != someLicence || !strings.Contains(w.Body.String(), someLicence) {
		t.Errorf("%d: %s", w.Code, w.Body)
	}
	w = r.call(t, "GET", "/api/v1/licences/lapsed?limit=7", "")
	if w.Code != http.StatusOK || r.page != (exchange.Page{Limit: 7}) || r.system != "portal" || !strings.Contains(w.Body.String(), `"state":"revoked"`) {
		t.Errorf("%d, page %+v: %s", w.Code, r.page, w.Body)
	}
	if strings.Contains(r.log.String(), "20230329701") {
		t.Error("a licence's identifier stands in the log")
	}
}

func TestLicencesRefused(t *testing.T) {
	t.Parallel()
	const issue, change, search = "/api/v1/licences", "/api/v1/licences/changes", "/api/v1/licences/search"
	for name, c := range map[string]struct{ path, body, pointer string }{
		"no item":             {issue, strings.Replace(issueLicence, "civil/marriage-record", "", 1), "/item"},
		"nobody":              {issue, strings.Replace(issueLicence, subject, "", 1), "/subject/id"},
		"a type of nobody":    {issue, strings.Replace(issueLicence, `"11100000000013338W011"`, `"011"`, 1), "/type"},
		"a serial with a dot": {issue, strings.Replace(issueLicence, `"20230329701"`, `"2023.0329"`, 1), "/serial"},
		"over already":        {issue, strings.Replace(issueLicence, `"validTo"`, `"validFrom":"2028-01-01T00:00:00Z","validTo"`, 1), "/validTo"},
		"no fields":           {issue, strings.Replace(issueLicence, `{"field":"spouse_name","value":"陈𬱖"}`, "", 1), "/fields"},
		"wrong check":         {issue, strings.Replace(issueLicence, ".003.Y", ".003.Z", 1), "/replaces"},
		"another licence":     {issue, strings.Replace(issueLicence, `"20230329701"`, `"20230329702"`, 1), "/replaces"},
		"expired by word":     {change, strings.Replace(changeLicence, "suspended", "expired", 1), "/state"},
		"a story":             {change, strings.Replace(changeLicence, "court-order", "he did it", 1), "/reason"},
		"no licence":          {change, strings.Replace(changeLicence, someLicence, "A1", 1), "/id"},
		"nothing":             {search, `{"id":""}`, "/id"},
	} {
		r := newRig(t)
		w := r.call(t, "POST", c.path, c.body)
		if p := problemOf(t, w); w.Code != http.StatusBadRequest || p.Pointer != c.pointer || r.system != "" {
			t.Errorf("%s: %d %+v", name, w.Code, p)
		}
	}
	r := newRig(t)
	for _, path := range []string{issue, change, search} {
		if p := problemOf(t, r.call(t, "POST", path, "", "Authorization", "Bearer "+narrow)); p.Code != exchange.CodeScope {
			t.Errorf("%s without the scope: %+v", path, p)
		}
	}
}
