package demo

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/server"
	"xinqiao/exchange/internal/supply/source/vault"
	"xinqiao/exchange/testkit/loopback"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// Network is a founded exchange on disk: keys, certificates, genesis, and one
// directory for each department with everything its node needs.
type Network struct {
	Dir    string
	Origin string
	Sites  []Site
	WebCA  []byte // PEM, with which every node's HTTPS verifies
	Portal string // URL of the citizen portal
	Issued int    // materials in all vaults
	// Clock is that of the nodes, for what is signed after the set-up. Nil is the real one.
	Clock func() time.Time `json:"-"`

	standbys []Site
	ports    []*loopback.Ports // claimed until Close
}

func (n *Network) now() time.Time {
	if n.Clock == nil {
		return time.Now()
	}
	return n.Clock()
}

// Close gives the network's ports back. Its files stay.
func (n *Network) Close() (err error) {
	for _, claimed := range n.ports {
		err = errors.Join(err, claimed.Close())
	}
	return err
}

// Site is one department's place in the network.
type Site struct {
	Dept   exchange.Dept
	Config string       // path of its node.yaml
	URL    string       // of its HTTPS listener
	Token  string       // of its one system, "counter"
	Key    gm.PublicKey // with which it signs
}

// Site returns the department's site.
func (n *Network) Site(dept exchange.Dept) Site {
	for _, s := range slices.Concat(n.Sites, n.standbys) {
		if s.Dept == dept {
			return s
		}
	}
	return Site{}
}

const (
	year     = 365 * 24 * time.Hour
	system   = "counter" // the one department system of each site
	operator = exchange.Operator("op-0417")
	// supervisor approves accesses to minors' information.
	supervisor = exchange.Operator("op-0601")
)

// Setup founds a network in dir: it plays the sharing authority and every
// department's administrator, whose steps `xinqiao pki` and `xinqiao genesis`
// take one by one.
func Setup(dir, engine string, now time.Time) (*Network, error) {
	people, err := People()
	if err != nil {
		return nil, err
	}
	n, err := setup(dir, engine, bootstrapper{now: now, people: people, depts: demodata.Departments(), counters: true})
	if err != nil {
		return nil, err
	}
	for _, s := range n.Sites {
		if err := s.SignMatters(governance.Snapshot{Origin: n.Origin, Rules: &governance.RuleSnapshot{}},
			now); err != nil {
			return nil, fmt.Errorf("sign the matters of %s: %w", s.Dept, err)
		}
	}
	return n, nil
}

// SetupFor is Setup with other people, or other records of them. It leaves the matters unsigned, and enrols no clerks.
func SetupFor(dir, engine string, now time.Time, people *Population) (*Network, error) {
	return setup(dir, engine, bootstrapper{now: now, people: people, depts: demodata.Departments()})
}

func setup(dir, engine string, f bootstrapper) (*Network, error) {
	e, _, err := gm.ByName(engine)
	if err != nil {
		return nil, err
	}
	n := &Network{Dir: dir, Origin: "demo.xinqiao.example/ledger"}
	f.n, f.engine, f.name = n, e, engine
	for _, step := range []func() error{f.makeCA, f.makeAuthority, f.makeCitizens, f.makeSites, f.bootstrap} {
		if err := step(); err != nil {
			return nil, fmt.Errorf("set up the demo network: %w", err)
		}
	}
	return n, nil
}

// bootstrapper holds what is needed only while the network is founded.
type bootstrapper struct {
	n         *Network
	engine    gm.Engine
	name      string
	now       time.Time
	people    *Population
	depts     []demodata.Department
	witnesses []exchange.Dept // none means all
	counters  bool            // enrol clerks
	ca        *cert.CA
	root      []byte
	webCert   []byte
	webKey    []byte
	authority *keyring.Keyring
	authSign  []byte
	authEnc   []byte
	members   []governance.Admission
	certifier gm.Digest // the root of the citizens' CA
}

func (f *bootstrapper) path(parts ...string) string {
	return filepath.Join(append([]string{f.n.Dir}, parts...)...)
}

// newKeys makes a keyring with a random passphrase beside it: demo keys guard
// nothing. A real node's passphrase comes from its administrator. The passphrase
// has 130 random bits, so stretching it costs time and gains nothing.
func (f *bootstrapper) newKeys(dir string) (*keyring.Keyring, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	passphrase := []byte(rand.Text())
	if err := os.WriteFile(filepath.Join(dir, "passphrase"), passphrase, 0o600); err != nil {
		return nil, err
	}
	return keyring.CreateFrom(filepath.Join(dir, "keys.xq"), passphrase, f.engine,
		keyring.First{At: f.now, Cost: keyring.Cost{Time: 1, MemoryKiB: 8, Threads: 1}})
}

