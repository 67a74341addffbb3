package host

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/crypto/channel"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/event/webhook"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/strictyaml"
	"xinqiao/exchange/internal/node/stamping"
	"xinqiao/exchange/internal/oversight/staff"
	"xinqiao/exchange/internal/oversight/syslog"
	"xinqiao/exchange/internal/server"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/ledger"
	"xinqiao/policy/misuse"
	"xinqiao/policy/profile"
)

// Config is one node's configuration, the YAML file that `xinqiao serve
// --config` reads. Unknown and duplicate keys are errors. Paths are relative to
// the file. deploy/config holds a commented example that a test loads.
type Config struct {
	// Department is this node's department as the sharing authority admitted it.
	Department exchange.Dept `yaml:"department"`
	// Population is "real" or "synthetic": whose identity numbers are accepted. A
	// synthetic exchange refuses every number that could be a real person's.
	Population exchange.Population `yaml:"population"`
	// Genesis is the file that the sharing authority gave to every member: the
	// ledger's origin, the root certificate and the first members.
	Genesis string `yaml:"genesis"`
	// Data is the directory of ledger, replicated log and outbox. One process
	// holds it at a time.
	Data string `yaml:"data"`
	// Keyring holds this department's private keys, encrypted at rest: a file, or
	// unix:PATH for the socket of `xinqiao keyring serve`, a process that holds them
	// so that the node does not, and needs no passphrase.
	Keyring string `yaml:"keyring"`
	// PassphraseFile opens the keyring file; the environment variable
	// XINQIAO_PASSPHRASE does so when it is empty.
	PassphraseFile string `yaml:"passphrase_file"`
	// Predecessors are the keyrings of withdrawn departments that this one has succeeded.
	Predecessors map[exchange.Dept]Predecessor `yaml:"predecessors,omitempty"`
	// SignCert and EncCert are this department's SM2 certificates, PEM.
	SignCert string `yaml:"sign_cert"`
	EncCert  string `yaml:"enc_cert"`
	// CRL is the file with the CAs' revocation lists, PEM, or empty. Whom they name is
	// not admitted to this node's channels; the node reads it again when it changes.
	CRL string `yaml:"crl"`
	// PersonCRL is the file with the revocation lists, PEM, of the CAs that certify people's and
	// organisations' own keys, or empty. A consent that somebody has signed with such a key
	// opens this department's data only while their CA's list is there and current.
	PersonCRL string `yaml:"person_crl,omitempty"`
	// PersonCRLFrom is where the node fetches the lists of that file, which it then writes itself.
	PersonCRLFrom []ListSource `yaml:"person_crl_from,omitempty"`
	// SealRoots is the file with the CAs that certify the makers and signers of trusted OFD seals, or empty.
	SealRoots string `yaml:"seal_roots,omitempty"`
	// OIDCCA is the file with the private CAs of the baseline's OpenID Connect issuers, PEM, or empty. Every member
	// needs it, not only the one with the portal, because each verifies a login itself.
	OIDCCA string `yaml:"oidc_ca,omitempty"`
	// Listen are the addresses of this node's listeners, host:port.
	Listen Listen `yaml:"listen"`
	// Advertise are the addresses at which others reach the listeners, where these differ, as behind NAT.
	Advertise Listen `yaml:"advertise,omitempty"`
	// Web is the P-256 certificate with which browsers, department systems and
	// Prometheus reach this node over HTTPS.
	Web Web `yaml:"web"`
	// TrustedProxies are the addresses and networks of the gateways whose forwarding headers count.
	TrustedProxies []string `yaml:"trusted_proxies,omitempty"`
	// Portal holds the citizen portal's credentials, if it has any of its own.
	Portal *Portal `yaml:"portal,omitempty"`
	// Rules is the directory of this department's rules: one YAML file for each
	// item, and restrictions.yaml.
	Rules string `yaml:"rules"`
	// Catalogue is the JSON file of what this department holds.
	Catalogue string `yaml:"catalogue"`
	// Operators are the people who may be named in a question.
	Operators []Operator `yaml:"operators"`
	// Archives are directories that `xinqiao ledger archive` has written, mounted here: entries
	// that this node does not keep any more are read there. They need not be there at the start.
	Archives []string `yaml:"archives,omitempty"`
	// Retention says how long this node keeps entries itself.
	Retention Retention `yaml:"retention,omitempty"`
	// Vault is the directory of the built-in source.
	Vault string `yaml:"vault"`
	// Sources are the department's own systems, each under a name for logs. They have the
	// items that they name, and the vault the others.
	Sources map[string]department.Config `yaml:"sources,omitempty"`
	// Systems are the department systems that may call the exchange API.
	Systems []System `yaml:"systems"`
	// Contact is where people reach this department about their data, a telephone number
	// or an address: it stands in the notices that they are owed. Without one these name
	// the counter that handles the matter.
	Contact string `yaml:"contact,omitempty"`
	// Notices are files with texts of the department's own that people are shown before they
	// consent, in the form of policy/profile/cn/consent-1.json.
	Notices []string `yaml:"notices,omitempty"`
	// CallBacks is about how many in a hundred of the consents on which this node has given
	// something people are asked afterwards: 10 when it is missing.
	CallBacks *uint8 `yaml:"call_backs,omitempty"`
	// CounterDuties, if false, keeps the console's counter from requesting anything on a statutory duty.
	CounterDuties *bool `yaml:"counter_duties,omitempty"`
	// Flags holds the thresholds of the misuse rules. What is left out takes its default.
	Flags misuse.Thresholds `yaml:"flags,omitempty"`
	// Channel is the protocol between nodes: "gmtls" (the default) or "tls13". All
	// nodes of an exchange need the same; see package crypto/channel.
	Channel string `yaml:"channel"`
	// Engine is "auto" (the default) or "tjfoc"; see package crypto/gm.
	Engine string `yaml:"engine"`
	// LogLevel is debug, info (the default), warn or error.
	LogLevel string `yaml:"log_level"`
	// Syslog, if set, receives the audit events.
	Syslog *syslog.Collector `yaml:"syslog,omitempty"`
	// Timestamps, if set, is the outside authority that stamps the ledger's checkpoints.
	Timestamps *stamping.Authority `yaml:"timestamps,omitempty"`

	file string      // where Load has read it
	host ledger.Host // from the LocalFile, if there is one
}

