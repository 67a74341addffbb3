package server_test

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/matches"
)

// jsonFields returns the types of a struct's JSON fields. A later field hides an embedded one.
func jsonFields(t reflect.Type) map[string]reflect.Type {
	fields := map[string]reflect.Type{}
	for f := range t.Fields() {
		if f.Anonymous {
			maps.Copy(fields, jsonFields(f.Type))
		} else if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" {
			fields[name] = f.Type
		}
	}
	return fields
}

func compareFields(t *testing.T, at string, typ reflect.Type, s *openapi3.Schema) {
	t.Helper()
	switch {
	case len(s.AllOf) > 0:
		compareFields(t, at, typ, s.AllOf[0].Value)
	case typ.Kind() == reflect.Pointer:
		compareFields(t, at, typ.Elem(), s)
	case typ.Kind() == reflect.Slice && s.Items != nil:
		compareFields(t, at, typ.Elem(), s.Items.Value)
	case typ == reflect.TypeFor[api.Deputy](): // one type for three schemas
	case typ.Kind() == reflect.Struct && s.Type.Is("object"):
		fields := jsonFields(typ)
		got, want := slices.Sorted(maps.Keys(s.Properties)), slices.Sorted(maps.Keys(fields))
		if !slices.Equal(got, want) {
			t.Errorf("%s: the contract has %v, and %s has %v", at, got, typ, want)
			return
		}
		for name, field := range fields {
			compareFields(t, at+"/"+name, field, s.Properties[name].Value)
		}
	}
}

func TestContractHasEveryField(t *testing.T) {
	t.Parallel()
	doc, err := contract()
	if err != nil {
		t.Fatal(err)
	}
	for name, v := range map[string]any{
		"CasePlan": api.Plan{}, "CaseApplication": api.Application{}, "CaseUpdate": cases.Update{},
		"LineWithdrawal": cases.Withdrawal{}, "StepReport": cases.Report{}, "CaseClosing": cases.Closing{},
		"CaseLookup": cases.Lookup{}, "CaseReport": api.Case{}, "CasePage": api.CasePage{},
		"CaseProgress": cases.Progress{}, "DepositForm": exchange.DepositForm{}, "Deposit": exchange.Deposit{},
		"Question": api.Question{}, "Consent": api.Consent{}, "Duty": api.Duty{}, "OwedNotice": api.OwedNotice{},
		"Manifest": exchange.Manifest{}, "MatchForm": matches.Form{}, "MatchConfirmForm": matches.ConfirmForm{},
	} {
		compareFields(t, name, reflect.TypeOf(v), doc.Components.Schemas[name].Value)
	}
}
