package fileedit

import "os"

// copyOwner does nothing: on Windows a new file inherits the access list of its directory.
func copyOwner(_, _ string) error { return nil }

// openLock opens a file, because Windows cannot lock a directory.
func openLock(dir string) (*os.File, error) {
	return os.OpenFile(dir+`\.edit.lock`, os.O_CREATE|os.O_RDWR, 0o600)
}

// Owner returns "": the account that owns a file is read only on Unix.
func Owner(string) string { return "" }