// Listen holds one address for each listener.
type Listen struct {
	Raft string `yaml:"raft"` // replication, GM TLS
	Peer string `yaml:"peer"` // node to node, GM TLS
	Web  string `yaml:"web"`  // exchange API, ledger pages, metrics and health, HTTPS

	Portal string `yaml:"portal,omitempty"` // citizen portal, HTTPS; empty turns it off
}

// defaultRate of a department system, in requests a second.
const defaultRate = 500

// System is one department system that may call the exchange API. It has a
// token, a key, certificates, or several of these.
type System struct {
	Name string `yaml:"name"`
	// Token is the SM3 hash, hexadecimal, of the system's bearer token: what
	// `printf %s TOKEN | openssl dgst -sm3` prints. The token itself is nowhere.
	Token string `yaml:"token_sm3,omitempty"`
	// Key is the file with the SM2 public key with which the system signs its
	// requests (RFC 9421): PEM, as `openssl pkey -pubout` writes it.
	Key string `yaml:"key,omitempty"`
	// Certificates are files with its TLS client certificates, PEM, of each the first: one, and
	// two while it changes over. It then has to connect with one, whatever else it has.
	Certificates []string `yaml:"certificates,omitempty"`
	// Signed means that the system must sign and its token is not accepted.
	Signed  bool           `yaml:"signed,omitempty"`
	Scopes  []server.Scope `yaml:"scopes"`  // exchange, consent, duty, emergency, catalogue, ledger, notice, correction, disposal, licence
	Expires string         `yaml:"expires"` // RFC 3339
	// Rate is how many requests it may send in a second; defaultRate if left out.
	Rate int `yaml:"rate,omitempty"`
	// Unit is the part of the department whose system it is, one of those of the operators: it
	// asks for that unit's people alone, and sees what is theirs. The department's own are left
	// without.
	Unit exchange.Unit `yaml:"unit,omitempty"`
	// Webhook, if set, receives the events that the system may read.
	Webhook *webhook.Config `yaml:"webhook,omitempty"`
	// Endpoints are its prepared requests, each of which it makes with one call.
	Endpoints []exchange.Endpoint `yaml:"endpoints,omitempty"`
}

// Operator is one person on the roster.
type Operator struct {
	ID   exchange.Operator `yaml:"id" json:"id"`
	Role exchange.Role     `yaml:"role" json:"role"`
	// Key is the file with the SM2 public key with which this person signs questions: PEM,
	// as `openssl pkey -pubout` writes it. Without one the calling system says who asks.
	Key string `yaml:"key,omitempty" json:"key,omitempty"`
	// Unit is the part of the department that they are of: a township, a counter (单位). It has
	// no node; without one they are the department's own.
	Unit exchange.Unit `yaml:"unit,omitempty" json:"unit,omitempty"`
	// Name is what this department's console calls them. It is not part of the roster.
	Name string `yaml:"name,omitempty" json:"name,omitempty"`
	// Self and Relatives are keyed tags of the subjects that this person must not read, from xinqiao roster tag.
	Self      string    `yaml:"self,omitempty" json:"self,omitempty"`
	Relatives *[]string `yaml:"relatives,omitempty" json:"relatives,omitempty"` // a pointer keeps Operator comparable
	// Administrator is the same person's ID as an administrator.
	Administrator string `yaml:"administrator,omitempty" json:"administrator,omitempty"`
}

