package node_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// rosters changes who of a department may ask, while others of it go on asking: whoever is
// taken out or suspended is denied at once, and nobody else notices.
func rosters(t *testing.T, n *network) {
	const gone, came, promoted exchange.Operator = "op-0900", "op-0901", "op-0902"
	here := n.Nodes[demodata.Zhujian]
	was := n.Config(t, demodata.Zhujian).Operators
	sign := func(now []host.Operator, at time.Time) {
		t.Helper()
		s, err := here.Components().Publisher.RuleSnapshot(soon(t))
		if err != nil {
			t.Fatal(err)
		}
		if err := n.Site(demodata.Zhujian).SignRoster(now, s, at); err != nil {
			t.Fatal(err)
		}
	}
	republish := func(now []host.Operator) {
		t.Helper()
		sign(now, nodetest.Now())
		if list, err := here.Components().Publisher.PublishRoster(soon(t)); err != nil || len(list) != 1 ||
			!list[0].Changed {
			t.Errorf("%+v, %v", list, err)
		}
	}
	asks := func(o exchange.Operator, number exchange.Case) exchange.Answer {
		q := question(demo.Wife(), number, n.consent(t, form(demo.Wife(), number, 3)).ID)
		q.Operator = o
		return n.ask(t, demodata.Zhujian, q)
	}
	allowed := func(o exchange.Operator, number exchange.Case, want bool) {
		t.Helper()
		a := asks(o, number)
		if want && a.Outcome != exchange.Allowed || !want && (a.Outcome != exchange.Refused || !has(a.Reasons, exchange.DenyOperator)) {
			t.Errorf("%s: %s for %v", o, a.Outcome, a.Reasons)
		}
	}
	republish(append(slices.Clone(was), host.Operator{ID: gone, Role: "case_handler"}))
	allowed(gone, "ZJ-ROSTER-1", true)
	allowed(came, "ZJ-ROSTER-2", false)

	var stop atomic.Bool
	wait := n.load(t, &stop)
	republish(append(slices.Clone(was), host.Operator{ID: came, Role: "case_handler"}))
	allowed(gone, "ZJ-ROSTER-3", false)
	allowed(came, "ZJ-ROSTER-4", true)
	for _, role := range []exchange.Role{"reviewer", "supervisor"} { // neither is published
		sign(append(slices.Clone(was), host.Operator{ID: came, Role: role}), nodetest.Now())
	}
	suspendedFromAfar(t, n, admin.Suspension{Operators: []exchange.Operator{came, "op-9999"}}, came)
	allowed(came, "ZJ-ROSTER-5", false)
	if _, err := here.Components().Publisher.Suspend(soon(t), admin.Suspension{Operators: []exchange.Operator{came}}); !errors.Is(err, publish.ErrNobody) {
		t.Errorf("suspended again: %v", err)
	}
	republish(append(slices.Clone(was), host.Operator{ID: came, Role: "case_handler"}))
	allowed(came, "ZJ-ROSTER-8", false)
	republish(was)
	republish(append(slices.Clone(was), host.Operator{ID: came, Role: "case_handler"},
		host.Operator{ID: gone, Role: "reviewer"}))
	allowed(came, "ZJ-ROSTER-9", false)
	n.reinstate(t, came, host.Operator{ID: came, Role: "case_handler"})
	allowed(came, "ZJ-ROSTER-6", true)
	// Signed elsewhere before a suspension, in another role, and published after it.
	republish(append(slices.Clone(was), host.Operator{ID: promoted, Role: "reviewer"}))
	held := n.rosterFiles(t)
	sign(append(slices.Clone(was), host.Operator{ID: promoted, Role: "case_handler"}), nodetest.Now())
	waits := n.rosterFiles(t)
	held.write(t)
	if _, err := here.Components().Publisher.Suspend(soon(t), admin.Suspension{Operators: []exchange.Operator{promoted}}); err != nil {
		t.Error(err)
	}
	waits.write(t)
	if list, err := here.Components().Publisher.PublishRoster(soon(t)); err != nil || len(list) != 1 ||
		!list[0].Changed {
		t.Errorf("%+v, %v", list, err)
	}
	allowed(promoted, "ZJ-ROSTER-7", false)
	n.reinstate(t, promoted, host.Operator{ID: promoted, Role: "case_handler"}) // the scenario runs twice
	republish(was)
	stop.Store(true)
	if answers := wait(); len(answers) == 0 {
		t.Error("nobody asked meanwhile")
	}
}

