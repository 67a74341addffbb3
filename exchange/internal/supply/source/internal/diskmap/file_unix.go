//go:build !windows

package diskmap

import (
	"errors"
	"os"
)

// systemDir is not /tmp, which is often in memory.
func systemDir() string { return "/var/tmp" }

// createTransient creates a file that lasts only while it is open.
func createTransient(path string) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	if err := os.Remove(path); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}
