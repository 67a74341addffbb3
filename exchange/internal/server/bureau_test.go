package server_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/exchange/internal/server"
)

const bureauToken = "the-token-of-the-data-bureau-0123456789"

// echoBureau returns the size of each change, and refuses an empty one.
type echoBureau struct{}

func (echoBureau) Inbox(context.Context) (any, error) { return struct{}{}, nil }

func (echoBureau) Submit(_ context.Context, order []byte) (any, error) {
	if len(order) == 0 {
		return nil, fmt.Errorf("%w: it is empty", governance.ErrOrder)
	}
	return []map[string]int{{"bytes": len(order)}}, nil
}

func (echoBureau) Deliver(context.Context, []byte) (any, error) { return struct{}{}, nil }

func bureauSystem(scopes ...server.Scope) server.System {
	return server.System{Name: "bureau", TokenHash: gm.Emmansun().Sum([]byte(bureauToken)),
		Expires: noon.Add(time.Hour), Scopes: scopes}
}

func newBureauRig(t *testing.T) *rig {
	return newRig(t, func(c *server.Config) {
		c.Systems = append(c.Systems, bureauSystem(server.ScopeBureau))
		c.Bureau = echoBureau{}
		c.Overview = func(context.Context, string) (overview.Collected, error) { return overview.Collected{}, nil }
	})
}

func TestBureauUsesOnlyItsOwnRoutes(t *testing.T) {
	t.Parallel()
	r := newBureauRig(t)
	wildcard := regexp.MustCompile(`\{[^}]*\}`)
	for _, route := range server.RouteList() {
		method, path, _ := strings.Cut(wildcard.ReplaceAllString(route, someID), " ")
		body := ""
		if method == http.MethodPost {
			body = `{"file": "AA=="}`
		}
		if path == "/api/v1/bureau/overview" {
			path += "?challenge=c"
		}
		asBureau := r.call(t, method, path, body, "Authorization", "Bearer "+bureauToken)
		switch {
		case path == "/api/v1/openapi.yaml":
		case strings.HasPrefix(path, "/api/v1/bureau/"):
			if other := r.call(t, method, path, body); asBureau.Code != http.StatusOK ||
				other.Code != http.StatusForbidden {
				t.Errorf("%s: status %d for the bureau, and %d with every other scope", route, asBureau.Code,
					other.Code)
			}
		case asBureau.Code != http.StatusForbidden || !strings.Contains(asBureau.Body.String(),
			string(exchange.CodeScope)):
			t.Errorf("%s: status %d for the bureau: %s", route, asBureau.Code, asBureau.Body)
		}
	}
	if err := r.handler.Admit([]server.System{bureauSystem(server.ScopeBureau, server.ScopeLedger)}); err == nil {
		t.Error("a system has the scope bureau and another")
	}
}

func TestBureauSubmitsChangesOfEverySize(t *testing.T) {
	t.Parallel()
	r := newBureauRig(t)
	for size, want := range map[int]string{0: "it is empty", governance.MaxOrder: fmt.Sprint(governance.MaxOrder),
		2 * governance.MaxOrder: string(exchange.CodeTooLarge)} {
		body, _ := json.Marshal(map[string][]byte{"file": make([]byte, size)})
		w := r.call(t, "POST", "/api/v1/bureau/changes", string(body), "Authorization", "Bearer "+bureauToken)
		if !strings.Contains(w.Body.String(), want) {
			t.Errorf("%d bytes: status %d: %s", size, w.Code, w.Body)
		}
	}
}
