package source

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/sealed"
	"xinqiao/exchange/internal/supply/source/internal/roworder"
	"xinqiao/exchange/internal/supply/vaultdir"
)

const (
	orderPurpose = "xinqiao/source-order/v1"
	orderPrefix  = "order-"
)

// An orderStore keeps the records of exports' rows in the vault's directory, which the standby and the backup have.
type orderStore struct {
	root     string
	dir      *vaultdir.Dir
	keys     LocalKeys
	readOnly bool
}

func (s *orderStore) tag(parts ...any) (string, error) {
	tag, err := s.keys.LocalTag(orderPurpose, fmt.Appendln(nil, parts...))
	return hex.EncodeToString(tag[:12]), err
}

// name returns that of an export's record. It begins with a tag of the item.
func (s *orderStore) name(m *Mapping, subject string, hash gm.Digest) (string, error) {
	item, itemErr := s.tag(m.Item)
	content, err := s.tag(m.Item, hash[:], subject, m.OtherSubjects)
	return orderPrefix + item + "-" + content, errors.Join(itemErr, err)
}

func (s *orderStore) has(name string) bool {
	_, err := os.Stat(filepath.Join(s.root, name))
	return err == nil
}

func (s *orderStore) stream(name string) sealed.Stream {
	return sealed.Stream{Keys: s.keys, Purpose: orderPurpose, Name: []byte(name)}
}

func (s *orderStore) put(name string, record roworder.Record) error {
	if s.readOnly || s.has(name) {
		return nil
	}
	return s.dir.Store(filepath.Join(s.root, name), func(out io.Writer) error {
		return s.stream(name).Seal(out, record())
	})
}

// open returns a record and its file, which the caller closes. If there is none, reading the record fails.
func (s *orderStore) open(name string) (roworder.Record, *os.File) {
	f, _ := os.Open(filepath.Join(s.root, name))
	return func() io.Reader { return s.stream(name).Open(io.NewSectionReader(f, 0, 1<<62)) }, f
}

// keepOnly deletes an item's other records.
func (s *orderStore) keepOnly(item exchange.Item, names ...string) error {
	tag, err := s.tag(item)
	if err != nil {
		return err
	}
	return s.remove(func(itemTag, name string) bool { return itemTag == tag && !slices.Contains(names, name) })
}

// Prune deletes the records of all but these items. Call it after WithKeys.
func (c *RowCounts) Prune(exports []exchange.Item) error {
	wanted := map[string]bool{}
	for _, item := range exports {
		tag, err := c.orders.tag(item)
		if err != nil {
			return err
		}
		wanted[tag] = true
	}
	return c.orders.remove(func(itemTag, _ string) bool { return !wanted[itemTag] })
}

func (s *orderStore) remove(unwanted func(itemTag, name string) bool) error {
	if s.readOnly {
		return nil
	}
	entries, err := os.ReadDir(s.root)
	for _, e := range entries {
		tags, isRecord := strings.CutPrefix(e.Name(), orderPrefix)
		if itemTag, _, _ := strings.Cut(tags, "-"); isRecord && unwanted(itemTag, e.Name()) {
			err = errors.Join(err, s.dir.Remove(filepath.Join(s.root, e.Name())))
		}
	}
	return err
}
