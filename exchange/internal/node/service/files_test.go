package service

import (
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/host"
)

// TestFilesLeaveTheDisk: no system can send so much that the node has no room for its ledger.
func TestFilesLeaveTheDisk(t *testing.T) {
	t.Parallel()
	f := files{&Service{host: host.New(host.Config{Data: t.TempDir(), Vault: t.TempDir()}, host.Options{})}}
	if _, err := f.Upload(t.Context(), "register", exchange.FileForm{Size: 1 << 60}); !exchange.Is(err, exchange.Unavailable) {
		t.Errorf("more than there is room for: %v", err)
	}
}
