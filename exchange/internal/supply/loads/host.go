package loads

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger/durable"
)

// clockTick is how far a file's time stamp may lag behind the system's clock.
const clockTick = 20 * time.Millisecond

// An Export is one delivery of a file.
type Export struct {
	Hash     gm.Digest
	Hashed   time.Time // when its hash file was written
	Modified time.Time // the time of its data
}

func (x Export) dataTime() int64 { return max(x.Modified.UnixMilli(), 1) }

// ReadExport describes the file at a path by its hash file. It returns false if either is missing.
func ReadExport(path string) (x Export, found bool) {
	hashFile, err := os.Stat(path + ".sm3")
	if err != nil {
		return x, false
	}
	x.Hashed = hashFile.ModTime()
	raw, _ := os.ReadFile(path + ".sm3") // the source reports a bad one; here it matches no load
	text := exchange.Typed(raw)
	_, _ = hex.Decode(x.Hash[:], text[:min(len(text), 2*gm.HashSize)])
	data, err := os.Stat(path)
	if err != nil {
		return x, false
	}
	x.Modified = data.ModTime()
	return x, true
}

// A moment is a time, with the time stamp that an item's hash file had then. That stamp may be in the future.
type moment struct {
	At     time.Time `json:"at"`
	Hashed time.Time `json:"hashed"`
}

func (m moment) precedes(x Export) bool {
	return !m.At.IsZero() && !x.Hashed.Equal(m.Hashed) && x.Hashed.After(m.At.Add(-clockTick))
}

// A sighting says when this host saw a version of an item's fact.
type sighting struct {
	moment
	Version uint64 `json:"version"`
	Served  bool   `json:"served"` // this host had that export, and was active
}

// A Host tells a new delivery from a replaced export on one host's disk.
type Host struct {
	*History
	Uploads   *Uploads
	Dir       string           // for the sightings, which are in no backup and on no other host
	FileClock func() time.Time // that stamps files

	activated time.Time                   // zero on a standby
	found     map[exchange.Item]time.Time // the stamps of the hash files then
}

// Activate notes that the host becomes active with the exports at these paths. Call it before any other method.
func (h *Host) Activate(paths map[exchange.Item]string) {
	h.activated = h.FileClock()
	h.found = map[exchange.Item]time.Time{}
	for item, path := range paths {
		x, _ := ReadExport(path)
		h.found[item] = x.Hashed
	}
}

// DeliveredWhileActive reports whether an export's hash file was written after Activate.
func (h *Host) DeliveredWhileActive(item exchange.Item, x Export) bool {
	return moment{h.activated, h.found[item]}.precedes(x)
}

// sighting returns the zero sighting if this host has not seen e.
func (h *Host) sighting(e entry) (s sighting) {
	raw, err := os.ReadFile(filepath.Join(h.Dir, e.key))
	if err != nil || json.Unmarshal(raw, &s) != nil || s.Version != e.version {
		return sighting{}
	}
	return s
}

func (h *Host) noteSighting(e entry, x Export, served bool) error {
	raw, err := json.Marshal(sighting{moment{h.FileClock(), x.Hashed}, e.version, served})
	if err := cmp.Or(err, os.MkdirAll(h.Dir, 0o700)); err != nil {
		return err
	}
	return durable.Replace(filepath.Join(h.Dir, e.key), 0o600, durable.Bytes(raw), nil)
}

// isDelivery reports whether x is known to have arrived after the entry in force.
func (h *Host) isDelivery(inForce entry, x Export) (bool, error) {
	seen := h.sighting(inForce)
	switch {
	case h.DeliveredWhileActive(inForce.Item, x), seen.Served && seen.precedes(x):
		return true, nil // whatever its bytes: the department may take a held export back
	case !seen.Served && (!seen.precedes(x) || x.dataTime() <= inForce.DataTime):
		return false, nil // it may have been here before the entry, or be a late copy of older data
	}
	// It arrived on a standby, or with an old stamp on a stopped host. A copy of an earlier load does so too.
	loaded, err := h.hasLoaded(inForce, x.Hash)
	return !loaded, err
}

// mayOverwrite reports whether an upload may take the place of the file at a path. A file that could be a later
// delivery stays, for the owner to decide.
func (h *Host) mayOverwrite(inForce entry, path string) (bool, error) {
	x, found := ReadExport(path)
	if !found || x.Hash == inForce.Hash {
		return true, nil
	}
	if delivered, err := h.isDelivery(inForce, x); delivered || err != nil {
		return false, err
	}
	loaded, err := h.hasLoaded(inForce, x.Hash)
	return loaded || x.Hashed.Before(inForce.time), err
}

// Observe notes on a standby which hash file an item has when its fact changes.
func (h *Host) Observe(ctx context.Context, item exchange.Item, path string) error {
	e, err := h.inForce(ctx, item)
	if err != nil || !e.isExport() {
		return err
	}
	if seen := h.sighting(e); seen.Version != 0 && !seen.Served {
		return nil
	}
	x, _ := ReadExport(path)
	return h.noteSighting(e, x, false)
}

// MissingUpload returns the upload in force if a standby has no file at the path. It overwrites none before it is
// active, because the two hosts may share the directory.
func (h *Host) MissingUpload(ctx context.Context, item exchange.Item, path string) (x Export, missing bool) {
	e, _ := h.inForce(ctx, item) // WouldServe reports the error
	_, err := os.Stat(path)
	missing = errors.Is(err, os.ErrNotExist) && e.Uploaded && h.Uploads.Has(e.Hash)
	return Export{Hash: e.Hash, Modified: e.dataTime()}, missing
}

// WouldServe reports whether a standby could serve an item after a takeover. intact says that the file at the path
// matches its hash file.
func (h *Host) WouldServe(ctx context.Context, item exchange.Item, path string, intact bool) (bool, error) {
	e, err := h.inForce(ctx, item)
	if err != nil {
		return false, err
	}
	x, found := ReadExport(path)
	if !e.isExport() || found && x.Hash == e.Hash {
		return intact, nil
	}
	if e.Uploaded && h.Uploads.Has(e.Hash) {
		if may, err := h.mayOverwrite(e, path); may || err != nil {
			return may, err
		}
	}
	delivered, err := h.isDelivery(e, x)
	return intact && delivered, err
}

// Revision changes with the facts and the stored uploads, on which WouldServe depends.
func (h *Host) Revision(ctx context.Context) string {
	all, unread := h.facts(ctx)
	var newest uint64
	for _, f := range all {
		newest = max(newest, f.Version)
	}
	uploads, unlisted := h.Uploads.paths()
	return fmt.Sprint(newest, uploads, unread, unlisted)
}
