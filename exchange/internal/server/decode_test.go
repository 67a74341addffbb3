package server_test

import (
	"encoding/json"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/server"
	"xinqiao/exchange/matches"
)

// requestTypes returns the type of each route's JSON body.
func requestTypes() map[string]any {
	return map[string]any{
		"exchanges": api.Question{}, "watches": api.Question{}, "changes": exchange.ChangeReport{},
		"bureau/changes": server.BureauFile{}, "bureau/replies": server.BureauFile{},
		"cases": api.Application{}, "cases/plan": api.Plan{}, "cases/search": cases.Lookup{},
		"cases/{id}/updates": cases.Update{}, "cases/{id}/withdrawal": cases.Withdrawal{},
		"cases/{id}/progress": cases.Report{}, "cases/{id}/closing": cases.Closing{},
		"authorities": api.Consent{}, "authorities/statement": api.Consent{}, "authorities/notice": api.ToShow{},
		"authorities/search": api.GivenSearch{}, "authorities/{id}/narrowing": api.Narrowing{},
		"authorities/{id}/withdrawal": api.Withdrawal{}, "confirmations/{id}": api.Reply{},
		"endpoints/{system}/{name}": exchange.EndpointCall{},
		"duties":                    api.Duty{}, "deceased": api.Deceased{}, "emergencies": api.Emergency{},
		"court-orders": api.CourtOrder{}, "court-orders/statement": api.CourtOrder{}, "blocks": server.BlockForm{},
		"blocks/{id}/statement": exchange.Lifting{}, "blocks/{id}/lifting": exchange.Lifting{},
		"refusals": exchange.Refusal{}, "refusals/search": exchange.Refusal{}, "refusals/end": api.Reconsidered{},
		"notices/{id}/delivery": exchange.Delivery{}, "notices/{id}/deferral": exchange.Deferral{},
		"corrections": exchange.CorrectionForm{}, "corrections/{id}/answer": exchange.CorrectionRuling{},
		"licences": exchange.LicenceForm{}, "licences/changes": exchange.LicenceChange{},
		"licences/search": api.LicenceSearch{}, "files": exchange.FileForm{},
		"deposits": exchange.DepositForm{}, "deposits/search": api.GivenSearch{},
		"disposals": exchange.DisposalForm{}, "ledger/entries/search": api.LedgerSearch{},
		"matches/{id}/signatures": api.MatchSignatures{}, "matches/{id}/confirmation": matches.ConfirmForm{},
	}
}

// eachField visits every field, map value and array element below s. A body has @ where the schema's value belongs.
func eachField(s *openapi3.Schema, pointer, body string, visit func(pointer, null, absent string, required bool)) {
	with := func(value string) string { return strings.Replace(body, "@", value, 1) }
	for _, part := range slices.Concat(s.AllOf, s.OneOf, s.AnyOf) {
		eachField(part.Value, pointer, body, visit)
	}
	if s.Items != nil {
		visit(pointer+"/0", with("[null]"), with("[]"), true)
		eachField(s.Items.Value, pointer+"/0", with("[@]"), visit)
	}
	fields := maps.Collect(maps.All(s.Properties))
	if values := s.AdditionalProperties.Schema; values != nil {
		fields["year"] = values
	}
	for name, field := range fields {
		visit(pointer+"/"+name, with(`{"`+name+`":null}`), with("{}"), slices.Contains(s.Required, name))
		eachField(field.Value, pointer+"/"+name, with(`{"`+name+`":@}`), visit)
	}
}

func TestNullInEveryRequestField(t *testing.T) {
	t.Parallel()
	doc, err := contract()
	if err != nil {
		t.Fatal(err)
	}
	fields := 0
	for path, item := range doc.Paths.Map() {
		for _, op := range item.Operations() {
			if op.RequestBody == nil || op.RequestBody.Value.Content["application/json"] == nil {
				continue
			}
			typ := reflect.TypeOf(requestTypes()[strings.TrimPrefix(path, "/api/v1/")])
			if typ == nil {
				t.Fatalf("add %s to requestTypes", path)
			}
			schema := op.RequestBody.Value.Content["application/json"].Schema.Value
			eachField(schema, "", "@", func(pointer, null, absent string, required bool) {
				fields++
				got, want := reflect.New(typ).Interface(), reflect.New(typ).Interface()
				if err := server.Decode([]byte(absent), want); err != nil {
					t.Fatalf("%s %s: %v", path, absent, err)
				}
				err := server.Decode([]byte(null), got)
				if !required && (err != nil || !reflect.DeepEqual(got, want)) {
					t.Errorf("%s: %s differs from %s: %v", path, null, absent, err)
				}
				if required && (err == nil || !strings.Contains(err.Error(), pointer+" is missing")) {
					t.Errorf("%s %s: got %v, want a missing field", path, null, err)
				}
			})
		}
	}
	if fields < 500 {
		t.Errorf("visited only %d fields", fields)
	}
}

