package governance

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/strictyaml"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/verify"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// charter is the YAML file in which the sharing authority writes down what it
// decides before the first start. Paths are relative to the file; unknown keys
// are errors. deploy/config/charter.yaml is a commented example.
type charter struct {
	Origin   string          `yaml:"origin"`    // names the ledger, for example "city.gov.example/ledger"
	Root     string          `yaml:"root"`      // SM2 root certificate, PEM
	SignCert string          `yaml:"sign_cert"` // the authority's own certificates, PEM
	EncCert  string          `yaml:"enc_cert"`
	Baseline string          `yaml:"baseline"` // the baseline rules, YAML
	Members  []charterMember `yaml:"members"`
	Grants   []CharterGrant  `yaml:"grants"`
	// Witnesses are the members that cosign checkpoints; none means all.
	Witnesses []exchange.Dept `yaml:"witnesses"`
}

// charterMember admits one department: as it stands here, or as the department has written
// it down itself, in the file that Admission names (xinqiao init). Who that is and whether
// it votes is said here in either case.
type charterMember struct {
	Admission  string        `yaml:"admission"`
	Department exchange.Dept `yaml:"department"`
	Name       string        `yaml:"name"`
	NameEN     string        `yaml:"name_en"`
	USCC       string        `yaml:"uscc"`
	Voter      bool          `yaml:"voter"`
	Raft       string        `yaml:"raft"` // host:port where its peers reach it
	Peer       string        `yaml:"peer"`
	SignCert   string        `yaml:"sign_cert"`
	EncCert    string        `yaml:"enc_cert"`
	// Administrators is the file with who signs for it, of lines of xinqiao admin key: an
	// owner and a security administrator at least.
	Administrators string `yaml:"administrators"`
}

// CharterGrant is one share grant. Views are written "field:mode" or
// "field:predicate:age>=18".
type CharterGrant struct {
	Provider  exchange.Dept      `yaml:"provider"`
	Requester exchange.Dept      `yaml:"requester"`
	Item      exchange.Item      `yaml:"item"`
	Views     []string           `yaml:"views"`
	Purposes  []exchange.Purpose `yaml:"purposes"`
	Scenario  string             `yaml:"scenario"`
	Basis     string             `yaml:"basis"`
	From      time.Time          `yaml:"from"`
	To        time.Time          `yaml:"to"`
}

// ReadCharter reads a charter and everything it names.
func ReadCharter(path string, now time.Time) (BootstrapConfig, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return BootstrapConfig{}, fmt.Errorf("read the charter: %w", err)
	}
	var c charter
	if err := strictyaml.Decode(raw, &c); err != nil {
		return BootstrapConfig{}, fmt.Errorf("%s: %w", filepath.Base(path), err)
	}
	for i := range c.Members {
		if err := c.Members[i].admit(filepath.Dir(path)); err != nil {
			return BootstrapConfig{}, fmt.Errorf("%s: member %s: %w", filepath.Base(path), c.Members[i].Department, err)
		}
	}
	f, err := c.bootstrapConfig(filepath.Dir(path), now)
	if err != nil {
		return BootstrapConfig{}, fmt.Errorf("%s: %w", filepath.Base(path), err)
	}
	return f, nil
}

// admit takes over what the department has written of itself. The file is another's: it
// names no files but those beside it, and decides nothing that is the authority's.
func (m *charterMember) admit(base string) error {
	if m.Admission == "" {
		return nil
	}
	if *m != (charterMember{Admission: m.Admission, Department: m.Department, Voter: m.Voter}) {
		return errors.New("with admission, set only department and voter: the admission file contains the rest")
	}
	text, err := os.ReadFile(filepath.Join(base, m.Admission))
	if err != nil {
		return err
	}
	var own charterMember
	if err := strictyaml.Decode(text, &own); err != nil {
		return fmt.Errorf("%s: %w", m.Admission, err)
	}
	if own.Department != m.Department || own.Voter || own.Admission != "" {
		return fmt.Errorf("%s belongs to %q or sets voter: check the department, and set voter in the charter only",
			m.Admission, own.Department)
	}
	for _, name := range []string{own.SignCert, own.EncCert, own.Administrators} {
		if name == "" || filepath.Base(name) != name {
			return fmt.Errorf("%s refers to %q, which must be a file in the same directory", m.Admission, name)
		}
	}
	own.Admission, own.Voter = m.Admission, m.Voter
	*m = own
	return nil
}

