package detect

import (
	"testing"
	"time"

	"xinqiao/crypto/canon/golden"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/misuse"
)

func TestFormat(t *testing.T) {
	f := flag{ID: ledger.ID{1}, Unit: "东城窗口", Raised: 2, Updated: 3, Review: "case", Closed: true,
		Mutes: []mute{{By: "audit", At: 4, Until: 5, Reason: "known", LiftedBy: "security"}},
		Incident: misuse.Incident{Actor: misuse.Actor{Dept: "zhujian", Name: "op-1", Officer: true},
			Rows: []misuse.Evidence{{Row: 6, Time: 7}}, Unlisted: misuse.Evidence{Row: 8, Time: 9},
			Reasons: []misuse.Reason{{Rule: misuse.BulkReads, Variant: misuse.AboveUsual, Observed: 70, Threshold: 60,
				Window: time.Hour, Base: 10}}}}
	golden.Value(t, "flag", f)
	f.Actor.Scope, f.Case, f.Operators = misuse.CaseScope, "ZJ-1", []exchange.Operator{"op-2"}
	f.Batches = []batch{{Supervisor: "chief", Rows: []uint64{6}, Confirmed: 10, Delivered: true,
		Signed: &signing.Signed{Statement: []byte{1}, Signer: "chief", Role: "clerk", Key: "04", Signature: []byte{2}}}}
	golden.Value(t, "group-flag", f)
	ticket := &authority.Ticket{Operator: "chief", Role: "supervisor", Salt: [32]byte{1},
		Key: authority.Key{4}, Unit: "a"}
	f.Batches[0].Ticket = ticket
	f.Batches[0].Unverified = 11
	golden.Whole(t, "verified-flag", f)
	golden.Whole(t, "notice", notice{Supervisor: "chief", Rows: []uint64{6}, Confirmed: 10, Ticket: ticket,
		Proof: &signing.Proof{Salt: gm.Digest{1}, Leaves: []gm.Digest{{2}},
			Signatures: []signing.KeySignature{{Key: "04", Signature: []byte{3}}}}})
	golden.Whole(t, "watch", watch{ID: ledger.ID{1}, Mask: "1101**002X", Note: "note", By: "security",
		Added: 2, From: 3})
}