func (f *bootstrapper) makeCA() error {
	keys, err := f.newKeys(f.path("ca"))
	if err != nil {
		return err
	}
	if f.ca, f.root, err = cert.NewCA("Xinqiao demo root", keys.TLSSigner(), f.now, 10*year); err != nil {
		return err
	}
	if f.webCert, f.webKey, err = cert.NewWebCA("Xinqiao demo web root", f.now, 10*year); err != nil {
		return err
	}
	f.n.WebCA = f.webCert
	return writeAll(map[string]file{f.path("ca", "root.pem"): {cert.EncodePEM(f.root), 0o644},
		f.path("ca", "web-ca.key"): {f.webKey, 0o600}, f.path("ca", "web-ca.pem"): {f.webCert, 0o644},
		f.path("web-ca.pem"): {f.webCert, 0o644}})
}

type file struct {
	content []byte
	mode    os.FileMode
}

func writeAll(files map[string]file) error {
	for path, f := range files {
		if err := os.WriteFile(path, f.content, f.mode); err != nil {
			return err
		}
	}
	return nil
}

// issue makes both certificates for a department's keys.
func (f *bootstrapper) issue(dept exchange.Dept, k *keyring.Keyring) (sign, enc []byte, err error) {
	r := cert.Request{Dept: string(dept), Usage: cert.Signing, Key: k.SignPublic(), Hosts: []string{"127.0.0.1"},
		Lifetime: year}
	if sign, err = f.ca.Issue(r, f.now); err != nil {
		return nil, nil, err
	}
	r.Usage, r.Key = cert.Encryption, k.EncPublic()
	enc, err = f.ca.Issue(r, f.now)
	return sign, enc, err
}

func (f *bootstrapper) makeAuthority() (err error) {
	if f.authority, err = f.newKeys(f.path("authority")); err != nil {
		return err
	}
	if f.authSign, f.authEnc, err = f.issue(exchange.Authority, f.authority); err != nil {
		return err
	}
	return writeAll(map[string]file{f.path("authority", "enc.pem"): {cert.EncodePEM(f.authEnc), 0o644}})
}

// makeSites makes every department's directory, two at a time.
func (f *bootstrapper) makeSites() (err error) {
	depts := f.depts
	claimed, err := loopback.Claim(3*len(depts) + 1)
	if err != nil {
		return err
	}
	f.n.ports = append(f.n.ports, claimed)
	ports := claimed.Addrs
	f.n.Portal = "https://" + ports[len(ports)-1]
	f.n.Sites, f.members = make([]Site, len(depts)), make([]governance.Admission, len(depts))
	issued, errs := make([]int, len(depts)), make([]error, len(depts))
	inParallel(len(depts), func(i int) {
		f.n.Sites[i], f.members[i], issued[i], errs[i] = f.makeSite(depts[i], ports[3*i:3*i+3])
	})
	for i, d := range depts {
		if errs[i] != nil {
			return fmt.Errorf("%s: %w", d.Dept, errs[i])
		}
		f.n.Issued += issued[i]
	}
	return nil
}

func (f *bootstrapper) makeSite(d demodata.Department, ports []string) (Site, governance.Admission, int, error) {
	fail := func(err error) (Site, governance.Admission, int, error) {
		return Site{}, governance.Admission{}, 0, err
	}
	dir := f.path(string(d.Dept))
	keys, err := f.newKeys(dir)
	if err != nil {
		return fail(err)
	}
	sign, enc, err := f.issue(d.Dept, keys)
	if err != nil {
		return fail(err)
	}
	webCert, webKey, err := cert.IssueWeb(f.webCert, f.webKey, []string{"127.0.0.1", "localhost"}, f.now, year)
	if err != nil {
		return fail(err)
	}
	catalogue, err := json.MarshalIndent(demodata.Catalogue(d.Dept), "", "  ")
	if err != nil {
		return fail(err)
	}
	token := rand.Text()
	cfg := f.config(d.Dept, ports, token)
	if d.Dept == centre {
		cfg.Listen.Portal = strings.TrimPrefix(f.n.Portal, "https://")
	}
	if err := f.enrolClerks(&cfg, dir); err != nil {
		return fail(err)
	}
	text, err := yaml.Marshal(cfg)
	if err != nil {
		return fail(err)
	}
	in := func(name string) string { return filepath.Join(dir, name) }
	if err := writeAll(map[string]file{in("sign.pem"): {cert.EncodePEM(sign), 0o644}, in("enc.pem"): {cert.EncodePEM(enc), 0o644},
		in("web.pem"): {webCert, 0o644}, in("web.key"): {webKey, 0o600}, in("catalogue.json"): {catalogue, 0o644},
		in("token"): {[]byte(token), 0o600}, in("node.yaml"): {text, 0o600}}); err != nil {
		return fail(err)
	}
	if err := writeRules(d.Dept, in("rules")); err != nil {
		return fail(err)
	}
	if err := createData(in("node.yaml")); err != nil {
		return fail(err)
	}
	vault, err := vault.Open(in("vault"), keys, f.engine)
	if err != nil {
		return fail(err)
	}
	issued, err := Issue(f.engine, keys, f.engine.Sum(sign), vault, d.Dept, f.people, f.now)
	if err != nil {
		return fail(err)
	}
	site := Site{Dept: d.Dept, Config: in("node.yaml"), URL: "https://" + ports[2], Token: token, Key: keys.SignPublic()}
	administrators, err := f.administrators(dir)
	if err != nil {
		return fail(err)
	}
	founding := governance.Snapshot{Origin: f.n.Origin, Rules: &governance.RuleSnapshot{}}
	if err := errors.Join(site.SignRules(founding, f.now), site.SignRoster(nil, founding, f.now)); err != nil {
		return fail(err)
	}
	return site, governance.Admission{Dept: d.Dept, Certs: ledger.Certs{Sign: sign, Enc: enc}, Member: ledger.Member{Name: d.Name,
		NameEN: d.NameEN, USCC: d.USCC, Voter: d.Voter, Raft: ports[0], Peer: ports[1],
		Administrators: administrators}}, issued, nil
}

