package peer

import (
	"testing"

	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

// TestFormat pins what nodes send each other beside what others have signed.
func TestFormat(t *testing.T) {
	t.Parallel()
	golden.Whole(t, "failure", failure{Kind: exchange.Integrity, Code: exchange.CodeLedgerBroken, Msg: "a message", Hint: "a hint", Pointer: "/holder",
		Reasons: []exchange.Reason{{Code: exchange.DenyCase, Article: "7", Detail: "a detail"}}})
	golden.Whole(t, "head", head{Size: 4711, Root: gm.Digest{1, 31: 2}})
	golden.Whole(t, "cosigned", cosigned{Name: "minzheng", Time: 1795426200, Sig: gm.Signature{1, 63: 2}, KeyHash: [4]byte{1, 2, 3, 4}})
	golden.Whole(t, "wanted", wanted{From: 3, Size: 4711})
	golden.Whole(t, "stretch", ledger.Stretch{Until: 7, Proof: []gm.Digest{{1, 31: 2}}, Frames: []ledger.Carried{{Record: []byte("a record"), Leaves: [][]byte{[]byte("a leaf")}}}})
	golden.Whole(t, "published", published{Note: []byte("a note")})
	golden.Whole(t, "known", known{Notes: [][]byte{[]byte("one note"), []byte("another")}})
	golden.Whole(t, "members", members{Entries: []ledger.Signed{{Record: []byte("a record"), Pos: 3, Entry: []byte("an entry")}}})
	golden.Whole(t, "notes", notes{Notes: [][]byte{[]byte("a note"), []byte("another")}})
	golden.Whole(t, "supported", supported{Features: []ledger.Feature{"data-time", "revalidation"}})
	status := Status{Dept: "minzheng", Version: "1", Origin: "city.gov.example/ledger", Size: 3, Verified: 2,
		Cosigned: 1, Leader: "gongan", Time: 1795426200123, Halted: true}
	golden.Value(t, "status", status)
	status.NoKey = true
	golden.Whole(t, "status-no-key", status)
}

// TestFormatRoutes pins paths and limits, and the numbers of kinds.
func TestFormatRoutes(t *testing.T) {
	t.Parallel()
	want := map[string][3]int64{"/peer/v1/ask": {1048576, 4194304, 30}, "/peer/v1/frame": {524288, 4096, 5}, "/peer/v1/cosign": {4096, 4096, 3},
		"/peer/v1/checkpoint": {262144, 4096, 5}, "/peer/v1/heads": {4096, 262144, 3}, "/peer/v1/members": {4096, 4194304, 5}, "/peer/v1/notes": {4096, 524288, 3},
		"/peer/v1/status": {4096, 4096, 3}, "/peer/v1/leaves": {4096, 4194304, 30}, "/peer/v1/correction": {16384, 4096, 5}, "/peer/v1/piece": {4096, 1114112, 30},
		"/peer/v1/features": {4096, 4096, 3}, "/peer/v1/emergency": {4096, 4194304, 6},
		"/peer/v1/health": {4096, 4096, 3}, "/peer/v1/roll": {1114112, 4096, 30}}
	for _, path := range []string{pathAsk, pathFrame, pathCosign, pathCheckpoint, pathHeads, pathMembers, pathNotes,
		pathStatus, pathLeaves, pathCorrection, pathPiece, pathFeatures, pathEmergency, pathHealth, pathRoll} {
		l, ok := limitsOf(path)
		if got := [3]int64{l.in, l.out, int64(l.within.Seconds())}; !ok || got != want[path] {
			t.Errorf("%s: %v, want %v", path, got, want[path])
		}
		delete(want, path)
	}
	if len(want) > 0 {
		t.Errorf("no such routes: %v", want)
	}
	kinds := []exchange.Kind{exchange.Internal, exchange.Invalid, exchange.Unauthenticated, exchange.Denied, exchange.NotFound, exchange.Conflict,
		exchange.TooLarge, exchange.Unsupported, exchange.Forged, exchange.Expired, exchange.Unavailable, exchange.Undetermined, exchange.Integrity}
	for i, k := range kinds {
		if int(k) != i {
			t.Errorf("kind %s is %d and was %d", k, k, i)
		}
	}
}