// reinstate publishes a roster of housing's operators and more, which lifts a suspension.
func (n *network) reinstate(t *testing.T, id exchange.Operator, more ...host.Operator) {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	cfg := n.Config(t, demodata.Zhujian)
	cfg.Operators = append(cfg.Operators, more...)
	s, err := n.Nodes[demodata.Zhujian].Components().Publisher.RuleSnapshot(soon(t))
	check(err)
	for _, role := range []string{"owner", "security"} {
		dir := filepath.Join(filepath.Dir(n.Site(demodata.Zhujian).Config), role)
		passphrase, err := os.ReadFile(filepath.Join(dir, "passphrase"))
		check(err)
		keys, err := keyring.Open(filepath.Join(dir, "keys.xq"), passphrase, gm.Emmansun())
		check(err)
		next, err := host.NextRoster(gm.Emmansun(), cfg, s, nodetest.Now(), nodetest.Now().AddDate(1, 0, 0),
			id)
		check(err)
		next.ConfirmRevived() // one of more may have been removed by another scenario
		check(errors.Join(next.Sign(keys), keys.Close()))
	}
	_, err = n.Nodes[demodata.Zhujian].Components().Publisher.PublishRoster(soon(t))
	check(err)
}

// signedFiles are those that administrators hand on, by their paths.
type signedFiles map[string][]byte

func (n *network) rosterFiles(t *testing.T) signedFiles {
	t.Helper()
	files := signedFiles{}
	for _, name := range []string{"roster.signed", "roster.tickets"} {
		path := filepath.Join(filepath.Dir(n.Site(demodata.Zhujian).Config), "rules", name)
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		files[path] = text
	}
	return files
}

func (f signedFiles) write(t *testing.T) {
	t.Helper()
	for path, text := range f {
		if err := os.WriteFile(path, text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// otherwise hands requests on with something else to be done than was signed.
type otherwise struct {
	http.RoundTripper
	about string
}

func (o otherwise) RoundTrip(r *http.Request) (*http.Response, error) {
	said := map[string]any{}
	if err := json.NewDecoder(r.Body).Decode(&said); err != nil {
		return nil, err
	}
	if said["about"] != nil {
		said["about"] = []byte(o.about)
	}
	body, err := json.Marshal(said)
	if err != nil {
		return nil, err
	}
	r = r.Clone(r.Context())
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	return o.RoundTripper.RoundTrip(r)
}

// suspendedFromAfar has an administrator suspend people who runs no node, after others have tried:
// another department's, and somebody on the way who would have others suspended.
func suspendedFromAfar(t *testing.T, n *network, who admin.Suspension, want exchange.Operator) {
	t.Helper()
	site, other := n.Site(demodata.Zhujian), n.Site(demodata.Minzheng)
	other.URL = site.URL
	if gone, err := other.Suspend(soon(t), n.HTTP, exchange.SecurityAdmin, who); err == nil {
		t.Errorf("another department's administrator suspends %v", gone)
	}
	changed := &http.Client{Transport: otherwise{n.HTTP.Transport, `{"operators":["op-0417"]}`}}
	if gone, err := site.Suspend(soon(t), changed, exchange.AuditAdmin, who); err == nil {
		t.Errorf("%v are suspended, whom nobody has named", gone)
	}
	if gone, err := site.Suspend(soon(t), n.HTTP, exchange.AuditAdmin, who); err != nil || !slices.Equal(gone, []exchange.Operator{want}) {
		t.Errorf("suspended are %v: %v", gone, err)
	}
}
