package fileio

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/ledger/durable"
)

// File is a file to be written into a directory.
type File struct {
	Name    string
	mode    fs.FileMode
	Content []byte
}

// WriteFiles writes each file whole or not at all, replacing older ones.
func WriteFiles(dir string, files ...File) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	for _, f := range files {
		if err := durable.ReplaceShared(filepath.Join(dir, f.Name), f.mode, durable.Bytes(f.Content), nil); err != nil {
			return exchange.Errorf("write %s: %w", f.Name, err)
		}
	}
	return nil
}

// WriteFile is WriteFiles for one file.
func WriteFile(path string, mode fs.FileMode, content []byte) error {
	return WriteFiles(filepath.Dir(path), File{Name: filepath.Base(path), mode: mode, Content: content})
}

// PublicFile returns a file that every user may read.
func PublicFile(name string, content []byte) File {
	return File{Name: name, mode: 0o644, Content: content}
}

// PrivateFile returns a file that only its owner may read.
func PrivateFile(name string, content []byte) File {
	return File{Name: name, mode: 0o600, Content: content}
}

// WriteOutput has a file written, or standard output for "-". The file appears whole or
// not at all, in the place of an older one, whose mode it takes over.
func WriteOutput(cmd *cobra.Command, path string, mode os.FileMode, write func(io.Writer) error) error {
	if path == "-" {
		return write(cmd.OutOrStdout())
	}
	if info, err := os.Stat(path); err == nil {
		if !info.Mode().IsRegular() { // a pipe or a device: there is nothing to replace
			f, err := os.OpenFile(path, os.O_WRONLY, 0)
			if err != nil {
				return err
			}
			return errors.Join(write(f), f.Close())
		}
		mode = info.Mode().Perm()
	}
	return durable.ReplaceShared(path, mode, write, nil)
}

// CreateFile writes a file that must not exist yet.
func CreateFile(path string, content []byte, mode os.FileMode) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	if _, err := f.Write(content); err != nil {
		return errors.Join(err, f.Close())
	}
	return f.Close()
}
