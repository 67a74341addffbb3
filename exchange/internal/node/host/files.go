package host

import (
	"cmp"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"

	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/supply/vaultdir"
)

// A File is a file or directory of a node. Backups and the standby have it, unless a reason says why not.
type File struct {
	Name string // in backups and between hosts, so it never changes
	Path string

	Dir      bool
	Optional bool // the node works without it
	Fixed    bool // a running node keeps the path that it has started with
	State    bool // the node writes it, and a new standby gets it when the hosts pair

	NoBackup, NoStandby string

	keyring bool // its setting may name an agent's socket instead
}

// The names of files that need a treatment of their own.
const (
	ConfigName  = "config"
	RulesName   = "rules"
	MattersName = "matters"
	VaultName   = "vault"
	ForksName   = "forks"
	WebCAName   = "web-ca"
	TrustName   = "trust"
)

// ExportsFile returns the path of the notes on which exports the active host has used.
func ExportsFile(c Config) string { return filepath.Join(c.Data, "exports.json") }

// PendingSystemsFile returns the path of the changes of systems that are not on the ledger yet.
func PendingSystemsFile(c Config) string { return filepath.Join(c.Data, "systems-pending") }

// RenewalFile returns the path of the open renewal of the certificates. It has the next HTTPS key.
func RenewalFile(c Config) string { return besideConfig(c, "renewal.json") }

// WebCAFile returns the path of the CA that a renewed HTTPS certificate must come from.
func WebCAFile(c Config) string { return besideConfig(c, "web-ca.pem") }

// besideConfig goes by the signing certificate if a program has built c.
func besideConfig(c Config, name string) string {
	return filepath.Join(filepath.Dir(cmp.Or(c.file, c.SignCert)), name)
}

func issuersDir(c Config) string { return filepath.Join(filepath.Dir(c.Genesis), "issuers") }

// Files returns the table of a node's files. They need not exist.
func Files(c Config) (files []File) {
	visitSettings(&c, func(setting *string, f File) {
		f.Path = *setting
		if socket, agent := AgentSocket(f.Path); agent && f.keyring {
			const reason = "the agent holds the keys"
			f = File{Name: f.Name, Path: socket, Optional: true, Fixed: f.Fixed, NoBackup: reason, NoStandby: reason}
		}
		if f.Path != "" {
			files = append(files, f)
		}
	})
	return slices.Concat(files, impliedFiles(c), databaseFiles(c))
}

// databaseFiles are those that the URLs of the databases name by an absolute path.
func databaseFiles(c Config) (files []File) {
	for name, own := range c.Sources {
		if own.Database == nil {
			continue
		}
		u, err := databaseURL(own.Database) // that file has a row of its own
		if err != nil || u.Query().Get("sslmode") == "disable" {
			continue
		}
		for _, option := range []string{"sslrootcert", "sslcert", "sslkey"} {
			if path := u.Query().Get(option); filepath.IsAbs(path) {
				files = append(files, File{Name: "sources." + name + ".database." + option, Path: path,
					NoStandby: "each host has its own copy"})
			}
		}
	}
	return files
}

// impliedFiles are those that no setting names.
func impliedFiles(c Config) []File {
	const ownAddresses = "it has one host's addresses"
	const ownData = "it describes one host's data directory"
	return []File{
		{Name: ConfigName, Path: c.file, Optional: true, NoBackup: "a backup has it in its header"},
		{Name: "this-host", Path: filepath.Join(filepath.Dir(c.file), LocalFile), Optional: true,
			NoBackup: ownAddresses, NoStandby: ownAddresses},
		{Name: "joined", Path: HighWaterFile(c), Optional: true, NoBackup: ownData, NoStandby: ownData},
		{Name: "members", Path: membersFile(c), Optional: true, Fixed: true},
		{Name: "renewal", Path: RenewalFile(c), Optional: true, Fixed: true},
		{Name: WebCAName, Path: WebCAFile(c), Optional: true},
		{Name: TrustName, Path: besideConfig(c, "trust.json"), Optional: true},
		{Name: "issuers", Path: issuersDir(c), Dir: true, Optional: true, Fixed: true},
		{Name: MattersName, Path: governance.MattersDir(c.Rules), Dir: true, Optional: true,
			NoBackup: "a backup has it within the rules"},
		{Name: ForksName, Path: ForksDir(c), Dir: true, Optional: true, Fixed: true,
			NoStandby: "each host keeps the evidence that it has seen"},
		{Name: "systems-pending", Path: PendingSystemsFile(c), Optional: true, State: true,
			NoBackup: "a restored node compares its systems with the ledger"},
		{Name: "source-rows", Path: filepath.Join(c.Vault, vaultdir.RowCountsFile), Optional: true, State: true,
			NoBackup: "a backup has it within the vault"},
		{Name: "crl-numbers", Path: listNumberFiles(c)[0], Optional: true, Fixed: true,
			NoStandby: "each host notes the lists that it has used"},
		{Name: "exports", Path: ExportsFile(c), Optional: true, State: true,
			NoBackup: "it only compares the exports of two hosts"},
	}
}

// resolvePaths makes the paths of the settings relative to the configuration's directory.
func (c *Config) resolvePaths(base string) {
	visitSettings(c, func(setting *string, f File) {
		if f.keyring {
			*setting = relativeKeyring(base, *setting)
		} else {
			*setting = relative(base, *setting)
		}
	})
}

