package host

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"xinqiao/crypto/cert"
	"xinqiao/ledger/durable"
)

const listNumbersFile = "crl-numbers.json"

// listNumber is that of the newest revocation list of one CA that the node has used.
type listNumber struct {
	Issuer string `json:"issuer"`
	Number uint64 `json:"number"`
}

// listNumberFiles returns two places for the numbers. The first outlives the data directory and is in backups, so a
// restore brings no older list back. The second is writable even where the configuration is not.
func listNumberFiles(c Config) [2]string {
	return [2]string{filepath.Join(filepath.Dir(c.Catalogue), listNumbersFile), filepath.Join(c.Data, listNumbersFile)}
}

// CheckNumbers returns cert.ErrListOlder if a list is older than one that the node has used before, or is missing.
func (r *Revocations) CheckNumbers(c Config) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	files := listNumberFiles(c)
	for _, path := range files {
		raw, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		var used map[string]listNumber // by the issuer's key
		if err == nil {
			err = json.Unmarshal(raw, &used)
		}
		if err != nil {
			return fmt.Errorf("read %s: %w", path, err)
		}
		for key, before := range used {
			if r.lists[key] == nil {
				return fmt.Errorf("%w: the CRL from %q is missing; install it or, if that CA is retired, "+
					"delete %s and %s", cert.ErrListOlder, before.Issuer, files[0], files[1])
			}
			if err := r.lists[key].Follows(before.Number); err != nil {
				return fmt.Errorf("%w; install the CA's latest CRL", err)
			}
		}
	}
	return nil
}

// KeepNumbers is CheckNumbers for a node that starts. From then on, it stores the numbers of the lists in use.
func (r *Revocations) KeepNumbers(c Config) error {
	if err := r.CheckNumbers(c); err != nil || r.path == "" {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.numberFiles = listNumberFiles(c)
	return r.storeNumbers()
}

// storeNumbers fails only if neither file can be written. The caller holds mu.
func (r *Revocations) storeNumbers() error {
	if r.numberFiles[0] == "" {
		return nil
	}
	used := map[string]listNumber{}
	for key, list := range r.lists {
		used[key] = listNumber{list.Issuer, list.Number}
	}
	raw, _ := json.Marshal(used) // it has only texts and numbers
	outside := durable.Replace(r.numberFiles[0], 0o644, durable.Bytes(raw), nil)
	inside := durable.Replace(r.numberFiles[1], 0o644, durable.Bytes(raw), nil)
	if outside == nil {
		return nil
	}
	return inside
}
