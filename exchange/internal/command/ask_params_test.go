package command

import (
	"encoding/json"
	"strings"
	"testing"

	"xinqiao/exchange/internal/command/internal/apiform"
	"xinqiao/exchange/internal/command/internal/askbatch"
)

func TestAskParams(t *testing.T) {
	t.Parallel()
	params, err := apiform.ParseParams([]string{"year=2025"})
	bodies := []json.RawMessage{[]byte(`{"item": "tax/income", "params": {"year": "2020", "months": "2025-01/2025-02"}}`)}
	if err == nil {
		err = askbatch.WithParams(bodies, params)
	}
	if err != nil {
		t.Fatal(err)
	}
	duty, err := askbatch.DutyOf(bodies[0], map[string]any{"params": nil})
	if want := `"params":{"tax/income":{"months":"2025-01/2025-02","year":"2025"}}`; err != nil ||
		!strings.Contains(string(duty), want) {
		t.Errorf("the duty is %s, %v", duty, err)
	}
	for _, flags := range [][]string{{"year"}, {"year=25"}, {"year=2024", "year=2025"}} {
		if _, err := apiform.ParseParams(flags); err == nil {
			t.Errorf("%q was accepted", flags)
		}
	}
	bodies[0] = []byte(`{"params": null}`)
	if err := askbatch.WithParams(bodies, params); err != nil || string(bodies[0]) != `{"params":{"year":"2025"}}` {
		t.Errorf("null params became %s, %v", bodies[0], err)
	}
	for _, body := range []string{"null", "[]", `{"params": 1}`} {
		if askbatch.WithParams([]json.RawMessage{[]byte(body)}, params) == nil {
			t.Errorf("%s was accepted", body)
		}
	}
}
