package ca

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/ledger/durable"
)

// ErrLocked reports a register that another process is writing to.
var ErrLocked = errors.New("the CA registry is locked by another command; retry when it finishes")

// Registry is a CA's register, held by this process alone. A certificate
// leaves the CA only after its line is on disk; so whatever is out is in the
// register, and a line that a crash cut short names nothing that is out.
type Registry struct {
	file *os.File
	*cert.Register
}

// OpenRegistry opens the register of a CA's directory for writing, made if it is
// missing. What a crash has cut short is moved into a file beside it, and told.
func OpenRegistry(dir string, tell io.Writer, now time.Time) (_ *Registry, err error) {
	path := filepath.Join(dir, registryFile)
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			f.Close()
		}
	}()
	if err := durable.TryLock(f); err != nil {
		if errors.Is(err, durable.ErrLocked) {
			err = ErrLocked
		}
		return nil, err
	}
	content, err := io.ReadAll(f)
	if err != nil {
		return nil, err
	}
	reg, torn, err := cert.ReadRegister(content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w\nrestore it from a backup before issuing certificates; do not edit it", path,
			err)
	}
	r := &Registry{f, reg}
	switch {
	case len(torn) > 0:
		err = r.mend(dir, torn, int64(len(content)-len(torn)), tell, now)
	case len(content) == 0:
		err = durable.SyncDir(dir)
	case !bytes.HasSuffix(content, []byte("\n")): // only the line's end is missing
		err = r.write([]byte("\n"))
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return r, nil
}

// mend puts a torn line aside before it cuts the register at its last whole line.
func (r *Registry) mend(dir string, torn []byte, whole int64, tell io.Writer, now time.Time) error {
	aside := filepath.Join(dir, fmt.Sprintf("%s.torn-%d", registryFile, now.UnixNano()))
	f, err := os.OpenFile(aside, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(torn)
	if err := errors.Join(err, f.Sync(), f.Close(), durable.SyncDir(dir)); err != nil {
		return err
	}
	if err := errors.Join(os.Truncate(r.file.Name(), whole), r.file.Sync()); err != nil {
		return err
	}
	fmt.Fprintf(tell, "the registry's last line was cut short, probably by a crash; its certificate was never released.\n"+
		"The line was moved to %s; all complete lines are intact.\n", aside)
	return nil
}

// Append records what the CA is about to give out.
func (r *Registry) Append(records ...cert.Record) error {
	var lines []byte
	for _, record := range records {
		line, err := record.Encode()
		if err != nil {
			return err
		}
		if err := r.Add(record); err != nil {
			return err
		}
		lines = append(lines, line...)
	}
	return r.write(lines)
}

func (r *Registry) write(b []byte) error {
	if _, err := r.file.Write(b); err != nil {
		return fmt.Errorf("write the CA registry: %w", err)
	}
	return r.file.Sync()
}

// Close releases the lock.
func (r *Registry) Close() error { return r.file.Close() }

// ReadRegistry reads a register for display. A CA that has issued nothing has none.
func ReadRegistry(dir string, tell io.Writer) (*cert.Register, error) {
	path := filepath.Join(dir, registryFile)
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		if _, err := os.Stat(filepath.Join(dir, RootFile)); err != nil {
			return nil, fmt.Errorf("%s is not a CA directory: %w", dir, err)
		}
	} else if err != nil {
		return nil, err
	}
	reg, torn, err := cert.ReadRegister(content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if len(torn) > 0 {
		fmt.Fprintln(tell,
			"the registry's last line is cut short or still being written; the next pki issue or revoke repairs it")
	}
	return reg, nil
}
