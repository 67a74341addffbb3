package diskmap

import "os"

func systemDir() string { return os.TempDir() }

// createTransient creates a file that lasts only while it is open.
func createTransient(path string) (*os.File, error) {
	const deleteOnClose = 0x04000000 // FILE_FLAG_DELETE_ON_CLOSE
	return os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL|deleteOnClose, 0o600)
}
