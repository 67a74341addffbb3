package sourcetest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/export"
)

// Synthetic subjects, and results other than a value.
const (
	IDA     = "990102198808080037"
	IDX     = "99010219900101001X"
	IDOther = "990205197101010011"
	IDNone  = "990305197202020022"

	NoRecord    = string(exchange.CodeNotFound)
	Quarantined = string(exchange.DenyQuarantined)
	Incomplete  = string(exchange.DenyIncomplete)
	Held        = string(exchange.CodeSource)
	BadValue    = string(exchange.DenyBadValue)
	Ambiguous   = string(exchange.DenyIdentity)
)

// Holder is a department with one item, configured in YAML as users do.
type Holder struct {
	*department.Sources
	T     testing.TB
	Keys  *keyring.Keyring
	Clock *Clock
	Dir   string
	About exchange.SubjectKind

	twin *department.Sources // reads the same export as an item about rolls

	IndexDir string
	Cache    *export.IndexCache
	Yields   atomic.Int64
	Progress func(exchange.Item, int)
}

// NewHolder returns a holder without a source.
func NewHolder(t testing.TB) *Holder {
	return &Holder{T: t, Keys: NewKeys(t), Clock: &Clock{Now: Now()}, Dir: t.TempDir(), About: exchange.Person}
}

// Must fails the test if err is not nil.
func (h *Holder) Must(err error) {
	h.T.Helper()
	if err != nil {
		h.T.Fatal(err)
	}
}

// AttachYAML replaces the sources by one whose item Marriage has these fields.
func (h *Holder) AttachYAML(config string, p exchange.Population, fields ...exchange.CatalogueField) error {
	var c department.Config
	if err := yaml.UnmarshalWithOptions([]byte(config), &c, yaml.Strict()); err != nil {
		return err
	}
	h.attachTwin(c, p)
	d := &department.Sources{IndexCache: h.Cache}
	h.Sources = d
	h.T.Cleanup(func() { _ = d.Close() })
	item := exchange.CatalogueItem{Item: Marriage, Holder: "minzheng", Version: 1, Fields: fields, NameField: "name"}
	return d.Attach("register", c, source.Office{Items: []exchange.CatalogueItem{item}, Engine: gm.Emmansun(),
		Clock: h.Clock.Read, Population: p, IndexDir: h.IndexDir, Progress: h.Progress,
		Yield:  func(context.Context) { h.Yields.Add(1) },
		Signer: func() (gm.Digest, material.Signer, error) { return gm.Digest{7}, h.Keys, nil }})
}

// AttachExport maps the columns 号码 and 值 to the subject and to the field v.
func (h *Holder) AttachExport(p exchange.Population, fieldType, options string) error {
	return h.AttachYAML(fmt.Sprintf(
		"tables: {dir: %q, items: {%s: {about: %s, file: r.csv, subject: 号码, fields: {v: 值}, %s}}}",
		h.Dir, Marriage, h.About, options), p, exchange.CatalogueField{Name: "v", Title: "名称", Type: fieldType})
}

// Export writes r.csv and its hash.
func (h *Holder) Export(content string) {
	h.Must(os.WriteFile(filepath.Join(h.Dir, "r.csv"), []byte(content), 0o600))
	hash := fmt.Appendf(nil, "%x\n", gm.Emmansun().Sum([]byte(content)))
	h.Must(os.WriteFile(filepath.Join(h.Dir, "r.csv.sm3"), hash, 0o600))
}

// Get returns the signed value of a field, or the error's code, or its text.
func (h *Holder) Get(id string, field exchange.Field) string {
	h.T.Helper()
	permit := PermitField(h.T, "zhujian", "minzheng", Marriage, field)
	m, err := h.Fetch(h.T.Context(), permit, exchange.Subject{Kind: h.About, ID: id})
	h.compareWithMatch(id, err)
	if err != nil && strings.Contains(err.Error(), id[8:14]) {
		h.T.Errorf("the error quotes the identifier: %v", err)
	}
	if e, ok := errors.AsType[*exchange.Error](err); ok {
		return string(e.Code)
	}
	for _, d := range m.Disclosures {
		if d.Field == field {
			return d.Value
		}
	}
	return fmt.Sprint(err)
}

// Want checks the result of Get.
func (h *Holder) Want(id string, field exchange.Field, want string) {
	h.T.Helper()
	if got := h.Get(id, field); got != want {
		h.T.Errorf("%s of %s: got %q, want %q", field, id, got, want)
	}
}

// Numbered returns the nth of about 25 million different citizen numbers. None ends in 000.
func Numbered(n int) string {
	born := time.Date(1930, 1, 1+n/900, 0, 0, 0, 0, time.UTC)
	digits := fmt.Sprintf("990601%s%03d", born.Format("20060102"), n%900/90*100+n%90+10)
	return digits + string(exchange.CitizenCheck(digits))
}

// ExportAt is Export with a modification time.
func (h *Holder) ExportAt(content string, at time.Time) {
	h.Export(content)
	h.Must(os.Chtimes(filepath.Join(h.Dir, "r.csv"), at, at))
}

// Accept ends a hold without recording that.
func (h *Holder) Accept(ctx context.Context, item exchange.Item, rows int) error {
	return h.AcceptAfter(ctx, item, rows, func() error { return nil })
}
