package licence

import (
	"context"
	"io"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/core/records"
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
func (r *Registry) goes(s exchange.Subject, item exchange.Item, file string, at time.Time) (records.Change, error) {
	key, err := r.member.Keys.LocalTag("file", []byte(string(item)+"\x00"+local.SubjectKey(s)+"\x00"+file))
	if err != nil || at.IsZero() {
		return r.files.Unset(key[:]), err
	}
	return r.files.Set(key[:], at, placed{s, item, file})
}

// filesGo notes when the files of the licence with a key go, and those that the version before had:
// some time after no licence of the subject can show them any more.
func (r *Registry) filesGo(key []byte, l licence, before []string) (changes []records.Change, err error) {
	others, err := r.lines(subjectKey(key), key)
	if err != nil {
		return nil, err
	}
	lines := append(others, l)
	for _, file := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(l.Files, before)))) {
		var ends []time.Time
		if !slices.Contains(l.Files, file) {
			ends = append(ends, r.member.Clock())
		}
		for _, line := range lines {
			if slices.Contains(line.Files, file) {
				ends = append(ends, line.end())
			}
		}
		var due time.Time
		if !slices.ContainsFunc(ends, time.Time.IsZero) {
			due = slices.MaxFunc(ends, time.Time.Compare).Add(r.keepFiles)
		}
		c, err := r.goes(l.Subject, l.Item, file, due)
		if err != nil {
			return nil, err
		}
		changes = append(changes, c)
	}
	return changes, nil
}

// end returns when the licence was revoked or expires, or the zero time.
func (l *licence) end() time.Time {
	if l.State == exchange.LicenceRevoked {
		return local.FromMillis(l.Since)
	}
	return local.FromSeconds(l.ValidTo)
}

// filesOf returns the files that a licence names in fields that have some.
func filesOf(item exchange.CatalogueItem, fields []material.FieldValue) (files []string) {
	for _, v := range fields {
		if v.Value != "" && isFileField(item, v.Field) {
			files = append(files, v.Value)
		}
	}
	return files
}

func isFileField(item exchange.CatalogueItem, name exchange.Field) bool {
	return slices.ContainsFunc(item.Fields, func(c exchange.CatalogueField) bool {
		return c.Name == name && c.Type == exchange.PartType
	})
}

// StoreFile takes a file that belongs to a licence which this department is about to issue.
func (r *Registry) StoreFile(f exchange.PartForm, content io.Reader) error {
	if err := f.Subject.Check(r.member.PopulationOf(f.Subject)); err != nil {
		return err
	}
	if err := r.awaitLicence(f); err != nil {
		return err
	}
	if err := r.vault.PlacePart(f.Subject, f.Item, f.Part, content); err != nil {
		return err
	}
	return r.admitFile(f)
}

// awaitLicence has the file go again if no licence names it. It comes first, so that a stop leaves
// no file of which nobody knows.
func (r *Registry) awaitLicence(f exchange.PartForm) error {
	return r.ifUnused(f, func() error {
		c, err := r.goes(f.Subject, f.Item, f.Part.String(), r.member.Clock().Add(unusedFor))
		if err != nil {
			return err
		}
		return r.member.DB.Commit(c)
	})
}

// ifUnused calls do, under the subject's lock, unless a licence names the file.
func (r *Registry) ifUnused(f exchange.PartForm, do func() error) error {
	key, err := r.licenceKey(f.Item, f.Subject)
	if err != nil {
		return err
	}
	defer r.lock(key)()
	lines, err := r.lines(key, nil)
	if err != nil || slices.ContainsFunc(lines,
		func(l licence) bool { return slices.Contains(l.Files, f.Part.String()) }) {
		return err
	}
	return do()
}

// dropFiles deletes the files whose time has come.
func (r *Registry) dropFiles(ctx context.Context) error {
	var f placed
	licenceLock := func(key []byte) (name string, err error) { // nobody issues a licence with the file meanwhile
		if f, _, err = r.files.Get(key); err != nil {
			return "", err
		}
		of, err := r.licenceKey(f.Item, f.Subject)
		return string(of), err
	}
	return r.files.Sweep(ctx, r.member.Clock(), licenceLock, func(key []byte) error {
		if p, ok := exchange.ParsePart(f.File); ok {
			if err := r.vault.DropPart(f.Subject, f.Item, p); err != nil {
				return err
			}
		}
		return r.files.Delete(key)
	})
}

// placed reports whether a value names a file that the subject's record has, or none.
func (r *Registry) placed(f exchange.LicenceForm, value string) bool {
	p, ok := exchange.ParsePart(value)
	if !ok {
		return value == ""
	}
	_, err := r.vault.Piece(f.Subject, f.Item, p, p.Count())
	return err == nil
}
