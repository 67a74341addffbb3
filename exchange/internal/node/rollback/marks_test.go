package rollback

import (
	"encoding/hex"
	"testing"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/ledger"
)

// TestMarkFormat pins the layout in ledger/FORMAT.md, because later versions read these marks.
func TestMarkFormat(t *testing.T) {
	t.Parallel()
	m := lifecycle.Mark{Topic: "cancel", ID: ledger.ID{0: 1, 15: 2}, Value: 258}
	raw := encodeMark(m)
	const want = "01000000000000000000000000000002" + "0000000000000102" + "63616e63656c0000"
	if got := hex.EncodeToString(raw[:]); got != want || decodeMark(raw) != m {
		t.Errorf("got %s, which reads as %+v", got, decodeMark(raw))
	}
}
