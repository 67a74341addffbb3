package host

import (
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/replica"
)

// previewLog computes the tree heads of the entries that only the Raft log holds. Raft applies them once there is a
// leader, and the election may need this host's vote.
func (h *Host) previewLog() {
	self := replica.ServerID(h.Config.Department, Number(h.Config))
	commands, err := replica.VoterTail(RaftDir(h.Config), self, h.Ledger.AppliedIndex())
	if len(commands) > 0 {
		h.unapplied, err = ledger.PreviewRoles(h.LedgerConfig(nil), commands)
	}
	if err != nil {
		h.Log.Warn("failed to read the end of the Raft log", "err", err)
	}
}

// cosignedBySibling reports whether this disk proves that the department's cosignature on head is the other host's: it
// has all of head's entries, and this host has not been the active one ever since. See the standby's DESIGN.md.
func (h *Host) cosignedBySibling(head checkpoint.Checkpoint) bool {
	roles, held := h.unapplied[head]
	if root, err := h.Ledger.Root(head.Size); err == nil {
		held = root == head.Root
		roles = h.Roles()
	}
	return held && (roles.Active != Number(h.Config) || head.Size < roles.Since)
}
