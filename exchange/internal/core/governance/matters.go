package governance

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
	"xinqiao/policy/rule"
)

// MattersDir returns the directory of matter definitions, which is inside the rules directory.
func MattersDir(rules string) string { return filepath.Join(rules, "matters") }

// ReadMatters reads the definitions in a rules directory by file name. There may be none. It skips hidden files,
// backups and whatever else is not named like YAML.
func ReadMatters(rules string) (map[string][]byte, error) {
	dir := MattersDir(rules)
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("read the matters: %w", err)
	}
	texts := map[string][]byte{}
	for _, e := range entries {
		name := e.Name()
		ext := filepath.Ext(strings.TrimSuffix(strings.ToLower(name), ".txt")) // Notepad appends .txt
		if strings.HasPrefix(name, ".") || ext != ".yaml" && ext != ".yml" {
			continue
		}
		if texts[name], err = os.ReadFile(filepath.Join(dir, name)); err != nil {
			return nil, fmt.Errorf("read the matters: %w", err)
		}
		if _, err := rule.EncodeBundle(map[string][]byte{name: nil}); err != nil {
			return nil, fmt.Errorf("read the matters: %s cannot be signed under this name: "+
				"use lower-case letters, digits and hyphens, and end it with .yaml", filepath.Join(dir, name))
		}
	}
	return texts, nil
}

// MatterSigning returns the definitions in a rules directory if they wait for a signature, or nil.
func MatterSigning(
	e gm.Engine, dept exchange.Dept, rules string, s Snapshot, now, until time.Time,
) (*Signing, error) {
	texts, err := ReadMatters(rules)
	if err != nil {
		return nil, err
	}
	if _, err := matterfile.ParseBundle(dept, 0, texts); err != nil {
		return nil, err
	}
	return MatterSigningOf(e, dept, rules, texts, s, now, until)
}

// MatterSigningOf is MatterSigning for other texts than the directory's. It does not validate them.
func MatterSigningOf(
	e gm.Engine, dept exchange.Dept, rules string, texts map[string][]byte, s Snapshot, now, until time.Time,
) (*Signing, error) {
	d, err := newDrafts(e, dept, rules, s, now, until)
	if err != nil {
		return nil, err
	}
	return d.next(rule.KindMatters, texts)
}

// DraftShareRequest returns the share request for a need, in the form that ReadShareRequest reads. It asks for a year.
func DraftShareRequest(d matter.Definition, n matter.Need, holder exchange.Dept, now time.Time) []byte {
	requester, purpose := d.Obtainer(n)
	basis := "政务数据共享条例 第二十条"
	if len(n.Statute) > 0 {
		basis = n.Statute[0].Citation()
	}
	views := make([]string, len(n.Views))
	for i, v := range n.Views {
		views[i] = strconv.Quote(matterfile.ViewText(v))
	}
	year, month, day := now.In(exchange.Zone()).Date()
	from := time.Date(year, month, day, 0, 0, 0, 0, exchange.Zone())
	return fmt.Appendf(nil, "provider: %s\nrequester: %s\nitem: %s\nviews: [%s]\npurposes: [%s]\n"+
		"scenario: %q\nbasis: %q\nfrom: %s\nto: %s\n", holder, requester, n.Item, strings.Join(views, ", "), purpose,
		fmt.Sprintf("%s（%s）：%s", d.Title.ZH, d.Matter, n.Title.ZH), basis,
		from.Format(time.RFC3339), from.AddDate(1, 0, 0).Format(time.RFC3339))
}
