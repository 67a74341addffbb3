package start

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/ca"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/keystore"
	"xinqiao/exchange/internal/command/internal/pki"
	"xinqiao/exchange/internal/node/host"
)

// newInitCommand returns `xinqiao init`: a department's node from nothing to what
// the authority has to see.
func newInitCommand() *cobra.Command {
	var f nodeInit
	cmd := cli.New(&cobra.Command{
		Use:   "init --dept D --name N --name-en N --uscc CODE --host HOST [--dir DIR]",
		Short: "Create a node's keys, certificate requests and configuration",
		Long: `Set up a node in a directory private to the service user. This creates the keys, a commented
node.yaml, and locations for rules, catalogue and data. Once the administrators are enrolled, it
also writes the join request for the sharing authority, DEPT.request.

--admin-keys creates the administrators' keys here. To create them on their own machines instead,
collect the output of xinqiao admin key in administrators.yaml and rerun this command.

Rerun with only --dir to list the files and create missing ones. Keys and editable files are never
overwritten. The command fails if the flags conflict with node.yaml.

The keyring passphrase comes from --passphrase-file, whose path is saved in node.yaml, or from
XINQIAO_PASSPHRASE, which the service then needs too.

--synthetic creates a trial node that accepts no real identities. It has two operators and one
client system, whose token is in trial.token.`,
		Example: `  xinqiao init --dir /etc/xinqiao --dept renshe --name 人社局 --name-en "Human Resources" --uscc 11330100MB1234567X \
    --host 10.1.0.7 --data /var/lib/xinqiao --passphrase-file /etc/xinqiao/passphrase --admin-keys /media/usb/keys
  xinqiao init --dir /etc/xinqiao`,
		RunE: func(cmd *cobra.Command, _ []string) error { return pki.Advise(f.run(cmd)) },
	}, cli.OutputFlag)
	flags := cmd.Flags()
	flags.StringVar(&f.dir, "dir", "", "node directory, created if missing (default: the department ID)")
	flags.StringVar(&f.dept, "dept", "", "department ID, as agreed with the sharing authority")
	flags.StringVar(&f.name, "name", "", "department name")
	flags.StringVar(&f.nameEN, "name-en", "", "department name in English")
	flags.StringVar(&f.uscc, "uscc", "", "unified social credit code")
	flags.StringVar(&f.listen, "listen", "", "IP address to listen on, or 0.0.0.0 for all (default: the first --host)")
	flags.StringVar(&f.raft, "raft", "", "host:port to listen on for Raft (default: port 7443)")
	flags.StringVar(&f.peer, "peer", "", "host:port to listen on for peer requests (default: port 7444)")
	flags.StringVar(&f.advertise.Raft, "advertise-raft", "", "host:port that others dial for Raft, if it is forwarded")
	flags.StringVar(&f.advertise.Peer, "advertise-peer", "",
		"host:port that others dial for peer requests, if it is forwarded")
	flags.StringVar(&f.adminKeys, "admin-keys", "",
		"create the administrators' keyrings and passphrases in this `directory`")
	flags.StringVar(&f.web, "web", "", "host:port for the API, console and metrics (default: port 8443)")
	flags.StringArrayVar(&f.hosts, "host", nil,
		"host name or IP address of the node; additional ones are only added to the certificates")
	flags.StringVar(&f.data, "data", "", "directory for the ledger and vault (default: DIR/data)")
	flags.BoolVar(&f.synthetic, "synthetic", false, "create a trial node with synthetic identities and a client system")
	flags.StringVar(&f.passphraseFile, "passphrase-file", "",
		"file with the keyring's passphrase; a random one is created if missing")
	cmd.MarkFlagsOneRequired("dir", "dept")
	return cmd
}

// nodeInit are the flags of `init`, and what came of them.
type nodeInit struct {
	dir, dept, name, nameEN, uscc string
	raft, peer, web, data         string
	listen, adminKeys             string
	advertise                     host.Listen
	hosts                         []string
	synthetic                     bool
	passphraseFile                string

	done []laidOut
}

// laidOut is one row of what `init` answers.
type laidOut struct {
	File  string `json:"file"`
	State string `json:"state"` // made, kept or missing
	From  string `json:"from,omitempty"`
}

