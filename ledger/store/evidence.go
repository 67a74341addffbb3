package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"xinqiao/ledger/durable"
)

// Evidence keeps fork files as files in a directory, where an operator finds them
// also when no node runs. It is a ledger.Evidence.
type Evidence struct{ dir string }

// OpenEvidence makes the directory when it is not there.
func OpenEvidence(dir string) (Evidence, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return Evidence{}, fmt.Errorf("evidence: %w", err)
	}
	return Evidence{dir}, nil
}

// evidenceFile is how the names end; what a crash leaves behind ends otherwise.
const evidenceFile = ".json"

// Keep writes a file in place of the one of that name; all of it is on disk when
// Keep returns nil, and the old one is as it was otherwise.
func (e Evidence) Keep(name string, file []byte) error {
	if name != filepath.Base(name) || !strings.HasSuffix(name, evidenceFile) {
		return fmt.Errorf("%w: evidence named %q", ErrRecord, name)
	}
	if err := durable.Replace(filepath.Join(e.dir, name), 0o600, durable.Bytes(file), nil); err != nil {
		return fmt.Errorf("keep evidence: %w", err)
	}
	return nil
}

// Kept returns all files, by name.
func (e Evidence) Kept() (map[string][]byte, error) {
	list, err := os.ReadDir(e.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	files := map[string][]byte{}
	for _, entry := range list {
		if entry.IsDir() || !strings.HasSuffix(entry.Name(), evidenceFile) {
			continue
		}
		if files[entry.Name()], err = os.ReadFile(filepath.Join(e.dir, entry.Name())); err != nil {
			return nil, err
		}
	}
	return files, nil
}