// createData does what xinqiao join does for a node's first start.
func createData(config string) error {
	cfg, err := host.Load(config)
	if err != nil {
		return err
	}
	return maintain.CreateData(context.Background(), cfg, host.Options{Log: slog.New(slog.DiscardHandler)})
}

func (f *bootstrapper) config(dept exchange.Dept, ports []string, token string) host.Config {
	return host.Config{Department: dept, Population: exchange.Synthetic, Genesis: "../genesis.json", Data: "data", Keyring: "keys.xq",
		PassphraseFile: "passphrase", PersonCRL: "../" + citizens + "/crl.pem", SignCert: "sign.pem", EncCert: "enc.pem", Listen: host.Listen{Raft: ports[0], Peer: ports[1], Web: ports[2]},
		Web: host.Web{Cert: "web.pem", Key: "web.key"}, Rules: "rules", Catalogue: "catalogue.json", Vault: "vault",
		Operators: []host.Operator{{ID: operator, Role: "case_handler"}, {ID: "op-0502", Role: "reviewer"},
			{ID: supervisor, Role: policy.Supervisor},
			{ID: snooper, Role: "case_handler"}},
		Systems: []host.System{{Name: system, Token: fmt.Sprintf("%x", f.engine.Sum([]byte(token))), Expires: f.now.Add(year).Format(time.RFC3339),
			Scopes: []server.Scope{server.ScopeExchange, server.ScopeConsent, server.ScopePortal, server.ScopeDuty, server.ScopeEmergency,
				server.ScopeCatalogue, server.ScopeLedger, server.ScopeNotice, server.ScopeCorrection, server.ScopeDisposal,
				server.ScopeLicence,
				server.ScopeChange, server.ScopeBlock}}},
		Engine: f.name, LogLevel: "info"}
}

// writeRules copies the department's shipped rules into its directory, where
// its owner would edit them.
func writeRules(dept exchange.Dept, dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	files, err := filesOf(dept)
	if err != nil {
		return err
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o644); err != nil {
			return err
		}
	}
	return writeMatters(dept, dir)
}

// bootstrap signs the genesis as the authority: members, certificates, baseline,
// and a share grant for each pair and class that the shipped rules open.
func (f *bootstrapper) bootstrap() error {
	baseline, err := ruleFiles.ReadFile("rules/" + rule.BaselineFile)
	if err != nil {
		return err
	}
	bundle, err := rule.EncodeBundle(map[string][]byte{rule.BaselineFile: append(baseline, f.certifiers()...)})
	if err != nil {
		return err
	}
	grants, err := f.grants()
	if err != nil {
		return err
	}
	founding := governance.BootstrapConfig{Origin: f.n.Origin, Root: f.root, Sign: f.authSign, Enc: f.authEnc,
		Members: f.members, Witnesses: f.witnesses, Baseline: bundle, Grants: grants, At: f.now}
	g, err := governance.Bootstrap(f.engine, f.authority, founding)
	if err != nil {
		return err
	}
	return errors.Join(g.Write(f.path("genesis.json")), founding.WriteTrust(f.path("trust.json")))
}

// grants makes one share grant for each holder, requester and class.
func (f *bootstrapper) grants() ([]authority.Grant, error) {
	rules, err := rules()
	if err != nil {
		return nil, err
	}
	type pair struct {
		provider, requester exchange.Dept
		class               string
	}
	at := map[pair]int{}
	var list []authority.Grant
	for _, r := range rules {
		for _, to := range r.To {
			p := pair{r.Provider, to.Dept, r.Item.Class()}
			i, known := at[p]
			if !known {
				id := ledger.NewID()
				i, at[p] = len(list), len(list)
				list = append(list, authority.Grant{Suite: gm.Suite, ID: id, Provider: p.provider, Requester: p.requester, Class: p.class,
					Scenario: "演示授权（虚构）", Basis: "政务数据共享条例 第二十条",
					NotBefore: f.now.Add(-time.Hour).Unix(), NotAfter: f.now.Add(year).Unix()})
			}
			item := policy.GrantItem{Item: r.Item, Purposes: r.Purposes}
			for _, views := range r.Fields {
				item.Views = append(item.Views, views...)
			}
			list[i].Items = append(list[i].Items, item)
		}
	}
	return list, nil
}
