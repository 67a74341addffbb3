package maintain

import (
	"fmt"
	"io"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/node/host"
)

// VerifyBackup makes the checks that Restore makes before it writes anything: the configured keyring decrypts the
// backup, which is complete, belongs to this node and has the department's signature.
func VerifyBackup(c host.Config, backup io.Reader, now time.Time) error {
	ring, err := host.OpenKeyring(c, gm.Emmansun())
	if err != nil {
		return fmt.Errorf("open the keyring: %w", err)
	}
	defer ring.Close()
	in, head, seal, err := beginBackup(backup, BackupKeys(ring))
	if err != nil {
		return err
	}
	var s restoring
	if err := s.whose(c, "", head, seal, now); err != nil {
		return err
	}
	return in.whole(s.by)
}