// A settingVisitor gets a setting that is a path, and its File without the Path. It may change the setting.
type settingVisitor func(setting *string, f File)

func visitSettings(c *Config, visit settingVisitor) {
	visitKeys(c, visit)
	visitData(c, visit)
	visitCallers(c, visit)
	visit(&c.Genesis, File{Name: "genesis", Fixed: true})
	visit(&c.Rules, File{Name: RulesName, Dir: true, Fixed: true})
	visit(&c.Catalogue, File{Name: "catalogue", Fixed: true})
	visit(&c.CRL, File{Name: "crl"})
	visit(&c.SealRoots, File{Name: "seal_roots"})
	visit(&c.OIDCCA, File{Name: "oidc_ca"})
	visit.numbered("notices", c.Notices)
	personCRL := File{Name: "person_crl"}
	for i := range c.PersonCRLFrom {
		const reason = "each host fetches it"
		personCRL = File{Name: personCRL.Name, Optional: true, NoBackup: reason, NoStandby: reason}
		visit(&c.PersonCRLFrom[i].CA, File{Name: fmt.Sprintf("person_crl_from.%d", i)})
	}
	visit(&c.PersonCRL, personCRL)
	if s := c.Syslog; s != nil {
		visit(&s.CA, File{Name: "syslog.ca"})
		visit(&s.Cert, File{Name: "syslog.cert"})
		visit(&s.Key, File{Name: "syslog.key"})
	}
	if t := c.Timestamps; t != nil {
		visit(&t.Root, File{Name: "timestamps.root"})
		visit(&t.CA, File{Name: "timestamps.ca"})
		visit(&t.Cert, File{Name: "timestamps.cert"})
		visit(&t.Key, File{Name: "timestamps.key"})
		visit(&t.PasswordFile, File{Name: "timestamps.password_file"})
		visit(&t.TokenFile, File{Name: "timestamps.token_file"})
	}
}

func visitKeys(c *Config, visit settingVisitor) {
	const (
		opensKeyring = "whoever gets the keyring must not get its passphrase with it"
		handedOver   = "it opens another department's data, and is kept like that department's archives"
	)
	visit(&c.Keyring, File{Name: "keyring", Fixed: true, keyring: true})
	visit(&c.PassphraseFile, File{Name: "passphrase_file", NoBackup: opensKeyring, NoStandby: opensKeyring})
	visit(&c.SignCert, File{Name: "sign_cert", Fixed: true})
	visit(&c.EncCert, File{Name: "enc_cert", Fixed: true})
	visit(&c.Web.Cert, File{Name: "web.cert", Fixed: true})
	visit(&c.Web.Key, File{Name: "web.key", Fixed: true})
	for dept, p := range c.Predecessors {
		name := "predecessors." + string(dept)
		visit(&p.Keyring, File{Name: name + ".keyring", keyring: true, NoBackup: handedOver, NoStandby: handedOver})
		visit(&p.PassphraseFile, File{Name: name + ".passphrase_file", NoBackup: opensKeyring, NoStandby: opensKeyring})
		if p != c.Predecessors[dept] { // a running node shares the map
			c.Predecessors[dept] = p
		}
	}
	if p := c.Portal; p != nil {
		visit(&p.Cert, File{Name: "portal.cert"})
		visit(&p.Key, File{Name: "portal.key"})
		for i := range p.Clients {
			visit(&p.Clients[i].SecretFile, File{Name: "portal.clients." + p.Clients[i].Issuer})
		}
	}
}

func visitData(c *Config, visit settingVisitor) {
	const (
		asRecords  = "the ledger and the records are copied one by one"
		mounted    = "an archive has its own storage, which each host mounts"
		sourceData = "it is the source system's data, and an old export would give outdated responses"
	)
	visit(&c.Data, File{Name: "data", Dir: true, NoBackup: asRecords, NoStandby: asRecords})
	visit(&c.Vault, File{Name: VaultName, Dir: true, Fixed: true, NoStandby: "each change is sent as it is made"})
	for i := range c.Archives {
		visit(&c.Archives[i], File{Name: fmt.Sprintf("archives.%d", i), Dir: true, Optional: true,
			NoBackup: mounted, NoStandby: mounted})
	}
	for name, own := range c.Sources {
		for key, setting := range own.Files() {
			f := File{Name: "sources." + name + "." + key}
			if key == "tables.dir" {
				f = File{Name: f.Name, Dir: true, NoBackup: sourceData, NoStandby: sourceData}
			}
			visit(setting, f)
		}
	}
}

func visitCallers(c *Config, visit settingVisitor) {
	for i := range c.Systems {
		s := &c.Systems[i]
		name := "systems." + s.Name
		visit(&s.Key, File{Name: name})
		visit.numbered(name, s.Certificates)
		if w := s.Webhook; w != nil {
			visit(&w.SecretFile, File{Name: name + ".webhook.secret_file"})
			visit(&w.CA, File{Name: name + ".webhook.ca"})
		}
	}
	for i := range c.Operators {
		o := &c.Operators[i]
		visit(&o.Key, File{Name: "operators." + url.PathEscape(string(o.ID))}) // a slash would name a directory
	}
}

// numbered names the files of a list by number and name. By its number alone, one would come back with another's
// content where the list has changed since.
func (visit settingVisitor) numbered(key string, settings []string) {
	for i := range settings {
		visit(&settings[i], File{Name: fmt.Sprintf("%s.%d.%s", key, i, filepath.Base(settings[i]))})
	}
}
