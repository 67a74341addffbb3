// Package trial keeps a cluster of three departments in one directory on this computer. It plays the sharing
// authority, the administrators and the case officers by running the same commands that they would.
package trial

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"xinqiao/exchange"
	"xinqiao/exchange/testkit/loopback"
)

// The departments. The witness only replicates and cosigns, because a ledger needs three voters.
const (
	Holder    exchange.Dept = "holder"
	Requester exchange.Dept = "requester"
	Witness   exchange.Dept = "witness"
)

// Departments returns the trial's members.
func Departments() []exchange.Dept { return []exchange.Dept{Holder, Requester, Witness} }

// Errors of Trial.Check and Trial.Create.
var (
	ErrMissing  = errors.New("there is no trial")
	ErrOccupied = errors.New("the directory is not empty and is not a trial")
)

// The purpose and matter that the baseline starts with.
const (
	Purpose = "trial"
	matter  = "000000000001"
)

const baseline = `baseline: trial-baseline-01
profile: cn
purposes:
  - {code: ` + Purpose + `, zh: 试用, en: Trial}
matters:
  - {code: "` + matter + `", zh: 试用事项, en: Trial matter}
roles:
  - {code: case_handler, zh: 经办人, en: case handler}
  - {code: supervisor, zh: 负责人, en: supervisor}
materials:
  - {code: trial-material, zh: 试用材料, en: Trial material}
bases: [consent, statutory_duty]
examples:
  - allow: {item: trial/item, views: {name: value}}
`

// placeholderFile marks a directory as a complete trial.
const (
	placeholderFile = "trial-placeholder.txt"
	placeholder     = "This file stands for every paper document in a Xinqiao trial.\n"
)

// Trial is a trial directory, which need not exist yet.
type Trial struct {
	Dir string
	// Run runs a xinqiao command and returns its standard output, also after an error.
	Run func(ctx context.Context, stdin string, args ...string) ([]byte, error)
}

// Path returns the path of a file of the trial.
func (t Trial) Path(name ...string) string { return filepath.Join(t.Dir, filepath.Join(name...)) }

// Config returns the path of a department's configuration file.
func (t Trial) Config(dept exchange.Dept) string { return t.Path(string(dept), "node.yaml") }

// AdminKeys returns the directory with the keys of a department's administrators.
func (t Trial) AdminKeys(dept exchange.Dept) string { return t.Path("administrators", string(dept)) }

// Placeholder returns the file that stands for every paper document, such as a signed consent form.
func (t Trial) Placeholder() string { return t.Path(placeholderFile) }

// Check returns ErrMissing unless the directory is a trial.
func (t Trial) Check() error {
	_, err := os.Stat(t.Placeholder())
	if errors.Is(err, fs.ErrNotExist) {
		return exchange.Errorf("%w in %s", ErrMissing, t.Dir)
	}
	return err
}

// Create sets up the trial in a new or empty directory, for synthetic identities. After an error the directory is
// empty again.
func (t Trial) Create(ctx context.Context) error {
	if err := os.MkdirAll(t.Dir, 0o700); err != nil {
		return err
	}
	if entries, err := os.ReadDir(t.Dir); err != nil {
		return err
	} else if len(entries) > 0 {
		return fmt.Errorf("%s: %w", t.Dir, ErrOccupied)
	}
	err := t.create(ctx)
	if err != nil {
		entries, _ := os.ReadDir(t.Dir) // it was readable a moment ago
		for _, e := range entries {
			err = errors.Join(err, os.RemoveAll(t.Path(e.Name())))
		}
	}
	return err
}

func (t Trial) create(ctx context.Context) error {
	ports, err := loopback.ClaimLasting(3 * len(Departments()))
	if err != nil {
		return err
	}
	defer ports.Close()
	passphrase := t.Path("authority", "passphrase")
	if err := errors.Join(os.Mkdir(t.Path("authority"), 0o700), os.WriteFile(passphrase, []byte(rand.Text()), 0o600),
		os.WriteFile(t.Path("baseline.yaml"), []byte(baseline), 0o600)); err != nil {
		return err
	}
	commands := [][]string{{"pki", "init", "--dir", t.Path("ca"), "--name", "Trial", "--passphrase-file", passphrase}}
	genesis := []string{"genesis", "--origin", "trial.example/ledger", "--baseline", t.Path("baseline.yaml"),
		"--ca", t.Path("ca"), "--ca-passphrase-file", passphrase, "--out", t.Dir,
		"--keyring", t.Path("authority", "keys.xq"), "--passphrase-file", passphrase, "--"}
	var joins [][]string
	for i, d := range []struct {
		dept               exchange.Dept
		name, nameEN, uscc string
	}{
		{Holder, "提供部门", "Holder", "11990100MB1A000221"},
		{Requester, "需求部门", "Requester", "11990100MB1A000330"},
		{Witness, "见证部门", "Witness", "11990100MB1A000110"},
	} {
		id, addr := string(d.dept), ports.Addrs[3*i:]
		commands = append(commands, []string{"init", "--synthetic", "--dir", t.Path(id), "--dept", id,
			"--name", d.name, "--name-en", d.nameEN, "--uscc", d.uscc,
			"--raft", addr[0], "--peer", addr[1], "--web", addr[2],
			"--passphrase-file", t.Path(id, "passphrase"), "--admin-keys", t.AdminKeys(d.dept)})
		genesis = append(genesis, t.Path(id, id+".request"))
		joins = append(joins, []string{"join", "--config", t.Config(d.dept), "--from", t.Path(id + ".reply"),
			"--admin-keys", t.AdminKeys(d.dept)})
	}
	if err := t.runAll(ctx, append(append(commands, genesis), joins...)...); err != nil {
		return err
	}
	return os.WriteFile(t.Placeholder(), []byte(placeholder), 0o600)
}

func (t Trial) runAll(ctx context.Context, commands ...[]string) error {
	for _, args := range commands {
		if _, err := t.Run(ctx, "", args...); err != nil {
			return err
		}
	}
	return nil
}

// Order signs a change with a command of the sharing authority, and submits it.
func (t Trial) Order(ctx context.Context, command ...string) error {
	standing, order := t.Path("authority", "standing.json"), t.Path("authority", "order.xq")
	members, err := t.Run(ctx, "", "member", "list", "--config", t.Config(Requester), "-o", "json")
	if err := errors.Join(err, os.WriteFile(standing, members, 0o600), os.RemoveAll(order)); err != nil {
		return err
	}
	if err := t.runAll(ctx, append(command, "--standing", standing, "--out", order,
		"--keyring", t.Path("authority", "keys.xq"), "--passphrase-file", t.Path("authority", "passphrase")),
		[]string{"member", "submit", "--config", t.Config(Requester), "--", order}); err != nil {
		return err
	}
	return t.Sync(ctx)
}
