package server_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/server"
)

// TestUnitsAreConfined: a unit's system is let in only with what confines it, and for nothing
// that is the whole department's.
func TestUnitsAreConfined(t *testing.T) {
	t.Parallel()
	var full server.Config
	r := newRig(t, func(c *server.Config) { full = *c })
	town := server.System{Name: "town", TokenHash: [32]byte{1}, Expires: noon, Unit: "城关镇"}
	for scope, want := range map[server.Scope]bool{server.ScopeExchange: true, server.ScopeConsent: true, server.ScopePortal: true, server.ScopeDuty: true, server.ScopeCatalogue: true, server.ScopeLedger: true,
		server.ScopeNotice: true, server.ScopeEmergency: false, server.ScopeCorrection: false, server.ScopeDisposal: false, server.ScopeLicence: false} {
		cfg := full
		town.Scopes = []server.Scope{scope}
		cfg.Systems = []server.System{town}
		if _, err := server.New(cfg); err == nil {
			t.Errorf("a unit's system without what confines it is accepted")
		}
		cfg.Unit = func(exchange.Unit) server.Unit { return r }
		if _, err := server.New(cfg); (err == nil) != want {
			t.Errorf("a unit's system with the scope %s: %v", scope, err)
		}
	}
}

const towns = "Bearer a-token-of-the-town"

// withTown adds the system of a unit.
func withTown(c *server.Config) {
	c.MaxInFlight = 8
	c.Systems = append(c.Systems, server.System{Name: "town", TokenHash: c.Engine.Sum([]byte(strings.TrimPrefix(towns, "Bearer "))), Expires: noon.Add(time.Hour), Unit: "城关镇",
		Scopes: []server.Scope{server.ScopeExchange, server.ScopeCatalogue}})
	c.Unit = func(exchange.Unit) server.Unit { return c.Exchanges.(server.Unit) }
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
