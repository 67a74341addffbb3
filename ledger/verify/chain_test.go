package verify

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// TestLeftOutAccessesShow: whoever exports the accesses about a person cannot leave one out in front of
// the last that is there, whichever it is.
func TestLeftOutAccessesShow(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.story(t)
	about := func(tag byte, month string, outcome exchange.Outcome) uint64 {
		e, _ := access(t, outcome, "11010119900307000X")
		e.Access.HolderTag, e.Access.Epoch = ledger.Tag{tag}, month
		return w.add(t, e)
	}
	all := []uint64{about(8, "2026-03", exchange.Allowed), about(9, "2026-03", exchange.Refused), about(8, "2026-03", exchange.Allowed),
		about(7, "2026-04", exchange.Allowed), about(8, "2026-03", exchange.NoRecord)}
	first, denied, second, later, third := all[0], all[1], all[2], all[3], all[4]
	answers := func(entries []uint64, missing ...uint64) *Chain {
		return &Chain{Holder: "minzheng", Month: "2026-03", Entries: entries, Missing: append([]uint64{}, missing...)}
	}
	refusal := &Chain{Holder: "minzheng", Month: "2026-03", Denied: true, Entries: []uint64{denied}, Missing: []uint64{}}
	after := &Chain{Holder: "minzheng", Month: "2026-04", Entries: []uint64{later}, Missing: []uint64{}}
	for name, c := range map[string]struct {
		entries []uint64
		want    []*Chain
		says    string
	}{
		"all of them": {all, []*Chain{answers([]uint64{first, second, third}), refusal, after},
			"complete up to the last"},
		"without the first": {all[1:], []*Chain{refusal, answers([]uint64{second, third}, first), after},
			"omits at least"},
		"without one in between": {[]uint64{first, third}, []*Chain{answers([]uint64{first, third}, second)},
			"omits at least"},
		"without the last": {[]uint64{first, second}, []*Chain{answers([]uint64{first, second})},
			"complete up to the last"},
		"the last alone": {[]uint64{third}, []*Chain{answers([]uint64{third}, second)}, "omits at least"},
		"no access":      {[]uint64{0}, nil, "Entry 0"},
	} {
		archive, err := Export(engine, w.depts["minzheng"], w.selection(t, c.entries))
		if err != nil {
			t.Fatal(err)
		}
		r, err := Run(archive, w.trust(), nil)
		if diff := cmp.Diff(c.want, r.Chains); err != nil || diff != "" || !strings.Contains(r.Text("en"), c.says) {
			t.Errorf("%s: %v %s\n%s", name, err, diff, r.Text("en"))
		}
	}
}