// DeclaredTies merges what the entries of each operator declare.
func DeclaredTies(list []Operator) (staff.Declared, error) {
	d := staff.Declared{Of: map[exchange.Operator]staff.Ties{}, Tagged: map[string]bool{}}
	for _, o := range list {
		ties := staff.Ties{Administrator: o.Administrator, Self: o.Self, Relatives: *cmp.Or(o.Relatives, new([]string))}
		if err := d.Add(o.ID, ties); err != nil {
			return d, fmt.Errorf("operator %q: %w", o.ID, err)
		}
	}
	return d, nil
}

func checkOperators(list []Operator) error {
	_, err := DeclaredTies(list)
	errs := []error{err}
	for _, o := range list {
		if !o.ID.Valid() || !exchange.Field(o.Role).Valid() {
			errs = append(errs, fmt.Errorf("operator %q is malformed", o.ID))
		}
		if o.Unit != "" && !o.Unit.Valid() {
			errs = append(errs, fmt.Errorf(
				"operator %q: unit %q: want 2 to 40 letters and digits, separated by single spaces, hyphens or dots",
				o.ID, o.Unit))
		}
	}
	return errors.Join(errs...)
}

// FollowUpPercent returns Config.CallBacks or its default.
func FollowUpPercent(c Config) uint8 {
	if c.CallBacks == nil {
		return 10
	}
	return *c.CallBacks
}

// Load reads and checks a configuration file. Its error names the file and,
// where the file is at fault, line and column.
func Load(path string) (Config, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return Config{}, exchange.Errorf("read the configuration: %w", err)
	}
	return ParseConfig(path, raw)
}

// ParseConfig is Load for a file that may not be there yet.
func ParseConfig(path string, raw []byte) (Config, error) {
	if len(raw) == 0 {
		return Config{}, fmt.Errorf("%s: %w", filepath.Base(path), errEmptyFile)
	}
	typed := readTypedEndpoints(raw)
	if err := typed.check(); err != nil {
		return Config{}, fmt.Errorf("%s: %w", filepath.Base(path), err)
	}
	var c Config
	if err := strictyaml.Decode(raw, &c); err != nil {
		return Config{}, fmt.Errorf("%s: %w", filepath.Base(path), err)
	}
	typed.keepDigits(c.Systems)
	if err := c.check(); err != nil {
		return Config{}, fmt.Errorf("%s: %w", filepath.Base(path), err)
	}
	c.file = path
	base := filepath.Dir(path)
	if err := c.applyLocal(base); err != nil {
		return Config{}, fmt.Errorf("%s: %w", LocalFile, err)
	}
	c.resolvePaths(base)
	return c, nil
}