func (c charter) bootstrapConfig(base string, now time.Time) (BootstrapConfig, error) {
	f := BootstrapConfig{Origin: c.Origin, At: now}
	if !checkpoint.ValidOrigin(c.Origin) {
		return f, errors.New("origin is missing or malformed")
	}
	pem := func(base, name string, der *[]byte) error {
		file, err := os.ReadFile(filepath.Join(base, name))
		if err != nil {
			return err
		}
		*der, err = cert.DecodeChain(file)
		return err
	}
	if err := errors.Join(pem(base, c.Root, &f.Root), pem(base, c.SignCert, &f.Sign), pem(base, c.EncCert, &f.Enc)); err != nil {
		return f, err
	}
	baseline, err := os.ReadFile(filepath.Join(base, c.Baseline))
	if err != nil {
		return f, err
	}
	depts := make([]policy.Term, len(c.Members))
	for i, m := range c.Members {
		depts[i] = policy.Term{Code: string(m.Department), ZH: m.Name, EN: m.NameEN}
	}
	if f.Baseline, err = baselineBundle(baseline, depts); err != nil {
		return f, err
	}
	admitted := map[exchange.Dept]ledger.Member{}
	for _, m := range c.Members {
		base := filepath.Join(base, filepath.Dir(m.Admission))
		a := Admission{Dept: m.Department, Member: ledger.Member{Name: m.Name, NameEN: m.NameEN, USCC: m.USCC, Voter: m.Voter,
			Raft: m.Raft, Peer: m.Peer}}
		if err := CheckAddresses(a.Dept, a.Member, admitted); err != nil {
			return f, fmt.Errorf("member %s: %w", m.Department, err)
		}
		admitted[a.Dept] = a.Member
		who, err := os.ReadFile(filepath.Join(base, m.Administrators))
		if err == nil {
			a.Member.Administrators, err = (SnapshotMember{}).Appoint(gm.Emmansun(), c.Origin, who, now)
		}
		if err != nil {
			return f, fmt.Errorf("member %s: administrators: %s: %w", m.Department, m.Administrators, err)
		}
		if err := errors.Join(pem(base, m.SignCert, &a.Certs.Sign), pem(base, m.EncCert, &a.Certs.Enc)); err != nil {
			return f, fmt.Errorf("member %s: %w", m.Department, err)
		}
		for _, der := range [][]byte{a.Certs.Sign, a.Certs.Enc} {
			if who, err := cert.Verify(f.Root, der, now); err != nil || who.Dept != string(m.Department) {
				return f, fmt.Errorf("member %s: the certificate is invalid or belongs to another department: %w",
					m.Department, err)
			}
		}
		f.Members = append(f.Members, a)
	}
	for _, g := range c.Grants {
		grant, err := g.grant()
		if err != nil {
			return f, fmt.Errorf("grant of %s to %s for %s: %w", g.Provider, g.Requester, g.Item, err)
		}
		f.Grants = append(f.Grants, grant)
	}
	if f.Witnesses = c.Witnesses; len(f.Witnesses) > 0 {
		if err := checkWitnesses(f.Witnesses, admitted); err != nil {
			return f, fmt.Errorf("witnesses: %w", err)
		}
	}
	return f, c.voters()
}

// baselineBundle returns a baseline as it stands on the ledger. It has to read there:
// without one nothing is decided.
func baselineBundle(text []byte, depts []policy.Term) ([]byte, error) {
	text, err := pinProfile(text)
	if err != nil {
		return nil, fmt.Errorf("baseline: %w", err)
	}
	files := map[string][]byte{rule.BaselineFile: text}
	if _, err := rule.ParseBundle(files, rule.Vocabulary{Published: true, Depts: depts}); err != nil {
		return nil, err
	}
	return rule.EncodeBundle(files)
}

// voters refuses a number of voters that cannot lose one and go on, or that
// gains nothing by being even.
func (c charter) voters() error {
	n := 0
	for _, m := range c.Members {
		if m.Voter {
			n++
		}
	}
	if n != 3 && n != 5 && n != 7 {
		return fmt.Errorf("%d members vote: want 3, 5 or 7", n)
	}
	return nil
}

func (g CharterGrant) grant() (authority.Grant, error) {
	id := ledger.NewID()
	item := policy.GrantItem{Item: g.Item, Purposes: g.Purposes}
	for _, text := range g.Views {
		field, rest, _ := strings.Cut(text, ":")
		name, predicate, _ := strings.Cut(rest, ":")
		mode, err := exchange.ParseMode(name)
		if err != nil {
			return authority.Grant{}, err
		}
		item.Views = append(item.Views, exchange.View{Field: exchange.Field(field), Mode: mode, Predicate: predicate})
	}
	out := authority.Grant{Suite: gm.Suite, ID: id, Provider: g.Provider, Requester: g.Requester, Class: g.Item.Class(),
		Items: []policy.GrantItem{item}, Scenario: g.Scenario, Basis: g.Basis, NotBefore: g.From.Unix(), NotAfter: g.To.Unix()}
	_, err := out.Encode()
	return out, err
}

// WriteTrust writes what an outsider's verifier takes as given: the root, the
// authority and the members' certificates.
func (f BootstrapConfig) WriteTrust(path string) error {
	e := gm.Emmansun()
	t := verify.Trust{Origin: f.Origin, Root: f.Root, Authority: verify.Fingerprint(e, f.Sign)}
	for _, m := range f.Members {
		listed := verify.Member{Dept: m.Dept, Name: m.Member.Name,
			Certificates: []string{verify.Fingerprint(e, m.Certs.Sign)}}
		if len(f.Witnesses) == 0 || slices.Contains(f.Witnesses, m.Dept) {
			t.Members = append(t.Members, listed)
		} else {
			t.Joined = append(t.Joined, listed)
		}
	}
	t.Quorum = checkpoint.Quorum(len(t.Members))
	b, err := t.Encode()
	if err != nil {
		return err
	}
	return os.WriteFile(path, b, 0o644)
}
