package node

import "xinqiao/exchange/node/internal/maintain"

// ReasonRaftLog means that the Raft log or the votes are damaged.
const ReasonRaftLog = maintain.ReasonRaftLog

// StorageReason calls [maintain.StorageReason].
func StorageReason(err error) Reason { return maintain.StorageReason(err) }
