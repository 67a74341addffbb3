package source_test

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/lookup"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/internal/supply/source/service"
)

func TestRegisterWithDocuments(t *testing.T) {
	t.Parallel()
	x := NewExports(t)
	file := "证件类型,国籍,身份证号,婚姻状况,登记日期,备注\r\n"
	for _, who := range []string{"01,," + Wife().ID, "03,fr,12ab34567", "03,USA,12345678", "港澳居民来往内地通行证,,H5550123401",
		"台胞证,,7257456", "03,法国,99XY11111", "99,,M87654321", "出生医学证明,,Z99****001"} {
		file += who + ",canary,2017-05-20,\r\n"
	}
	x.Write(file, []byte(file))
	attached := func(d *source.Documents) (*department.Sources, error) {
		c, tolerated := x.Config(), 100.0
		table := c.Tables.Items[Marriage]
		table.Options = &source.Options{Documents: d, MaxNobodysPercent: &tolerated}
		c.Tables.Items[Marriage] = table
		return Attach(t, NewKeys(t), c, &Clock{Now: Now()})
	}
	check := func(d *source.Documents, results map[string]error) {
		t.Helper()
		dept, err := attached(d)
		if err != nil {
			t.Fatal(err)
		}
		for key, want := range results {
			subject := normalize.ParseSubject(key, exchange.Synthetic)
			if _, err := dept.Fetch(t.Context(), Permit(t, "minzheng", Marriage), subject); !errors.Is(err, want) {
				t.Errorf("%s: %v, want %v", key, err, want)
			}
		}
	}
	codes := map[source.Literal]source.Literal{"01": "citizen", "03": "passport"}
	check(&source.Documents{Column: "证件类型", Country: "国籍", Codes: codes}, map[string]error{
		Wife().ID:                      nil,
		"passport:FRA:12AB34567":       nil,
		"passport:USA:012345678":       nil, // a spreadsheet has dropped the zero
		"hk_macao_permit:H55501234":    nil,
		"passport:BEL:12AB34567":       source.ErrNoRecord,
		"taiwan_permit:12345678":       source.ErrNoRecord, // the number of somebody's passport
		"taiwan_permit:07257456":       source.ErrQuarantined,
		"passport:FRA:99XY11111":       source.ErrQuarantined, // the country is no code
		"hk_macao_permit:M87654321":    source.ErrQuarantined, // the type is not mapped
		"birth_certificate:Z990000001": source.ErrQuarantined,
	})
	check(&source.Documents{Column: "证件类型", Codes: codes}, map[string]error{
		"passport:BEL:55555AAAA": source.ErrDocument, "hk_macao_permit:H55501234": nil})
	check(nil, map[string]error{Wife().ID: nil, "hk_macao_permit:H00000001": source.ErrDocument})
	for _, bad := range []*source.Documents{{}, {Keys: true},
		{Column: "a", Codes: map[source.Literal]source.Literal{"1": "visa"}}} {
		if _, err := attached(bad); !errors.Is(err, source.ErrMapping) {
			t.Errorf("%+v: %v", bad, err)
		}
	}
}

func TestServiceWithDocuments(t *testing.T) {
	t.Parallel()
	const key = "passport:FRA:12AB34567"
	always := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"code": "0", "data": {"idCard": %q, "status": "x", "registration": {"date": "2017-05-20"},
			"remarks": "", "birthday": "2019/3/1", "guardian": {"birthday": "1990-01-31"}}}`, key)
	}
	keyed := Answering(t, always, func(s *service.Config) {
		q := s.Items[Marriage]
		q.Options = &source.Options{Documents: &source.Documents{Keys: true}}
		q.Ignore = []string{"*"}
		s.Items[Marriage] = q
	})
	wantBirthDates(t, keyed, key, "2019-03-01")
	for _, c := range []struct {
		source *department.Sources
		key    string
		want   error
	}{
		{keyed, key, nil},
		{keyed, "passport:BEL:12AB34567", source.ErrMismatch},
		{Answering(t, always, nil), key, source.ErrDocument},
	} {
		_, err := c.source.Fetch(t.Context(), Permit(t, "minzheng", Marriage), exchange.PersonOf(c.key))
		if !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", c.key, err, c.want)
		}
	}
}

func wantBirthDates(t *testing.T, dept *department.Sources, key string, want ...string) {
	t.Helper()
	var origin lookup.Origin
	ctx := lookup.WithOrigin(t.Context(), &origin)
	_, err := dept.Fetch(ctx, Permit(t, "minzheng", Marriage), exchange.PersonOf(key))
	if err != nil || !slices.Equal(origin.BirthDates, want) {
		t.Errorf("%s: birth dates %q, want %q; %v", key, origin.BirthDates, want, err)
	}
}

func TestExportReportsBirthDatesThatAreNoField(t *testing.T) {
	t.Parallel()
	x := NewExports(t)
	file := "证件类型,身份证号,配偶出生日期,出生日期,婚姻状况,登记日期,备注\r\n"
	for number, born := range map[string]string{"H00000001": "2019年3月1日", "H00000002": "", "H00000003": "2019-02-30"} {
		file += "港澳居民来往内地通行证," + number + ",1990-01-31," + born + ",canary,2017-05-20,\r\n"
	}
	x.Write(file, []byte(file))
	c := x.Config()
	table := c.Tables.Items[Marriage]
	table.Options = &source.Options{Documents: &source.Documents{Column: "证件类型"}}
	c.Tables.Items[Marriage] = table
	dept, err := Attach(t, NewKeys(t), c, &Clock{Now: Now()})
	if err != nil {
		t.Fatal(err)
	}
	wantBirthDates(t, dept, "hk_macao_permit:H00000001", "2019-03-01")
	wantBirthDates(t, dept, "hk_macao_permit:H00000002")
	wantBirthDates(t, dept, "hk_macao_permit:H00000003", lookup.UnreadableDate)
}
