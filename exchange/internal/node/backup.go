package node

import (
	"context"
	"io"
	"time"

	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/node/rollback"
	"xinqiao/exchange/lang"
)

// Backup writes a backup of the running node to w. Half a backup, after an error, does not open.
func (n *Node) Backup(ctx context.Context, r admin.BackupRequest, w io.Writer) (admin.Saved, error) {
	if n.pair.active != nil {
		maintain.BeginBackup(n.host, n.pair.active.Update)
	}
	return maintain.WriteBackup(ctx, n.host, r, w, n.cluster.Replica.Place)
}

// VerifyBackup checks that the configured keyring decrypts a backup, and that it is complete and signed by this node.
func VerifyBackup(c Config, backup io.Reader) error {
	return maintain.VerifyBackup(c, backup, time.Now())
}

// RecordBackup notes that a backup begun at the given time is safely stored. The node, which need not be running,
// reports that time in its status and metrics.
func RecordBackup(c Config, at time.Time) error { return maintain.RecordBackup(c, at) }

// RecordRestoreTest notes that a test restore succeeded, for the node's self-assessment.
func RecordRestoreTest(c Config, at time.Time) error { return maintain.RecordRestoreTest(c, at) }

// RepeatAfterRestore returns a sentence for each group of records whose newer changes people have to make again after a
// restore. No ledger entry shows these changes, so Restored cannot list them one by one.
func RepeatAfterRestore(l lang.Language) (sentences []string, err error) {
	list, err := rollback.Repetitions()
	for _, r := range list {
		sentences = append(sentences, r.Name.In(l)+lang.Text{EN: ": ", ZH: "："}.In(l)+r.Repeat.In(l))
	}
	return sentences, err
}

// ReasonRestoreHold means that something is off since a restore.
const ReasonRestoreHold = maintain.ReasonRestoreHold

// ReasonRestoreAwaits means that a restored node still lacks the access details of another member.
const ReasonRestoreAwaits = maintain.ReasonRestoreAwaits

// The reasons for findings about withheld responses.
const (
	ReasonUncorrected = maintain.ReasonUncorrected
	ReasonRefusedRows = maintain.ReasonRefusedRows
)

// The reasons for findings about the vault and the signed list of systems.
const (
	ReasonVault          = maintain.ReasonVault
	ReasonUnsignedSystem = maintain.ReasonUnsignedSystem
	ReasonSystemList     = maintain.ReasonSystemList
)

// ReasonCatalogueRefused means that neither a start nor catalogue publish would publish the catalogue file.
const ReasonCatalogueRefused = maintain.ReasonCatalogueRefused

// ReasonOutdated means that a signed file is older than the version on the ledger.
const ReasonOutdated = maintain.ReasonOutdated

// ReasonBrokenUse means that a rule, grant or matter no longer fits the baseline, a catalogue, the rules or the roster.
const ReasonBrokenUse Reason = maintain.ReasonBrokenUse

// ReasonNearLimit means that 80 % of a limit on what is published is used.
const ReasonNearLimit Reason = maintain.ReasonNearLimit
