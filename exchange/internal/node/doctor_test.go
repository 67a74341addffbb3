package node_test

import (
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/scenario/nodetest"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger/store"
)

// patient is a configuration that a test may spoil.
type patient struct {
	t   *testing.T
	n   *network
	dir string // of the department
}

func (p patient) path(name string) string { return filepath.Join(p.dir, name) }

// copied copies a file to a new place, with a mode.
func (p patient) copied(from string, mode os.FileMode) string {
	p.t.Helper()
	b, err := os.ReadFile(from)
	if err != nil {
		p.t.Fatal(err)
	}
	return p.file(string(b), mode)
}

func (p patient) file(content string, mode os.FileMode) string {
	p.t.Helper()
	path := filepath.Join(p.t.TempDir(), "f")
	if err := os.WriteFile(path, []byte(content), mode); err != nil {
		p.t.Fatal(err)
	}
	return path
}

// look has the doctor look at the department's configuration with some lines changed,
// at a time that is so much later.
func (p patient) look(later time.Duration, change map[string]string) []maintain.Finding {
	p.t.Helper()
	b, err := os.ReadFile(p.path("node.yaml"))
	if err != nil {
		p.t.Fatal(err)
	}
	text := string(b)
	for key, value := range change {
		line := regexp.MustCompile(`(?m)^( *)` + key + `:.*$`)
		if !line.MatchString(text) {
			text += fmt.Sprintf("%s: %s\n", key, value)
			continue
		}
		text = line.ReplaceAllString(text, "${1}"+key+": "+value)
	}
	path := p.path(fmt.Sprintf("node-%d.yaml", time.Now().UnixNano()))
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		p.t.Fatal(err)
	}
	clock := func() time.Time { return nodetest.Now().Add(later) }
	return maintain.Doctor(p.t.Context(), path, host.Options{Log: slog.New(slog.DiscardHandler), Clock: clock})
}

func (p patient) finds(what string, found []maintain.Finding, check, state string, why maintain.Reason) {
	p.t.Helper()
	if !slices.ContainsFunc(found, func(f maintain.Finding) bool { return f.Check == check && f.State == state && f.Reason == why }) {
		p.t.Errorf("%s: %s is not found to %s for %q: %+v", what, check, state, why, found)
	}
}

