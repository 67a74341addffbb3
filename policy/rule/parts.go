package rule

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/parts"
	authorities "xinqiao/policy/authority"
)

// A bundle in parts has the root of a tree in its manifest instead of its files' hashes. Signers and the rules
// directory have it whole, like any other. The ledger has its head, which is the bundle without its files, and the
// tree.

// MaxUndivided is the size of a baseline or of a bundle's files above which it should stand in parts, in bytes.
const MaxUndivided = 12 << 10

// Divisible reports whether bundles of the kind can stand in parts.
func (k Kind) Divisible() bool { return k == KindRules || k == KindRoster || k == KindMatters }

// InParts reports whether the manifest is that of a bundle in parts.
func (m Manifest) InParts() bool { return m.Root != gm.Digest{} }

// NewSignedInParts is NewSigned for a bundle in parts.
func NewSignedInParts(e gm.Engine, m Manifest, files map[string][]byte) (Signed, error) {
	tree, err := m.Kind.tree(e, files)
	if err != nil {
		return Signed{}, err
	}
	m.Suite = gm.Suite
	m.Form = Form
	m.Files = map[string]gm.Digest{}
	m.Root = tree.Root
	encoded, err := canon.Marshal(m)
	return Signed{Manifest: encoded, Files: files, Signatures: []Signature{}}, err
}

// Covers reports whether these are exactly the files that the manifest describes.
func (m Manifest) Covers(e gm.Engine, files map[string][]byte) bool {
	if !m.InParts() {
		return maps.EqualFunc(m.Files, files, func(want gm.Digest, text []byte) bool { return e.Sum(text) == want })
	}
	tree, err := m.Kind.tree(e, files)
	return err == nil && tree.Root == m.Root && len(m.Files) == 0
}

// Split returns the content of the bundle's fact, and its tree if it stands in parts.
func (s Signed) Split(e gm.Engine) (content []byte, tree parts.Tree, err error) {
	var m Manifest
	if err := canon.Unmarshal(s.Manifest, &m); err != nil {
		return nil, tree, fmt.Errorf("%w: decode: %w", ErrBundle, err)
	}
	if m.InParts() {
		if tree, err = m.Kind.tree(e, s.Files); err != nil {
			return nil, tree, err
		}
		s.Files = map[string][]byte{}
	}
	content, err = s.Encode()
	return content, tree, err
}

// CheckHead is Check for a bundle as the ledger has it. If it stands in parts, its files are left to the root.
func (s Signed) CheckHead(e gm.Engine, t Terms) error {
	return s.checkPublished(e, t, func(m Manifest) bool {
		if m.InParts() {
			return m.Kind.Divisible() && len(m.Files)+len(s.Files) == 0
		}
		return m.Covers(e, s.Files)
	})
}

// A fileRecord is a rule or a matter definition in a tree.
type fileRecord struct {
	_    struct{} `cbor:",toarray"`
	Name string
	Text []byte
}

// tree returns the tree of a bundle's files. Its keys are what a decision looks up: a roster's digests and the items of
// rules. Matter definitions go by their file names.
func (k Kind) tree(e gm.Engine, files map[string][]byte) (parts.Tree, error) {
	if !k.Divisible() {
		return parts.Tree{}, fmt.Errorf("%w: %w: a bundle of kind %q cannot stand in parts", ErrBundle, ErrForeign, k)
	}
	if err := k.check(files); err != nil {
		return parts.Tree{}, err
	}
	var records []parts.Record
	if k == KindRoster {
		roster, err := authorities.DecodeRoster(files[RosterFile])
		for i, digest := range roster.Digests {
			records = append(records, parts.Record{Key: digest, Data: roster.Digests[i][:]})
		}
		return parts.OfRecords(e, records), err
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if len(files[name]) > MaxFile+MaxFile/4 { // the limit applies without a byte order mark; a part has this room
			return parts.Tree{}, fmt.Errorf("%w: %w", ErrBundle, tooLarge(name, len(files[name]), MaxFile))
		}
		key := e.Sum([]byte(name))
		if k == KindRules {
			key = ItemKey(e, itemOf(name, files[name]))
		}
		records = append(records, parts.Record{Key: key,
			Data: canon.MustMarshal(fileRecord{Name: name, Text: files[name]})})
	}
	return parts.OfRecords(e, records), nil
}

// ItemKey returns the key of an item's rules in their holder's tree.
func ItemKey(e gm.Engine, item exchange.Item) gm.Digest { return e.Sum([]byte(item)) }

var itemLine = regexp.MustCompile(`^item: +([a-z0-9_-]+/[a-z0-9_-]+) *\r?$`)

// itemOf returns the item of a rule file. Each check of a signature asks it of every file, so it avoids the YAML parser
// where a single plain line leaves no doubt.
func itemOf(name string, text []byte) exchange.Item {
	const start = "\nitem:"
	if bytes.Count(text, []byte(start)) == 1 && !bytes.HasPrefix(text, []byte(start[1:])) {
		line, _, _ := bytes.Cut(text[bytes.Index(text, []byte(start))+1:], []byte("\n"))
		if match := itemLine.FindSubmatch(line); match != nil {
			return exchange.Item(match[1])
		}
	}
	r, _ := ReadRule(name, text) // a file that does not parse permits nothing under any key
	return r.Item
}

// FilesIn returns the files in data from the tree of a bundle of the kind: all of it, or what was found for a key.
func (k Kind) FilesIn(data []byte) (map[string][]byte, error) {
	if k == KindRoster {
		if len(data)%gm.HashSize != 0 {
			return nil, fmt.Errorf("%w: %w", ErrBundle, parts.ErrMalformed)
		}
		roster := authorities.Roster{Suite: gm.Suite}
		for digest := range slices.Chunk(data, gm.HashSize) {
			roster.Digests = append(roster.Digests, gm.Digest(digest))
		}
		text, err := roster.Encode()
		return map[string][]byte{RosterFile: text}, err
	}
	files := map[string][]byte{}
	for len(data) > 0 {
		var f fileRecord
		rest, err := canon.UnmarshalFirst(data, &f)
		if _, twice := files[f.Name]; err != nil || twice || len(files) == MaxFiles {
			return nil, fmt.Errorf("%w: %w", ErrBundle, parts.ErrMalformed)
		}
		files[f.Name] = f.Text
		data = rest
	}
	return files, nil
}
