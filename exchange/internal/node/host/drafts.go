package host

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// Drafts reads the department's unsigned rules and roster from the node's files.
type Drafts struct{ Host *Host }

// RuleBook returns a book with the baseline and the catalogue file, by which the rule files are read.
func (d Drafts) RuleBook(s governance.Snapshot) (governance.RuleBook, error) {
	return emptyRuleBook(d.Host.Config, s)
}

// Roster rereads the configuration file, because operators are edited without a restart.
func (d Drafts) Roster(s governance.Snapshot, now, until time.Time) (*governance.RosterSigning, error) {
	people, err := d.operators()
	if err != nil {
		return nil, err
	}
	c := d.Host.Config
	return governance.NextRoster(d.Host.ID.Engine, c.Department, c.Rules, people, s, now, until)
}

func (d Drafts) operators() ([]authority.Operator, error) {
	file := ConfigFile(d.Host.Config)
	if file == "" {
		return ReadOperators(d.Host.Config)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	_, people, err := d.Host.Operators.Read(file, text)
	return people, err
}

// Fingerprint changes with every file that a bundle of the kind is made from.
func (d Drafts) Fingerprint(kind rule.Kind) (gm.Digest, error) {
	c := d.Host.Config
	sum := d.Host.ID.Engine.NewHash()
	if kind == rule.KindRoster {
		people, err := d.operators()
		if err != nil {
			return gm.Digest{}, err
		}
		for _, p := range people {
			_, _ = io.WriteString(sum, string(p.ID)+"\x00"+string(p.Role)+"\x00"+string(p.Unit)+"\x00")
			if !p.Key.IsZero() {
				_, _ = sum.Write(p.Key.Bytes())
			}
		}
	}
	paths, err := draftFiles(c, kind)
	for _, path := range paths {
		content, err := os.ReadFile(path)
		_, _ = fmt.Fprintf(sum, "%q %v %d\n", path, err, len(content)) // a hash does not fail
		_, _ = sum.Write(content)
	}
	return gm.Digest(sum.Sum(nil)), err
}

// draftFiles lists the files of a kind: those with its signatures, and its texts.
func draftFiles(c Config, kind rule.Kind) (paths []string, err error) {
	for _, name := range []string{string(kind) + ".signed", string(kind) + ".half", string(kind) + ".tickets",
		"signatures.returned"} {
		paths = append(paths, filepath.Join(c.Rules, name))
	}
	dir := c.Rules
	switch kind {
	case rule.KindRoster:
		return paths, nil
	case rule.KindMatters:
		dir = governance.MattersDir(dir)
	default:
		paths = append(paths, c.Catalogue)
	}
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if kind == rule.KindMatters || filepath.Ext(e.Name()) == ".yaml" {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	if os.IsNotExist(err) {
		err = nil
	}
	return paths, err
}
