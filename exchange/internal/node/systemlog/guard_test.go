package systemlog

import (
	"reflect"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/server"
)

func TestJudge(t *testing.T) {
	t.Parallel()
	current, earlier, end := [8]byte{1}, [8]byte{2}, time.Now().Add(time.Hour).Truncate(time.Second).UTC()
	want := server.System{Name: "counter", Scopes: []server.Scope{server.ScopeExchange}, Expires: end, Rate: 5, Unit: "east"}
	state := guardState{Tags: [][8]byte{current, earlier}, Recorded: snapshot{Systems: []system{
		{Name: want.Name, Tag: current, Scopes: want.Scopes, Expires: end.Unix(), Rate: want.Rate, Unit: want.Unit}}}}
	for name, c := range map[string]struct {
		tag    [8]byte
		edit   func(*server.System)
		reason admin.HoldReason
	}{
		"unchanged":  {current, func(*server.System) {}, ""},
		"widened":    {current, func(s *server.System) { s.Rate-- }, ""},
		"replaced":   {earlier, func(*server.System) {}, admin.HoldReplaced},
		"removed":    {earlier, func(s *server.System) { s.Name = "gone" }, admin.HoldRemoved},
		"unrecorded": {[8]byte{3}, func(*server.System) {}, admin.HoldUnrecorded},
		"scopes":     {current, func(s *server.System) { s.Scopes = append(s.Scopes, "ledger") }, admin.HoldNarrowed},
		"expiry":     {current, func(s *server.System) { s.Expires = end.Add(time.Second) }, admin.HoldNarrowed},
		"rate":       {current, func(s *server.System) { s.Rate++ }, admin.HoldNarrowed},
		"unit":       {current, func(s *server.System) { s.Unit = "" }, admin.HoldNarrowed},
	} {
		restored := want
		c.edit(&restored)
		got, reason := state.evaluate(restored, c.tag)
		if reason != c.reason || reason == admin.HoldNarrowed && !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %q and %+v, want %q", name, reason, got, c.reason)
		}
	}
	kept := exchange.Endpoint{Name: "kept"}
	older := exchange.Endpoint{Name: "edited", Allowed: "older"}
	state.Recorded.Systems[0].Endpoints = tagsOf([]exchange.Endpoint{kept, {Name: "edited", Allowed: "newer"}})
	want.Endpoints = []exchange.Endpoint{kept, older}
	if got, reason := state.evaluate(want, current); reason != admin.HoldNarrowed || len(got.Endpoints) != 1 ||
		!reflect.DeepEqual(got.WithheldEndpoints, []exchange.Endpoint{older}) {
		t.Errorf("an older template: got %q and %+v", reason, got)
	}
	if _, reason := (guardState{}).evaluate(want, current); reason != admin.HoldUnrecorded {
		t.Errorf("without the feature systems: %q", reason)
	}
}