func TestNullsLeaveTheRestUnchanged(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	ask := func(fields string) exchange.Question {
		body := `{"subjectName":"陈𬱖 <null>",` + fields + question[1:]
		if w := r.call(t, "POST", "/api/v1/exchanges", body); w.Code != http.StatusOK {
			t.Fatalf("%d %s", w.Code, w.Body)
		}
		return r.question
	}
	got := ask(`"supervisor":null,"signatures":null,"deferral":null,"params":{"year":"2025","month":null},`)
	if want := ask(`"params":{"year":"2025"},`); !reflect.DeepEqual(got, want) || got.SubjectName != "陈𬱖 <null>" {
		t.Errorf("got %+v, want %+v", got, want)
	}
	for _, twice := range []string{`{"subjectName":"a","subjectName":null}`, `{"params":{"year":null,"year":"1"}}`} {
		if err := server.Decode([]byte(twice), new(api.Question)); err == nil {
			t.Errorf("%s was accepted", twice)
		}
	}
}

func TestUnknownFieldIsNamed(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for name, want := range map[string]string{
		"idCard2": "idCard2", "姓名": "姓名", "a\n\x1b\u202e": `a\n\x1b\u202e`, "E１２３-４５６": "E***-***",
		subject: strings.Repeat("*", 17), strings.Repeat("长", 9000): strings.Repeat("长", 64) + `…"`,
	} {
		key, err := json.Marshal(name)
		if err != nil {
			t.Fatal(err)
		}
		for parent, body := range map[string]string{
			"/": `{@:1}`, "/fields/0/": `{"fields":[{@:null}]}`, "/params/": `{"params":{@:"1"}}`,
		} {
			w := r.call(t, "POST", "/api/v1/exchanges", strings.Replace(body, "@", string(key), 1))
			if p := problemOf(t, w); w.Code != http.StatusBadRequest || !strings.Contains(p.Detail, `"`+parent+want) {
				t.Errorf("got %d %s, want the name %s", w.Code, p.Detail, parent+want)
			}
			if strings.Contains(w.Body.String(), subject) || strings.Contains(r.log.String(), want) {
				t.Errorf("%s: an identifier was returned, or the name was logged", want)
			}
		}
	}
}

func TestBadTimeNamesTheFormat(t *testing.T) {
	t.Parallel()
	const notText = `763401600000|[1994,3,12]|{"year":1994}`
	for _, c := range []struct{ route, body, values, want string }{
		{"duties", `{"notAfter":@}`, notText + `|"2026-03-01T09:30"|"2026-03-01T01:30:00.000+0000"`, "RFC 3339"},
		{"licences", `{"validTo":@}`, notText + `|"2026-03-01"|""`, "RFC 3339"},
		{"exchanges", `{"subject":{"birthDate":@}}`, notText, "YYYY-MM-DD"},
		{"exchanges", `{"fields":[{"expect":@}]}`, notText, "YYYY-MM-DD"},
	} {
		for value := range strings.SplitSeq(c.values, "|") {
			body := strings.Replace(c.body, "@", value, 1)
			err := server.Decode([]byte(body), reflect.New(reflect.TypeOf(requestTypes()[c.route])).Interface())
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s: got %v, want %s", body, err, c.want)
			}
		}
	}
}

func TestDamagedNameIsRefused(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for name, whole := range map[string]bool{
		"陈?": false, "陈？": false, "Jos?": false, "陈\ufffd": false, "å¼\u00a0ä¸‰": false, "陈&#183382;": false,
		"陈𬱖": true, "José Müller": true, "阿依古丽·买买提": true, "陈\ue863": true, "Иван": true,
	} {
		w := r.call(t, "POST", "/api/v1/exchanges", `{"subjectName":"`+name+`",`+question[1:])
		if (w.Code == http.StatusOK) != whole || !whole && problemOf(t, w).Pointer != "/subjectName" {
			t.Errorf("%s: %d %s", name, w.Code, w.Body)
		}
	}
}