func (f *nodeInit) run(cmd *cobra.Command) error {
	f.dir = cmp.Or(f.dir, f.dept)
	if err := f.settle(cmd); err != nil {
		return err
	}
	if err := f.directories(); err != nil {
		return err
	}
	keys, err := f.keyring(cmd)
	if err != nil {
		return err
	}
	defer keys.Close()
	sign, enc, err := keystore.NewestKeys(keys)
	if err != nil {
		return err
	}
	if err := f.requests(sign, enc); err != nil {
		return err
	}
	if err := f.texts(); err != nil {
		return err
	}
	if err := f.enrolAdministrators(cmd); err != nil {
		return err
	}
	request, err := f.writeRequest()
	if err != nil {
		return err
	}
	waiting := f.awaited()
	err = cli.Show(cmd, map[string]any{"files": f.done, "signingKey": cert.KeyFingerprint(sign.Public()),
		"encryptionKey": cert.KeyFingerprint(enc.Public()), "request": request},
		func(w io.Writer) { f.table(cmd, w) })
	if err == nil && request != nil {
		f.printRequestSteps(cmd, request)
	} else if err == nil {
		f.next(cmd, sign, enc, waiting)
	}
	return err
}

// settle takes what node.yaml says when there is one, and holds the flags to it.
func (f *nodeInit) settle(cmd *cobra.Command) error {
	path := filepath.Join(f.dir, pki.ConfigFile)
	cfg, err := cli.LoadNode(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		for i, host := range f.hosts {
			f.hosts[i] = strings.ToLower(host)
		}
		f.defaultAddresses()
		return f.check(cmd)
	case err != nil:
		return cli.Hint(err, "fix the file, or move it away and rerun with all flags")
	}
	for _, c := range []struct {
		flag string
		said *string
		have string
	}{{"dept", &f.dept, string(cfg.Department)}, {"raft", &f.raft, cfg.Listen.Raft}, {"peer", &f.peer,
		cfg.Listen.Peer}, {"web", &f.web, cfg.Listen.Web},
		{"advertise-raft", &f.advertise.Raft, cfg.Advertise.Raft}, {"advertise-peer", &f.advertise.Peer,
			cfg.Advertise.Peer}} {
		if *c.said != "" && *c.said != c.have {
			return cli.UsageError(cmd, cli.Hintf(exchange.Errorf("--%s is %s, but %s has %s", c.flag, *c.said, path,
				c.have),
				"use another directory for another department; to change this node, edit %s", pki.ConfigFile))
		}
		*c.said = c.have
	}
	if f.passphraseFile == "" {
		f.passphraseFile = cfg.PassphraseFile
	}
	f.data, f.advertise.Web = filepath.Dir(cfg.Data), cfg.Advertise.Web
	if cfg.Keyring != filepath.Join(f.dir, ca.KeyringFile) {
		return cli.Hint(exchange.Errorf("%s keeps its keys in %s", path, cfg.Keyring),
			"create certificate requests for these keys with xinqiao pki csr")
	}
	if _, err := os.Stat(filepath.Join(f.dir, pki.AdmissionFile)); err == nil {
		return nil
	}
	return f.checkNames(cmd)
}

// check refuses flags from which no node that starts can be made.
func (f *nodeInit) check(cmd *cobra.Command) error {
	if d := exchange.Dept(f.dept); !d.Valid() || d == exchange.Authority {
		return cli.Usagef(cmd,
			"--dept %q is not a department ID: want 2 to 32 of a-z, 0-9 and -, starting with a letter", f.dept)
	}
	if err := f.checkAddresses(cmd); err != nil {
		return err
	}
	return f.checkNames(cmd)
}

// checkNames holds what goes to the authority.
func (f *nodeInit) checkNames(cmd *cobra.Command) error {
	for _, c := range [][2]string{{"name", f.name}, {"name-en", f.nameEN}, {"uscc", f.uscc}} {
		if strings.TrimSpace(c[1]) == "" || strings.ContainsFunc(c[1], unicode.IsControl) {
			return cli.Usagef(cmd, "--%s is missing or contains control characters", c[0])
		}
	}
	return nil
}

// directories makes what is missing. A directory with keys in it that others may
// list, or write to, is refused rather than changed: somebody chose it.
func (f *nodeInit) directories() error {
	if f.data == "" {
		f.data = f.dir
	}
	for _, dir := range []string{f.dir, filepath.Join(f.dir, pki.RulesDir), filepath.Join(f.data, "data"),
		filepath.Join(f.data, "vault")} {
		info, err := os.Stat(dir)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			if err := os.MkdirAll(dir, 0o700); err != nil {
				return cli.Hint(err,
					"run this command as the service user, or create the directory for that user first")
			}
			f.add(dir, "made", "")
			continue
		case err != nil:
			return err
		case !info.IsDir():
			return exchange.Errorf("%s is not a directory", dir)
		case info.Mode().Perm()&0o077 != 0:
			return cli.Hintf(exchange.Errorf("%s is accessible to other users", dir),
				"chmod 700 %s as the service user, then rerun this command", dir)
		}
		f.add(dir, "kept", "")
	}
	return nil
}

func (f *nodeInit) add(path, state, from string) {
	f.done = append(f.done, laidOut{path, state, from})
}

