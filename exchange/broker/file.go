package broker

import (
	"context"
	"io"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/party"
	"xinqiao/exchange/material"
)

// placed is what the node keeps of a file in its vault that is to go: in the clear when, so that
// to find what is due costs no key, and sealed which one.
type placed struct {
	Subject exchange.Subject `cbor:"1,keyasint"`
	Item    exchange.Item    `cbor:"2,keyasint"`
	File    string           `cbor:"3,keyasint"` // exchange.Part
}

// unusedFor is how long a file waits for the licence that it belongs to.
const unusedFor = 24 * time.Hour

// goes notes when a file of a subject's licence goes; the zero time: it stays.
func (b *Broker) goes(s exchange.Subject, item exchange.Item, file string, at time.Time) (Change, error) {
	key, err := b.cfg.Keys.LocalTag("file", []byte(string(item)+"\x00"+party.SubjectKey(s)+"\x00"+file))
	if err != nil || at.IsZero() {
		return b.tables.files.Unset(key[:]), err
	}
	return b.tables.files.Set(key[:], at, placed{s, item, file})
}

// filesGo notes when the files of a licence go, and now those that the version before had and it
// has not: some time after nobody can be given them any more.
func (b *Broker) filesGo(l licence, before []string) (changes []Change, err error) {
	var end time.Time
	if l.ValidTo != 0 {
		end = time.Unix(l.ValidTo, 0)
	}
	now := b.cfg.Clock()
	if l.State == exchange.LicenceRevoked {
		end = now
	}
	add := func(file string, end time.Time) {
		if !end.IsZero() {
			end = end.Add(b.cfg.KeepFiles)
		}
		c, failed := b.goes(l.Subject, l.Item, file, end)
		if failed != nil {
			err = failed
		}
		changes = append(changes, c)
	}
	for _, file := range l.Files {
		add(file, end)
	}
	for _, file := range before {
		if !slices.Contains(l.Files, file) {
			add(file, now)
		}
	}
	return changes, err
}

// filesOf returns the files that a licence names in fields that have some.
func filesOf(item exchange.CatalogueItem, fields []material.FieldValue) (files []string) {
	for _, v := range fields {
		if v.Value != "" && slices.ContainsFunc(item.Fields, func(c exchange.CatalogueField) bool { return c.Name == v.Field && c.Type == exchange.PartType }) {
			files = append(files, v.Value)
		}
	}
	return files
}

// PlacePart takes a file that belongs to a licence which this department is about to issue.
func (b *Broker) PlacePart(f exchange.PartForm, content io.Reader) error {
	if err := f.Subject.Check(b.cfg.Population); err != nil {
		return err
	}
	if err := b.awaitLicence(f); err != nil {
		return err
	}
	return b.cfg.Vault.PlacePart(f.Subject, f.Item, f.Part, content)
}

// awaitLicence has the file go again if no licence names it. It comes first, so that a stop leaves
// no file of which nobody knows.
func (b *Broker) awaitLicence(f exchange.PartForm) error {
	key, err := b.licenceKey(f.Item, f.Subject)
	if err != nil {
		return err
	}
	defer b.db.Lock(string(key))()
	l, _, err := b.tables.licences.Get(key)
	if err != nil || slices.Contains(l.Files, f.Part.String()) {
		return err
	}
	c, err := b.goes(f.Subject, f.Item, f.Part.String(), b.cfg.Clock().Add(unusedFor))
	if err != nil {
		return err
	}
	return b.db.Commit(c)
}

// dropFiles deletes the files whose time has come.
func (b *Broker) dropFiles(ctx context.Context) error {
	var f placed
	licenceLock := func(key []byte) (name string, err error) { // nobody issues a licence with the file meanwhile
		if f, _, err = b.tables.files.Get(key); err != nil {
			return "", err
		}
		of, err := b.licenceKey(f.Item, f.Subject)
		return string(of), err
	}
	return b.tables.files.Sweep(ctx, b.cfg.Clock(), licenceLock, func(key []byte) error {
		if p, ok := exchange.ParsePart(f.File); ok {
			if err := b.cfg.Vault.DropPart(f.Subject, f.Item, p); err != nil {
				return err
			}
		}
		return b.tables.files.Delete(key)
	})
}
