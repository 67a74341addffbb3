package lifecycle

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/lang"
)

func TestCheck(t *testing.T) {
	t.Parallel()
	text := lang.Text{EN: "notes", ZH: "笔记"}
	for want, change := range map[string]func(*Owner, *records.Declaration){
		"":                       func(*Owner, *records.Declaration) {},
		`"note" has no owner`:    func(o *Owner, _ *records.Declaration) { o.Kinds = []string{"other"} },
		"does not say whether":   func(o *Owner, _ *records.Declaration) { o.Restore = 0 },
		"in both languages":      func(o *Owner, _ *records.Declaration) { o.After.ZH = "" },
		"no function Reconcile":  func(o *Owner, _ *records.Declaration) { o.Restore = Held },
		"no function Erase":      func(o *Owner, _ *records.Declaration) { o.Erase = nil },
		"no function Expire":     func(o *Owner, _ *records.Declaration) { o.Expire = nil },
		"does not say how often": func(o *Owner, _ *records.Declaration) { o.Every = 0 },
		"no function Dispose":    func(_ *Owner, d *records.Declaration) { d.Retention = records.UntilDisposed },
		"needs a retention rule": func(_ *Owner, d *records.Declaration) { d.Retention = 0 },
		"no table declares":      func(_ *Owner, d *records.Declaration) { d.Kind = "other" },
	} {
		owner := Owner{Kinds: []string{"note"}, Restore: Lost, Name: text, After: text, Every: time.Hour,
			Expire: func(context.Context) error { return nil }, Erase: func(Access) error { return nil }}
		table := records.Declaration{Kind: "note", Retention: records.UntilExpired, Erasure: records.Deleted}
		change(&owner, &table)
		var r Registry
		r.Add(owner)
		err := r.Check([]string{"note"}, []records.Declaration{table})
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestEraseLastWaitsForAllOthers(t *testing.T) {
	t.Parallel()
	var calls []string
	failure := errors.New("disk full")
	call := func(name string, err *error) func(Access) error {
		return func(Access) error {
			calls = append(calls, name)
			return *err
		}
	}
	var r Registry
	r.Add(Owner{EraseLast: call("last", new(error))}, Owner{Erase: call("a", &failure)},
		Owner{Erase: call("b", new(error))})
	if err := r.Erase(Access{}); !errors.Is(err, failure) {
		t.Errorf("got %v", err)
	}
	failure = nil
	if err := r.Erase(Access{}); err != nil || !slices.Equal(calls, []string{"a", "b", "a", "b", "last"}) {
		t.Errorf("calls: %v, %v", calls, err)
	}
}
