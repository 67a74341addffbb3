package budget

import (
	"crypto/sha256"
	"testing"
)

// TestCostly reports two cluster starts and uses CPU.
func TestCostly(t *testing.T) {
	t.Attr("cluster", "start")
	t.Attr("cluster", "start")
	var sum [sha256.Size]byte
	for range 1_000_000 {
		sum = sha256.Sum256(sum[:])
	}
}
