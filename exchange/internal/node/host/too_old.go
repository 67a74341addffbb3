package host

import (
	"errors"
	"os"
	"path/filepath"

	"xinqiao/ledger"
	"xinqiao/ledger/durable"
)

// tooOldMarker names the feature at which the node has stopped. The ledger does not store the entry that it halts at,
// so nothing else tells a stopped node's tools.
func tooOldMarker(c Config) string { return filepath.Join(c.Data, "needs-feature") }

// CheckProgram returns a ledger.TooOldError if the node has stopped at a feature that this program does not know.
func CheckProgram(c Config) error {
	name, err := os.ReadFile(tooOldMarker(c))
	if err != nil {
		return nil // opening the ledger decides
	}
	return ledger.Feature(name).Supported()
}

// markTooOld records the feature of a ledger.TooOldError for CheckProgram, and ignores other errors.
func (h *Host) markTooOld(cause error) error {
	tooOld, ok := errors.AsType[*ledger.TooOldError](cause)
	if !ok || h.ReadOnly {
		return nil
	}
	return durable.Replace(tooOldMarker(h.Config), 0o600, durable.Bytes([]byte(tooOld.Feature)), nil)
}
