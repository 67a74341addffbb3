package server_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
	"xinqiao/exchange/internal/server"
)

// FuzzDecode: whatever Decode accepts has one meaning. Written out and read
// again it is the same, and every refusal is a classified error.
func FuzzDecode(f *testing.F) {
	for _, seed := range []string{question, consent, `{"subjectName":"李秀英","fields":[]}`, `{}`, `{"holder":"a","holder":"b"}`, `{"fields":[{"field":"\ud83d\ude00"}]}`, `[[[[`, "\xff", `{"subject":null}`,
		`{"fields":[],"deferral":null,"params":{"year":null,"month":"1"}}`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		var q, again api.Question
		if err := server.Decode(raw, &q); err != nil {
			if k := exchange.KindOf(err); k != exchange.Invalid {
				t.Fatalf("refused as %v", k)
			}
			return
		}
		strict := json.NewDecoder(bytes.NewReader(raw))
		strict.DisallowUnknownFields()
		var oracle api.Question
		var nullable struct{ Params map[string]*string }
		err := errors.Join(strict.Decode(&oracle), json.Unmarshal(raw, &nullable))
		maps.DeleteFunc(oracle.Params, func(name, _ string) bool { return nullable.Params[name] == nil })
		if err != nil || !cmp.Equal(q, oracle) {
			t.Fatalf("the standard decoder sees something else: %v", err)
		}
		if q.Fields == nil {
			return // would be written as null
		}
		for _, v := range q.Fields {
			if v.Mode == exchange.Never {
				return // does not survive omission, and Check refuses it
			}
		}
		out, err := json.Marshal(q)
		if err != nil {
			t.Fatal(err)
		}
		if err := server.Decode(out, &again); err != nil {
			t.Fatalf("its own output is refused: %v", err)
		}
		if !cmp.Equal(q, again, cmpopts.EquateEmpty()) {
			t.Fatal("reading twice gives two meanings")
		}
	})
}
