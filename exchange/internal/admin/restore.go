package admin

import "xinqiao/exchange"

// A RestoreHold is something that a node has turned off or limited after a restore, or because a file may be older.
type RestoreHold struct {
	Name   string     `json:"name"`
	Reason HoldReason `json:"reason"`
	Undoes string     `json:"undoes,omitempty"` // the settings of a contract whose change it undoes, if they are known
}

// HoldReason says why a RestoreHold exists.
type HoldReason string

// The reasons. A hold for one of the first two cannot be confirmed.
const (
	HoldReplaced   HoldReason = "replaced"   // the ledger has newer credentials for the system
	HoldRemoved    HoldReason = "removed"    // the ledger no longer lists the system
	HoldFormer     HoldReason = "former"     // the configuration has credentials that were replaced or removed
	HoldNarrowed   HoldReason = "narrowed"   // the reduced scopes, expiry, rate and unit apply
	HoldUnrecorded HoldReason = "unrecorded" // the ledger does not know the system's credentials
	HoldItem       HoldReason = "item"       // licences may be lost
	HoldIssuing    HoldReason = "issuing"    // the identifier of a revoked licence is unknown
	HoldPersonCRL  HoldReason = "person_crl" // the file is the backup's
	HoldNotices    HoldReason = "notices"    // deferrals of notices may be lost
	HoldNotice     HoldReason = "notice"     // the notice of an erased access may be lost
	HoldWithdrawn  HoldReason = "withdrawn"  // the catalogue file has an item or field that was withdrawn
	HoldContract   HoldReason = "contract"   // the item's contract may be older than the ledger's
	HoldSetting    HoldReason = "setting"    // a webhook or a setting has a value that was removed or replaced
	HoldSource     HoldReason = "source"     // the source has an address or a CA that was replaced
)

// ListRestoreHolds lists the holds.
func ListRestoreHolds() Operation[None, []RestoreHold] {
	return declare[[]RestoreHold]("/restore/holds", SocketUser, noInput())
}

// ConfirmRestoreHold ends the hold with a name, and lists the others.
func ConfirmRestoreHold() Operation[string, []RestoreHold] {
	return declare[[]RestoreHold]("/restore/confirm", SocketUser, param[string]("name"))
}

// MissingAfterRestore names the members that have not returned their access details since a restore.
func MissingAfterRestore() Operation[None, exchange.Missing] {
	return declare[exchange.Missing]("/restore/missing", SocketUser, noInput())
}