func (c Config) check() error {
	var errs []error
	missing := func(name, value string) {
		if value == "" {
			errs = append(errs, fmt.Errorf("%s is missing", name))
		}
	}
	if !c.Department.Valid() || c.Department == exchange.Authority {
		errs = append(errs, errors.New("department is missing or malformed"))
	}
	if FollowUpPercent(c) > 100 {
		errs = append(errs, errors.New("call_backs is a percentage: want at most 100"))
	}
	if len(c.PersonCRLFrom) > 0 {
		missing("person_crl, the directory for fetched CRLs,", c.PersonCRL)
	}
	for _, from := range c.PersonCRLFrom {
		errs = append(errs, from.check())
	}
	if c.Population != exchange.Real && c.Population != exchange.Synthetic {
		errs = append(errs, errors.New(`population is neither "real" nor "synthetic"`))
	}
	for name, value := range map[string]string{"genesis": c.Genesis, "data": c.Data, "keyring": c.Keyring, "sign_cert": c.SignCert,
		"enc_cert": c.EncCert, "web.cert": c.Web.Cert, "web.key": c.Web.Key, "rules": c.Rules, "catalogue": c.Catalogue, "vault": c.Vault} {
		missing(name, value)
	}
	for name, addr := range map[string]string{"listen.raft": c.Listen.Raft, "listen.peer": c.Listen.Peer, "listen.web": c.Listen.Web} {
		if _, _, err := net.SplitHostPort(addr); err != nil {
			errs = append(errs, fmt.Errorf("%s is not host:port", name))
		}
	}
	for name, addr := range map[string]string{"raft": c.Advertise.Raft, "peer": c.Advertise.Peer,
		"web": c.Advertise.Web} {
		if err := governance.CheckAddress(addr); addr != "" && err != nil {
			errs = append(errs, fmt.Errorf("advertise.%s: %w", name, err))
		}
	}
	if _, err := channel.ParseMode(c.Channel); err != nil {
		errs = append(errs, err)
	}
	errs = append(errs, c.Syslog.Check(), c.Timestamps.Check())
	for name, own := range c.Sources {
		if err := own.Check(); err != nil {
			errs = append(errs, fmt.Errorf("sources.%s: %w", name, err))
		}
		if !exchange.Field(name).Valid() {
			errs = append(errs,
				fmt.Errorf("sources.%s: the name may contain only lower-case letters, digits and hyphens", name))
		}
	}
	errs = append(errs, checkOperators(c.Operators), c.Retention.check(), c.Flags.Check(), checkPortal(c), checkWeb(c))
	for _, s := range c.Systems {
		if s.Webhook != nil {
			if err := s.Webhook.Check(); err != nil {
				errs = append(errs, fmt.Errorf("system %q: webhook: %w", s.Name, err))
			}
		}
		switch {
		case s.Token == "" && s.Key == "" && len(s.Certificates) == 0:
			errs = append(errs, fmt.Errorf("system %q needs token_sm3, key or certificates", s.Name))
		case s.Certificates != nil && len(s.Certificates) == 0:
			errs = append(errs, fmt.Errorf(
				"system %q: certificates is empty: add one or remove the system; "+
					"without this key no certificate is required", s.Name))
		case s.Signed && s.Key == "":
			errs = append(errs, fmt.Errorf("system %q sets signed but has no key", s.Name))
		case s.Rate < 0:
			errs = append(errs, fmt.Errorf("system %q: rate is negative: want requests per second, or omit it", s.Name))
		case s.Unit != "" && !slices.ContainsFunc(c.Operators, func(o Operator) bool { return o.Unit == s.Unit }):
			errs = append(errs, fmt.Errorf(
				"system %q: no operator belongs to unit %q: check the spelling, or add its staff under operators",
				s.Name, s.Unit))
		}
	}
	return errors.Join(errs...)
}

// Passphrase returns what opens the keyring.
func (c Config) Passphrase() ([]byte, error) {
	if c.PassphraseFile == "" {
		if p := os.Getenv("XINQIAO_PASSPHRASE"); p != "" {
			return []byte(p), nil
		}
		return nil, errors.New("no passphrase: set passphrase_file in the configuration or XINQIAO_PASSPHRASE in the environment")
	}
	b, err := os.ReadFile(c.PassphraseFile)
	if err != nil {
		return nil, exchange.Errorf("read the passphrase: %w", err)
	}
	return bytes.TrimRight(b, "\r\n"), nil
}

// ConfigFile returns the path that c was loaded from, or "" if a program built c.
func ConfigFile(c Config) string { return c.file }

// Retention says how long a node keeps entries itself. What is older may be left to an archive
// (Node.Prune). It is never less than the law allows, whatever stands here. Facts, with the certificates among
// them, and accesses whose detail is here are kept longer than that.
type Retention struct {
	// Records are accesses and what was done with the data: how a department has used it.
	Records int `yaml:"records_years,omitempty"`
	// Logs are searches by people, and the ledger's own clock.
	Logs int `yaml:"logs_months,omitempty"`
	// Files are those of licences which were replaced or revoked, or have expired; 30 days when
	// left out.
	Files int `yaml:"files_days,omitempty"`
}

func (r Retention) check() error {
	if r.Records < 0 || r.Logs < 0 || r.Files < 0 {
		return errors.New("retention: a period cannot be negative")
	}
	return nil
}

// FilesKept returns how long the file of a licence outlives it.
func (r Retention) FilesKept() time.Duration {
	return time.Duration(cmp.Or(r.Files, 30)) * 24 * time.Hour
}

// RecordsUntil returns until when a record of a time has to be kept.
func (r Retention) RecordsUntil(law profile.Profile, at time.Time) time.Time {
	return latest(at.AddDate(r.Records, 0, 0), law.UseKept.From(at))
}

// LogsUntil returns until when a log entry made at a time must be kept.
func (r Retention) LogsUntil(law profile.Profile, at time.Time) time.Time {
	return latest(at.AddDate(0, r.Logs, 0), law.LogKept.From(at))
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// ListSource is where a CA publishes a revocation list. Each department names its own: one on a
// government network may reach a mirror alone.
type ListSource struct {
	URL string `yaml:"url"` // http or https: the list proves itself
	CA  string `yaml:"ca"`  // the certificate, PEM, of who signs it
}

func (s ListSource) check() error {
	if at, err := url.Parse(s.URL); err != nil || at.Scheme != "http" && at.Scheme != "https" || at.Host == "" || s.CA == "" {
		return fmt.Errorf("person_crl_from: %q: want an http(s) url, and the certificate of the CRL's issuer as ca",
			s.URL)
	}
	return nil
}
