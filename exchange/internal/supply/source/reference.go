package source

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"sync"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/internal/profile"
	"xinqiao/exchange/internal/supply/vaultdir"
	"xinqiao/ledger/durable"
)

const (
	referencePurpose = "xinqiao/source-profile/v1"
)

// RowCounts holds each item's reference, with which its loads are compared. It is safe for concurrent use. The zero
// value keeps the references in memory.
type RowCounts struct {
	path string // empty if changes are not stored
	log  *slog.Logger
	err  error     // why the stored references are unknown
	keys LocalKeys // nil if the profiles are only kept in memory

	dir    string      // empty for the zero value
	orders *orderStore // nil without a directory or keys

	mu       sync.Mutex
	accepted map[exchange.Item]acceptedRows
}

// acceptedRows is a reference: the load that the owner last accepted, or the first, raised by those that have passed.
type acceptedRows struct {
	Rows    int  `json:"rows"`           // of the last load that has passed
	Peak    int  `json:"peak,omitempty"` // of the largest
	ByOwner bool `json:"byOwner,omitempty"`
	// SerialGaps is set once the owner has accepted a load whose serial numbers have gaps, or start above 1.
	SerialGaps bool `json:"serialGaps,omitempty"`

	Sealed  []byte           `json:"profile,omitempty"`
	profile *profile.Profile // nil if there is none yet, or without keys
	values  map[exchange.Field]ValueCounts
	files   exportHistory
	err     error // why Sealed cannot be opened
}

// sealedReference is the part of a reference that says something about the values.
type sealedReference struct {
	Profile *profile.Profile
	Values  map[exchange.Field]ValueCounts `json:",omitempty"`
	Files   exportHistory                  `json:",omitzero"`
}

// OpenRowCounts reads the counts that are stored in dir, and stores their changes. If they are damaged, every item is
// held until its owner accepts it.
func OpenRowCounts(dir string, log *slog.Logger) *RowCounts {
	c := &RowCounts{path: filepath.Join(dir, vaultdir.RowCountsFile), log: log, dir: dir}
	raw, err := os.ReadFile(c.path)
	if err == nil {
		err = json.Unmarshal(raw, &c.accepted)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		c.accepted = nil
		c.err = err
	}
	return c
}

// ReadRowCounts is OpenRowCounts for a check, which stores nothing.
func ReadRowCounts(dir string) *RowCounts {
	c := OpenRowCounts(dir, nil)
	c.path = ""
	if errors.Is(c.err, fs.ErrPermission) { // the data's owner need not have the node's account
		c.err = nil
	}
	return c
}

func (c *RowCounts) get(item exchange.Item) (last acceptedRows, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	last, known = c.accepted[item]
	return last, known
}

func (c *RowCounts) set(item exchange.Item, next acceptedRows) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.accepted == nil {
		c.accepted = map[exchange.Item]acceptedRows{}
	}
	c.accepted[item] = next
	if c.path == "" {
		return nil
	}
	raw, _ := json.Marshal(c.accepted) // it has only numbers, booleans and bytes
	return durable.Replace(c.path, 0o600, durable.Bytes(raw), nil)
}

// WithKeys opens the stored profiles, and has later ones stored. Call it before any other use of c.
func (c *RowCounts) WithKeys(keys LocalKeys) *RowCounts {
	c.keys = keys
	if c.dir != "" {
		c.orders = &orderStore{root: c.dir, dir: vaultdir.New(c.dir), keys: keys, readOnly: c.path == ""}
	}
	for item, reference := range c.accepted {
		if reference.Sealed == nil {
			continue
		}
		var opened sealedReference
		raw, err := keys.OpenLocal(referencePurpose, []byte(item), reference.Sealed)
		if err == nil {
			err = json.Unmarshal(raw, &opened)
		}
		reference.profile = opened.Profile
		reference.values = opened.Values
		reference.files = opened.Files
		reference.err = err
		c.accepted[item] = reference
	}
	return c
}

// Intercept is Vault.Intercept for the records of exports' rows. Call it after WithKeys.
func (c *RowCounts) Intercept(fn vaultdir.Interceptor) { c.orders.dir.Intercept = fn }

// raise makes a load part of a reference, and stores the result if it differs from the item's.
func (c *RowCounts) raise(item exchange.Item, reference acceptedRows, size LoadSize) (err error) {
	next := acceptedRows{Rows: size.Rows, Peak: max(reference.Peak, reference.Rows, size.Rows), values: size.Values,
		ByOwner: reference.ByOwner && reference.Rows == size.Rows, Sealed: reference.Sealed, profile: reference.profile}
	next.SerialGaps = reference.SerialGaps
	next.files = reference.files.with(size.File())
	if size.load != nil && (reference.profile != nil || reference.Sealed == nil) {
		next.profile = cmp.Or(reference.profile, &profile.Profile{}).Raise(size.load.Profile)
	}
	if last, _ := c.get(item); reflect.DeepEqual(last, next) {
		return nil
	}
	if c.keys != nil && next.profile != nil {
		raw, _ := json.Marshal(sealedReference{next.profile, next.values, next.files}) // its numbers are finite
		if next.Sealed, err = c.keys.SealLocal(referencePurpose, []byte(item), raw); err != nil {
			return err
		}
	}
	return c.set(item, next)
}
