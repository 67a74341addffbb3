package event

import (
	"context"
	"time"

	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
)

// Owner declares the lifecycle of the journal. An event is kept until the expected consumers have read it.
func (j *Journal) Owner(expected func() []string) lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"event", "eventcursor"},
		Restore: lifecycle.Lost,
		Name:    lang.Text{EN: "Events", ZH: "事件"},
		After: lang.Text{
			EN: "Newer ones are lost, unless the node can derive them again. Cursors stay valid, and webhooks may " +
				"repeat events. Client systems get the event node.restored.",
			ZH: "除节点能重新生成的以外，较新的事件丢失。游标继续有效，Webhook 可能重复推送。" +
				"业务系统会收到 node.restored 事件。"},
		Expire: func(ctx context.Context) error { return j.ExpireFor(ctx, expected()...) },
		Every:  time.Hour,
	}
}
