package host

import (
	"net"
	"os"
	"path/filepath"

	"xinqiao/exchange/internal/admin"
	"xinqiao/ledger/durable"
)

// LedgerFile is where the ledger is kept.
func LedgerFile(c Config) string { return filepath.Join(c.Data, ledgerName) }

// forgottenFile marks a data directory of which there is proof that the node once
// knew more, until `xinqiao rejoin`. It is there before the proof is recorded, which
// would otherwise hide it from the next start.
const forgottenFile = "forgotten"

// RaftDir returns the directory of the Raft log.
func RaftDir(c Config) string { return filepath.Join(c.Data, "raft") }

// ForgottenMarker returns the path of the file that marks a data directory as rolled back.
func ForgottenMarker(c Config) string { return filepath.Join(c.Data, forgottenFile) }

// IndexDir returns the directory of the search index.
func IndexDir(c Config) string { return filepath.Join(c.Data, "index") }

// ForksDir returns the directory of fork evidence.
func ForksDir(c Config) string { return filepath.Join(c.Data, "forks") }

// RestoringFile marks a data directory while a backup is being restored into it.
const RestoringFile = "restoring"

// RestoringMarker returns the path of RestoringFile.
func RestoringMarker(c Config) string { return filepath.Join(c.Data, RestoringFile) }

// RestoredCatalogueMarker marks a restored node, until its catalogue's file is known to be the one that is meant.
func RestoredCatalogueMarker(c Config) string { return filepath.Join(c.Data, "catalogue-restored") }

// Runs reports whether a node answers its administrator in the data directory.
func (c Config) Runs() bool {
	conn, err := net.Dial("unix", filepath.Join(c.Data, admin.SocketName))
	if err == nil {
		_ = conn.Close() // nothing was sent
	}
	return err == nil
}

// FreeSpace returns the bytes left where the node writes: on the fuller disk, if data and vault lie on two.
func FreeSpace(c Config) (least uint64, err error) {
	for i, dir := range []string{c.Data, c.Vault} {
		disk, err := durable.StatDisk(dir)
		if err != nil {
			return 0, err
		}
		if i == 0 || disk.Free < least {
			least = disk.Free
		}
	}
	return least, nil
}

// PlaceFile writes a file that is missing, whole or not at all.
func PlaceFile(path string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	if err := durable.WriteFile(path+".restoring", content); err != nil {
		return err
	}
	return durable.Rename(path+".restoring", path)
}

// MinFreeSpace is the free disk space that a node needs, in bytes. The Raft log alone reserves 200 MiB.
const MinFreeSpace = 1 << 30
