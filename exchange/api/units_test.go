package api_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// TestUnitsAreConfined: a unit's system is let in only with what confines it, and for nothing
// that is the whole department's.
func TestUnitsAreConfined(t *testing.T) {
	t.Parallel()
	var full api.Config
	r := newRig(t, func(c *api.Config) { full = *c })
	town := api.System{Name: "town", TokenHash: [32]byte{1}, Expires: noon, Unit: "城关镇"}
	for scope, want := range map[api.Scope]bool{api.ScopeExchange: true, api.ScopeConsent: true, api.ScopePortal: true, api.ScopeDuty: true, api.ScopeCatalogue: true, api.ScopeLedger: true,
		api.ScopeNotice: true, api.ScopeEmergency: false, api.ScopeCorrection: false, api.ScopeDisposal: false, api.ScopeLicence: false} {
		cfg := full
		town.Scopes = []api.Scope{scope}
		cfg.Systems = []api.System{town}
		if _, err := api.New(cfg); err == nil {
			t.Errorf("a unit's system without what confines it is accepted")
		}
		cfg.Unit = func(exchange.Unit) api.Unit { return r }
		if _, err := api.New(cfg); (err == nil) != want {
			t.Errorf("a unit's system with the scope %s: %v", scope, err)
		}
	}
}

const towns = "Bearer a-token-of-the-town"

// withTown adds the system of a unit.
func withTown(c *api.Config) {
	c.MaxInFlight = 8
	c.Systems = append(c.Systems, api.System{Name: "town", TokenHash: c.Engine.Sum([]byte(strings.TrimPrefix(towns, "Bearer "))), Expires: noon.Add(time.Hour), Unit: "城关镇",
		Scopes: []api.Scope{api.ScopeExchange, api.ScopeCatalogue}})
	c.Unit = func(exchange.Unit) api.Unit { return c.Exchanges.(api.Unit) }
}

// TestUnitLeavesRoomForFiles: a unit that takes its files slowly keeps no other from theirs.
func TestUnitLeavesRoomForFiles(t *testing.T) {
	t.Parallel()
	const path = "/api/v1/exchanges/" + someID + "/files/scan"
	r := newRig(t, withTown)
	var second, others int
	department := func() {
		r.file.then = nil
		others = r.call(t, "GET", path, "").Code
	}
	r.file.then = func() {
		r.file.then = department // under as many of the unit's as there can be
		second = r.call(t, "GET", path, "", "Authorization", towns).Code
		if others == 0 {
			department()
		}
	}
	if w := r.call(t, "GET", path, "", "Authorization", towns); w.Code != http.StatusOK || second != http.StatusServiceUnavailable || others != http.StatusOK {
		t.Errorf("the unit gets %d, then %d, and the department %d", w.Code, second, others)
	}
	if w := r.call(t, "GET", path, "", "Authorization", towns); w.Code != http.StatusOK {
		t.Errorf("afterwards: %d", w.Code)
	}
}
