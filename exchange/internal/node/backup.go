package node

import (
	"context"
	"io"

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

// RepeatAfterRestore returns a sentence for each group of records whose newer changes people have to make again after a
// restore. No ledger entry shows these changes, so Restored cannot list them one by one.
func RepeatAfterRestore(l lang.Language) (sentences []string, err error) {
	list, err := rollback.Repetitions()
	for _, r := range list {
		sentences = append(sentences, messages.Format(l, "%s: %s", r.Name.In(l), r.Repeat.In(l)))
	}
	return sentences, err
}
