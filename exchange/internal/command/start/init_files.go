package start

import (
	"cmp"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/pki"
)

// quoted writes a text as YAML and JSON alike read it.
func quoted(s string) string {
	b, _ := json.Marshal(s) // no string fails
	return string(b)
}

// admission is what the authority has to know, as its charter reads it.
func (f *nodeInit) admission() (string, error) {
	return fmt.Sprintf(`# What %s asks the sharing authority to admit. A charter (xinqiao genesis) names this
# file as admission of one of its members; later it is what xinqiao member set %s is
# given. The authority decides, also who votes. The files lie beside this one.
department: %s
name: %s
name_en: %s
uscc: %s
raft: %s
peer: %s
sign_cert: %s
enc_cert: %s
administrators: %s
`, f.dept, f.dept, f.dept, quoted(f.name), quoted(f.nameEN), quoted(f.uscc), quoted(cmp.Or(f.advertise.Raft, f.raft)),
		quoted(cmp.Or(f.advertise.Peer, f.peer)), pki.SignFile, pki.EncFile, pki.AdminsFile), nil
}

// ownRule is the least that binds a department's own people: those on its roster,
// by their roles.
func (f *nodeInit) ownRule() (string, error) {
	return fmt.Sprintf(`# What binds %s's own staff when they ask others. It can only narrow what the others
# give. Beside it, one file for each item that %s gives, and to whom (xinqiao manual start).
restrictions: %s-own-01
dept: %s
# With a limit go examples that are checked against it, one that is denied among them:
# limit:
#   - {id: handlers, roles: [case_handler]}
# examples:
#   - allow: {item: civil/marriage-record, views: {marital_status: value}}
#   - deny: {item: civil/marriage-record, role: reviewer, views: {marital_status: value}}
#     because: requester
`, f.dept, f.dept, f.dept, f.dept), nil
}

// config is the node's configuration, with what is known and the reasons.
func (f *nodeInit) config() (string, error) {
	population, place := "real", func(name string) (string, error) {
		dir, err := filepath.Abs(f.dir)
		if err != nil {
			return "", err
		}
		path, err := filepath.Abs(filepath.Join(f.data, name))
		if err != nil {
			return "", err
		}
		// Inside the directory relative, so that it can be moved as a whole.
		if rel, err := filepath.Rel(dir, path); err == nil && filepath.IsLocal(rel) {
			return rel, nil
		}
		return path, nil
	}
	people, systems := usualPeople, usualSystems
	if f.synthetic {
		population, people = "synthetic", trialPeople
		hash, err := f.trialToken()
		if err != nil {
			return "", err
		}
		systems = fmt.Sprintf(trialSystems, hash, time.Now().AddDate(0, 0, 90).Format(time.RFC3339))
	}
	data, err := place("data")
	if err != nil {
		return "", err
	}
	vault, err := place("vault")
	if err != nil {
		return "", err
	}
	passphrase := "# passphrase_file: passphrase"
	if f.passphraseFile != "" {
		path, err := filepath.Abs(f.passphraseFile)
		if err != nil {
			return "", err
		}
		passphrase = "passphrase_file: " + quoted(path)
	}
	return strings.NewReplacer("{dept}", f.dept, "{population}", population, "{data}", quoted(data), "{vault}", quoted(vault),
		"{passphrase}", passphrase, "{raft}", quoted(f.raft), "{peer}", quoted(f.peer), "{web}", quoted(f.web),
		"{expires}", quoted(time.Now().AddDate(1, 0, 0).Format(time.RFC3339)),
		"{advertise}", f.advertiseSection(), "{people}", people, "{systems}", systems).Replace(configTemplate), nil
}

// trialToken makes the token of a trial's system, and returns its SM3.
func (f *nodeInit) trialToken() (string, error) {
	token := rand.Text() + rand.Text()
	if err := fileio.WriteFiles(f.dir, fileio.PrivateFile(pki.TrialTokenFile, []byte(token+"\n"))); err != nil {
		return "", err
	}
	f.add(filepath.Join(f.dir, pki.TrialTokenFile), "made", "")
	hash := gm.Emmansun().Sum([]byte(token))
	return hex.EncodeToString(hash[:]), nil
}

// Who may ask, as node.yaml says it at first: nobody. In a trial there are people and a
// system, so that it can begin without editing anything; the system's token ends by itself.
const (
	usualPeople  = "operators: []\n"
	usualSystems = "systems: []\n"
	trialPeople  = `operators:
- {id: op-1, role: case_handler}
- {id: op-2, role: case_handler}
`
	trialSystems = `systems:
- name: trial # its token is in ` + pki.TrialTokenFile + `
  token_sm3: %s
  scopes: [exchange, consent, catalogue, ledger]
  expires: %s
`
)

// configTemplate is node.yaml as it is made. deploy/config/node.yaml shows every key
// in use.
const configTemplate = `# The node of {dept}: xinqiao serve --config THIS-FILE. An unknown or duplicate key is
# an error. Paths are relative to this file.

# As the sharing authority admits this department.
department: {dept}

# real, or synthetic for a trial: then only identity numbers that cannot be anybody's.
population: {population}

# From the authority; xinqiao join puts it here.
genesis: genesis.json

# Ledger, replicated log and outbox: local, fast, never copied between nodes, never
# restored over what is there (xinqiao manual operate/members).
data: {data}

# The private keys. With keyring: unix:PATH they are in the process of
# xinqiao keyring serve. Without passphrase_file XINQIAO_PASSPHRASE opens the file.
keyring: keys.xq
{passphrase}
sign_cert: sign.pem
enc_cert: enc.pem

# The CAs' revocation lists, one after another in one file.
# crl: crl.pem

listen:
  # Between departments. To change how others reach these two, see "Move a node" in
  # xinqiao manual operate/hosts.
  raft: {raft}
  peer: {peer}
  # This department's systems, officers and Prometheus, HTTPS.
  web: {web}
{advertise}web:
  cert: web.pem
  key: web.key

# One file for each item that this department gives, none if it only asks; and
# restrictions.yaml, which binds its own people. Nobody goes by them until an owner and a
# security administrator have signed them (xinqiao policy sign).
rules: rules

# What it holds, as the others read it.
catalogue: catalogue.json

# The built-in source.
vault: {vault}

# Who may be named as handling a case or, as supervisor, as having approved access to a
# minor's information, once the two have signed it (xinqiao roster sign).
{people}# - {id: op-0417, role: case_handler, key: operators/op-0417.pem}
# - {id: op-0601, role: supervisor}

# The department's systems; the two ways to prove themselves are in
# xinqiao manual config/node.yaml.
{systems}# - name: counter
#   key: systems/counter.pem
#   signed: true
#   scopes: [exchange, consent, catalogue, ledger]
#   expires: {expires}

# Where people reach this department about their data: it stands in the notices that
# they are owed (xinqiao manual privacy/notices).
# contact: 12345

channel: gmtls
engine: auto
log_level: info
`