// keyring opens the department's keys, or makes them; never both, and a keyring
// that does not open is not replaced.
func (f *nodeInit) keyring(cmd *cobra.Command) (*keyring.Keyring, error) {
	path := filepath.Join(f.dir, ca.KeyringFile)
	state := "kept"
	if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
		state = "made"
		if f.passphraseFile != "" {
			if created, err := generatePassphrase(f.passphraseFile, path); err != nil {
				return nil, err
			} else if created {
				f.add(f.passphraseFile, "made", "")
			}
			if info, err := os.Stat(f.passphraseFile); err == nil && info.Mode().Perm()&0o077 != 0 {
				return nil, cli.Hintf(exchange.Errorf("%s is readable by other users", f.passphraseFile),
					"chmod 600 %s, and put a new passphrase in it", f.passphraseFile)
			}
		}
	}
	passphrase, err := keystore.ReadPassphrase(f.passphraseFile, keystore.EnvPassphrase)
	if err != nil {
		return nil, err
	}
	defer clear(passphrase)
	keys, err := keystore.OpenOrCreate(cmd, path, passphrase)
	if err != nil {
		return nil, keystore.Advise(exchange.Errorf("%s: %w", path, err))
	}
	f.add(path, state, "")
	return keys, nil
}

// requests writes the signing requests, unless those that are there are for these
// keys: they may have been made with more names than are said now.
func (f *nodeInit) requests(sign *keyring.SignKey, enc *keyring.EncKey) error {
	files, err := pki.NewRequests(f.dept, f.names(), sign, enc)
	if err != nil {
		return err
	}
	for i, key := range []gm.PublicKey{sign.Public(), enc.Public()} {
		path := filepath.Join(f.dir, files[i].Name)
		if csr, err := pki.ReadCSR(path); err == nil && csr.Key == key && csr.Dept == f.dept {
			f.add(path, "kept", "")
			continue
		}
		if err := fileio.WriteFiles(f.dir, files[i]); err != nil {
			return err
		}
		f.add(path, "made", "")
	}
	return nil
}

// texts writes what people will edit, where it is not there yet.
func (f *nodeInit) texts() error {
	for _, t := range []struct {
		name string
		mode fs.FileMode
		text func() (string, error)
	}{{pki.OwnRuleFile, 0o600, f.ownRule}, {pki.CatalogueFile, 0o600, func() (string, error) { return "[]\n", nil }},
		{pki.AdmissionFile, 0o644, f.admission}, {pki.ConfigFile, 0o600, f.config}} {
		path := filepath.Join(f.dir, t.name)
		if _, err := os.Lstat(path); err == nil {
			f.add(path, "kept", "")
			continue
		}
		text, err := t.text()
		if err != nil {
			return err
		}
		if err := fileio.WriteFile(path, t.mode, []byte(text)); err != nil {
			return err
		}
		f.add(path, "made", "")
	}
	return nil
}

// awaited lists what only others can make, and reports whether some of it is missing.
func (f *nodeInit) awaited() (missing bool) {
	for _, c := range [][2]string{{pki.SignFile, "the CA"}, {pki.EncFile, "the CA"}, {pki.WebFile, "the CA"},
		{pki.GenesisFile, "the authority"},
		{pki.AdminsFile, "xinqiao admin key"}} {
		path, from := filepath.Join(f.dir, c[0]), c[1]
		if _, err := os.Stat(path); err == nil {
			f.add(path, "kept", "")
			continue
		}
		f.add(path, "missing", from)
		missing = true
	}
	return missing
}

func (f *nodeInit) table(cmd *cobra.Command, w io.Writer) {
	cli.Header(cmd, w, "FILE\tSTATE\tCOMES FROM")
	for _, d := range f.done {
		cli.Row(w, d.File, d.State, cli.Dash(d.From))
	}
}

// next says who does what now.
func (f *nodeInit) next(cmd *cobra.Command, sign *keyring.SignKey, enc *keyring.EncKey, waiting bool) {
	config := filepath.Join(f.dir, pki.ConfigFile)
	if !waiting {
		cli.Notef(cmd, "next: xinqiao join --config %s\n", config)
		return
	}
	cli.Notef(cmd, `Next steps:
1. The owner and the security administrator each create a key on their own machine and send
   you the enrolment line for %s:
     xinqiao admin key --keyring owner.xq --role owner
     xinqiao admin key --keyring security.xq --role security
2. Write the join request for the sharing authority:
     xinqiao init --dir %s
To create their keys here instead, add --admin-keys DIRECTORY to that command.
If you send the certificate requests separately, confirm these fingerprints by telephone:
  signing    %s
  encryption %s
`, filepath.Join(f.dir, pki.AdminsFile), f.dir, cert.KeyFingerprint(sign.Public()), cert.KeyFingerprint(enc.Public()))
}
