package vault

import (
	"errors"
	"fmt"
	"sync"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/supply/vaultdir"
)

// Record is a material with the subject it is put under.
type Record struct {
	Subject  exchange.Subject
	Material material.Material
}

// PutAll stores many records as Put stores one, with workers at a time and one
// sync of each directory. When it fails, some of the records may be stored.
func (v *Vault) PutAll(records []Record, workers int) error {
	if workers < 1 {
		return errors.New("put records: no workers")
	}
	var (
		wg   sync.WaitGroup
		mu   sync.Mutex
		errs error // protected by mu
	)
	next := make(chan Record)
	for range workers {
		wg.Go(func() {
			for r := range next {
				if err := v.write(r.Subject, r.Material); err != nil {
					mu.Lock()
					errs = errors.Join(errs, err)
					mu.Unlock()
				}
			}
		})
	}
	for _, r := range records {
		next <- r
	}
	close(next)
	wg.Wait()
	if errs != nil {
		return errs
	}
	return v.dir.Sync()
}

// write puts a record's file in place. The content is on disk before the name
// is; the name is there for good after a sync of its directory.
func (v *Vault) write(subject exchange.Subject, m material.Material) (err error) {
	head, err := m.Head()
	if err != nil {
		return fmt.Errorf("put record: %w", err)
	}
	if _, err := v.check(subject, head.Item, m); err != nil {
		return fmt.Errorf("put record of %s: %w", head.Item, err)
	}
	plain, err := m.Encode()
	if err != nil {
		return fmt.Errorf("put record of %s: %w", head.Item, err)
	}
	name, aad, err := v.place(subject, head.Item)
	if err != nil {
		return fmt.Errorf("put record of %s: %w", head.Item, err)
	}
	sealed, err := v.keys.SealLocal(purpose, aad, plain)
	if err != nil {
		return fmt.Errorf("put record of %s: %w", head.Item, err)
	}
	if len(sealed) > vaultdir.MaxBody {
		return fmt.Errorf("put record of %s: it is too long", head.Item)
	}
	if err := errors.Join(v.records.Write(name, sealed), v.note(head.Item)); err != nil {
		return fmt.Errorf("put record of %s: %w", head.Item, err)
	}
	return nil
}
