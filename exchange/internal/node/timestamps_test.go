package node_test

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"xinqiao/crypto/rfc3161"
	"xinqiao/crypto/rfc3161/tsatest"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/node/stamping"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/rejudge"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/timestamp"
	"xinqiao/ledger/verify"
)

// A stampingNode is a department of a network with its time-stamping authority.
type stampingNode struct {
	*network
	dept      exchange.Dept
	authority *tsatest.Authority
	settings  stamping.Authority

	hang, hanging atomic.Bool
}

func (n *network) stamping(t *testing.T, dept exchange.Dept) *stampingNode {
	s := &stampingNode{network: n, dept: dept,
		authority: tsatest.New(tsatest.Config{Now: n.Now, Algorithm: tsatest.SM2})}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !s.hang.Load() {
			s.authority.ServeHTTP(w, r)
			return
		}
		io.Copy(io.Discard, r.Body) // only then does the server notice that the node has gone
		s.hanging.Store(true)
		<-r.Context().Done()
	}))
	t.Cleanup(server.Close)
	s.settings = stamping.Authority{URL: server.URL, Root: filepath.Join(t.TempDir(), "tsa.pem"), Hash: "sm3",
		Interval: time.Second}
	got(0, os.WriteFile(s.settings.Root, s.authority.Root, 0o600))(t)
	return s
}

func (s *stampingNode) configure(c *host.Config) {
	if c.Department == s.dept {
		c.Timestamps = new(s.settings)
	}
}

// dates waits for the stamp file of some evidence, and checks both as xqverify does.
func (s *stampingNode) dates(t *testing.T, evidence []byte) (stamp []byte) {
	t.Helper()
	file := bytes.NewReader(evidence)
	position := got(verify.ReadPosition(file, file.Size()))(t)
	wait.For(t, "the evidence is stamped", func() (err error) {
		stamp, err = s.Clients[s.dept].Timestamp(soon(t), position.Checkpoint.Size, position.Newest)
		return err
	})
	trust := mustRead(t, filepath.Join(s.Dir, "trust.json"))
	report := got(rejudge.CheckWith(file, file.Size(), trust, verify.Options{Now: s.Now()}))(t)
	if dating := report.Date(stamp, got(rfc3161.ParseRoots(s.authority.Root))(t), s.Now()); !dating.Valid() {
		t.Errorf("the stamp file gives no date: %+v", dating)
	}
	return stamp
}

// beforeBackup dates a response, and leaves the authority hanging. The function that it returns checks a node that was
// restored from a later backup.
func (s *stampingNode) beforeBackup(t *testing.T, a exchange.Answer) (restored func(*testing.T)) {
	t.Helper()
	system := s.Clients[s.dept]
	evidence := got(system.Evidence(soon(t), a.Receipt.Index))(t)
	stamp := s.dates(t, evidence)
	s.dates(t, got(system.ResponseCertificate(soon(t), a.ID, "en"))(t))
	_, err := s.Clients[demodata.Minzheng].Timestamp(soon(t), 1, 0)
	if err == nil || exchange.AsError(err).Code != exchange.CodeNoStamps {
		t.Errorf("a node without an authority: %v", err)
	}

	s.hang.Store(true)
	consent := s.consent(t, form(demo.Wife(), "ZJ-STAMPS", 1))
	wait.Until(t, "the authority hangs", s.hanging.Load)
	later := s.ask(t, s.dept, question(demo.Wife(), "ZJ-STAMPS", consent.ID))
	unstamped := got(system.Evidence(soon(t), later.Receipt.Index))(t)
	_, err = system.Timestamp(soon(t), later.Receipt.Index+1, later.Receipt.Index)
	if later.Outcome != exchange.Allowed || err == nil || exchange.AsError(err).Code != exchange.CodeNotStamped {
		t.Errorf("while the authority hangs, the request is %s, and its stamp: %v", later.Outcome, err)
	}
	return func(t *testing.T) {
		if !bytes.Equal(s.dates(t, evidence), stamp) {
			t.Error("the restored node has another stamp file")
		}
		number := func(file []byte) uint64 { return got(timestamp.Parse(file))(t).Stamps[0].Statement.Number }
		if next := number(s.dates(t, unstamped)); next <= number(stamp) {
			t.Errorf("stamp %d does not cover stamp %d", next, number(stamp))
		}
	}
}

func doctorChecksTimestamps(t *testing.T, p patient) {
	const day = 24 * time.Hour
	authority := tsatest.New(tsatest.Config{Now: nodetest.Now, Algorithm: tsatest.SM2,
		NotAfter: nodetest.Now().Add(40 * day)})
	with := func(root []byte) map[string]string {
		return map[string]string{"timestamps": "{url: 'http://tsa.example', root: " + p.file(string(root), 0o600) + "}"}
	}
	p.finds("an authority", p.look(0, with(authority.Root)), "timestamps", maintain.FindingWarn,
		maintain.ReasonTimestampsUntried)
	p.finds("no root", p.look(0, with(nil)), "timestamps", maintain.FindingFail, maintain.ReasonConfig)
	for later, want := range map[time.Duration]bool{0: false, 11 * day: true} {
		warns := slices.ContainsFunc(p.look(later, with(authority.Root)), func(f maintain.Finding) bool {
			return f.Reason == maintain.ReasonExpiry && strings.HasPrefix(f.Value, "timestamps.root")
		})
		if warns != want {
			t.Errorf("%v later, a warning about the root: %v, want %v", later, warns, want)
		}
	}
}