// TestDoctorBeforeStart spoils one thing after the other of a node that never ran.
func TestDoctorBeforeStart(t *testing.T) {
	t.Parallel()
	n := found(t)
	p := patient{t, n, n.NodeDir(demodata.Gongan)}
	other := n.NodeDir(demodata.Minzheng)
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	marked := func(name string) string {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	const year = 365 * 24 * time.Hour
	type spoilt struct {
		what, check, state string
		why                maintain.Reason
		later              time.Duration
		change             map[string]string
	}
	unsignedRules := t.TempDir()
	if err := os.WriteFile(filepath.Join(unsignedRules, "restrictions.yaml"), []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	url := p.file("postgres://exchange@127.0.0.1:1/tax?sslmode=disable", 0o600)
	register := func(item exchange.Item) map[string]string {
		return map[string]string{"sources": fmt.Sprintf("{register: {database: {url_file: %s, queries: {%s: {about: person, sql: SELECT 1}}}}}", url, item)}
	}
	cases := []spoilt{
		{"an unknown key", "config", maintain.FindingFail, maintain.ReasonConfig, 0, map[string]string{"unknown": "1"}},
		{"no genesis", "genesis", maintain.FindingFail, maintain.ReasonGenesis, 0,
			map[string]string{"genesis": "none.json"}},
		{"a passphrase for all", "passphrase_file", maintain.FindingWarn, maintain.ReasonSecretOpen, 0, map[string]string{"passphrase_file": p.copied(p.path("passphrase"), 0o644)}},
		{"no keyring", "keyring", maintain.FindingFail, maintain.ReasonKeyring, 0,
			map[string]string{"keyring": "none.xq"}},
		{"a keyring for all", "keyring", maintain.FindingFail, maintain.ReasonKeyringMode, 0, map[string]string{"keyring": p.copied(p.path("keys.xq"), 0o644)}},
		{"a wrong passphrase", "keyring", maintain.FindingFail, maintain.ReasonPassphrase, 0, map[string]string{"passphrase_file": p.file("wrong", 0o600)}},
		{"no passphrase", "keyring", maintain.FindingFail, maintain.ReasonPassphrase, 0, map[string]string{"passphrase_file": "none"}},
		{"no agent", "keyring", maintain.FindingFail, maintain.ReasonAgent, 0,
			map[string]string{"keyring": "unix:none.sock"}},
		{"no certificate", "sign_cert", maintain.FindingFail, maintain.ReasonCert, 0, map[string]string{"sign_cert": p.file("none", 0o600)}},
		{"another department's", "sign_cert", maintain.FindingFail, maintain.ReasonCertForeign, 0, map[string]string{"sign_cert": filepath.Join(other, "sign.pem")}},
		{"one for another use", "enc_cert", maintain.FindingFail, maintain.ReasonCertForeign, 0, map[string]string{"enc_cert": "sign.pem"}},
		{"another keyring", "enc_cert", maintain.FindingFail, maintain.ReasonCertKey, 0, map[string]string{"keyring": filepath.Join(other, "keys.xq"), "passphrase_file": filepath.Join(other, "passphrase")}},
		{"two years later", "sign_cert", maintain.FindingFail, maintain.ReasonCertEnded, 2 * year, nil},
		{"in the last week", "web.cert", maintain.FindingWarn, maintain.ReasonCertEnds, year - 7*24*time.Hour, nil},
		{"ten years before", "sign_cert", maintain.FindingFail, maintain.ReasonClock, -10 * year, nil},
		{"no revocation list", "crl", maintain.FindingFail, maintain.ReasonCRL, 0,
			map[string]string{"crl": "none.pem"}},
		{"no rules", "rules", maintain.FindingFail, maintain.ReasonOwnFiles, 0,
			map[string]string{"rules": t.TempDir()}},
		{"rules that nobody signed", "signed restrictions", maintain.FindingFail, maintain.ReasonUnsigned, 0, map[string]string{"rules": unsignedRules}},
		{"a year later", "signed rules", maintain.FindingFail, maintain.ReasonRulesEnd, year + time.Hour, nil},
		{"no catalogue", "catalogue", maintain.FindingFail, maintain.ReasonOwnFiles, 0, map[string]string{"catalogue": p.file("{", 0o600)}},
		{"a register that nobody runs", "source register", maintain.FindingFail, maintain.ReasonSourceSilent, 0, register(demodata.HouseholdRecord)},
		{"a register of another's item", "source register", maintain.FindingFail, maintain.ReasonSource, 0, register(demodata.MarriageRecord)},
		{"data below a file", "data", maintain.FindingFail, maintain.ReasonDataWrite, 0, map[string]string{"data": p.file("", 0o600) + "/data"}},
		{"half a restore", "data", maintain.FindingFail, maintain.ReasonHalfRestored, 0, map[string]string{"data": marked("restoring")}},
		{"an older copy", "data", maintain.FindingFail, maintain.ReasonForgotten, 0, map[string]string{"data": marked("forgotten")}},
		{"a port that is taken", "listen.raft", maintain.FindingFail, maintain.ReasonPortTaken, 0, map[string]string{"raft": taken.Addr().String()}},
		{"an address of nobody here", "listen.peer", maintain.FindingFail, maintain.ReasonPort, 0, map[string]string{"peer": "192.0.2.1:8443"}},
		{"nobody there", "peer minzheng", maintain.FindingWarn, maintain.ReasonPeerSilent, 0, nil},
		{"nobody there", "voters", maintain.FindingFail, maintain.ReasonNoMajority, 0, nil},
		{"nobody there", "clock", maintain.FindingWarn, maintain.ReasonClockUnknown, 0, nil},
	}
	for _, c := range cases {
		p.finds(c.what, p.look(c.later, c.change), c.check, c.state, c.why)
	}
	doctorChecksTimestamps(t, p)
	for _, f := range p.look(0, nil) {
		if f.State == maintain.FindingFail && f.Reason != maintain.ReasonNoMajority {
			t.Errorf("nothing is spoilt, and %+v", f)
		}
	}
}

// TestDoctor looks at nodes that run, with and without the others, and at a ledger that
// was spoilt.
func TestDoctor(t *testing.T) {
	t.Parallel()
	n := grow(t)
	p := patient{t, n, n.NodeDir(demodata.Gongan)}
	for _, dept := range []exchange.Dept{demodata.Gongan, demodata.Renshe} {
		wait.Until(t, "all is well at "+string(dept), func() bool { // a node is ready before its first checkpoint
			for _, f := range (patient{t, n, n.NodeDir(dept)}).look(0, nil) {
				holidays := strings.HasPrefix(f.Value, "calendar ") // the built-in years run out
				// None of a test's few people is a physician, so that item has no source.
				physicians := f.Reason == maintain.ReasonHolderDown &&
					strings.HasPrefix(f.Value, string(demodata.PractisingLicence)+":")
				if f.State != maintain.FindingOK && f.Reason != maintain.ReasonSlowDisk &&
					f.Reason != maintain.ReasonSpace && !holidays && !physicians {
					t.Logf("at %s %+v", dept, f)
					return false
				}
			}
			return true
		})
	}
	p.finds("a clock behind", p.look(-8*time.Second, nil), "clock", maintain.FindingFail, maintain.ReasonClock)
	p.finds("a clock ahead", p.look(3*time.Second, nil), "clock", maintain.FindingWarn, maintain.ReasonClock)
	p.finds("another protocol", p.look(0, map[string]string{"channel": "gmtls"}), "peer minzheng", maintain.FindingFail, maintain.ReasonPeerRefuses)
	p.finds("another port", p.look(0, map[string]string{"raft": "127.0.0.1:1"}), "listen.raft", maintain.FindingFail, maintain.ReasonPortSilent)
	n.Stop(t, n.All()...)
	n.Start(t, demodata.Gongan)
	p.finds("alone", p.look(0, nil), "node leader", maintain.FindingFail, maintain.ReasonNotReady)
	n.Stop(t, demodata.Gongan)
	startDuringDoctor(t, p, n.Config(t, demodata.Gongan))
	doctorDuringStart(t, p, n.Config(t, demodata.Gongan))

	path := filepath.Join(n.Config(t, demodata.Gongan).Data, "ledger.db")
	s, err := store.Open(path, store.Options{})
	if err != nil {
		t.Fatal(err)
	}
	p.finds("a ledger in use", p.look(0, nil), "ledger", maintain.FindingFail, maintain.ReasonLocked)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if whole := p.look(0, nil); !slices.ContainsFunc(whole, func(f maintain.Finding) bool { return f.Check == "ledger" && f.State == maintain.FindingOK }) {
		t.Errorf("a stopped node's ledger: %+v", whole)
	}
	if err := os.WriteFile(path, make([]byte, 1<<16), 0o600); err != nil {
		t.Fatal(err)
	}
	p.finds("a ledger of zeros", p.look(0, nil), "ledger", maintain.FindingFail, maintain.ReasonLedger)
}
