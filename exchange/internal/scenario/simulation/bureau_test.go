//go:build long && !race

package simulation

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/renewal"
)

// bureauToken is that of the data bureau, which connects to the centre's node.
const bureauToken = "the-token-of-the-data-bureau-0123456789"

// asBureau reads a route of the data bureau, or posts a file to it.
func asBureau[Out any](s *simulation, route string, file []byte) (out Out) {
	method, body := http.MethodGet, []byte(nil)
	if file != nil {
		method, body = http.MethodPost, must(json.Marshal(map[string][]byte{"file": file}))
	}
	status, response := s.Call(s.t, exchange.Dept(s.active[centre]), method, "/api/v1/bureau/"+route, "", body,
		"Authorization", "Bearer "+bureauToken)
	if status != http.StatusOK {
		check(fmt.Errorf("%s: status %d: %s", route, status, response))
	}
	check(json.Unmarshal(response, &out))
	return out
}

// renewByRequest takes a department's request to the authority and the reply back, through the API or the socket.
func (s *simulation) renewByRequest(st step) {
	s.renewAround(st, func(dept string) {
		active := exchange.Dept(s.active[dept])
		request := s.RequestRenewal(s.t, active)
		offered := func(in admin.Inbox) bool {
			return slices.ContainsFunc(in.Renewals, func(r []byte) bool { return bytes.Equal(r, request) })
		}
		if offered(must(call(s.town, centre, admin.FetchInbox, admin.None{}))) {
			s.violate(truthful, "a request is offered before the keyring was copied", dept)
		}
		s.ConfirmRenewal(s.t, active)
		if in := asBureau[admin.Inbox](s, "inbox", nil); !offered(in) {
			s.violate(truthful, "the inbox lacks a confirmed request", in.Silent)
		}
		reply := s.SignRenewal(s.t, request)
		outcomes := []renewal.Outcome{asBureau[admin.Delivered](s, "replies", reply).Outcome,
			must(call(s.town, centre, admin.DeliverRenewal, reply)).Outcome,
			must(call(s.town, dept, admin.InstallRenewal, reply))}
		want := []renewal.Outcome{renewal.Installed, renewal.AlreadyInstalled, renewal.AlreadyInstalled}
		if !slices.Equal(outcomes, want) {
			s.violate(recorded, "a reply was not installed exactly once", outcomes)
		}
	})
}
