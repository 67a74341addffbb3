package detect

import (
	"time"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owners declare the lifecycle of the flags and the watch list.
func (d *Detector) Owners() []lifecycle.Owner {
	return []lifecycle.Owner{{
		Kinds:   []string{"flag", "flagcursor"},
		Restore: lifecycle.Rebuilt,
		Name:    lang.Text{EN: "Misuse flags", ZH: "预警"},
		After: lang.Text{
			EN: "The node evaluates the newer accesses again. A flag that was closed or muted after the backup is " +
				"open again. Requesters send their confirmations of batches again within a day.",
			ZH: "节点重新检查较新的访问。备份后关闭或静默的预警会重新变为待处理。" +
				"需求部门会在一天内重新发送批量查询确认。"},
		Expire:      d.Sweep,
		Every:       sweepEvery,
		NoteErasure: d.noteErasure,
	}, {
		Kinds:   []string{"watch"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Watch list", ZH: "关注名单"},
		After:   lang.Text{EN: "As in the backup.", ZH: "回到备份时的状态。"},
		Repeat:  lang.Text{EN: "Repeat the changes.", ZH: "请重新修改。"},
		With:    "flag",
	}}
}

// noteErasure queues an erasure. Every read of a flag applies the queue first.
func (d *Detector) noteErasure(index uint64, at time.Time) {
	in := &d.inbox
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.erased == nil {
		in.erased = map[uint64]time.Time{}
	}
	in.erased[index] = at
}
