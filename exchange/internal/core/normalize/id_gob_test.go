package normalize

import (
	"testing"

	"xinqiao/exchange"
)

func FuzzIDGob(f *testing.F) {
	for _, raw := range []string{"", "990102198808080037", "9.90102E+17", "990102********0037", "a\"\\\n\xff 测"} {
		f.Add(raw)
	}
	f.Fuzz(func(t *testing.T, raw string) {
		var got ID
		_ = got.GobDecode([]byte(raw)) // must not panic
		want := ParseID(exchange.Person, raw, exchange.Real)
		encoded, _ := want.GobEncode()
		if err := got.GobDecode(encoded); err != nil || got != want {
			t.Errorf("got %+v, %v; want %+v", got, err, want)
		}
	})
}
