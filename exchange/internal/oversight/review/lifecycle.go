package review

import (
	"context"
	"errors"
	"time"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the review cases.
func (c *Cases) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"review", "reviewnotice"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Reviews", ZH: "核查"},
		After: lang.Text{
			EN: "As in the backup. Suspensions stay, because the ledger has them. Requesters send their verdicts " +
				"again within a day.",
			ZH: "回到备份时的状态。人员停用以台账为准，继续有效。需求部门会在一天内重新发送核查结论。"},
		Repeat:      lang.Text{EN: "Repeat this department's newer steps.", ZH: "请重新办理本部门较新的步骤。"},
		Expire:      func(ctx context.Context) error { return errors.Join(c.expire(ctx), c.received.expire(ctx)) },
		Every:       expireEvery,
		NoteErasure: func(index uint64, _ time.Time) { c.NoteErasure(index) },
	}
}
