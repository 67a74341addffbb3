package disputed

import (
	"context"
	"errors"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/lifecycle"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
)

// The topics of the marks.
const (
	openTopic = "dispute"
	endTopic  = "undisput"
)

// Owner declares the lifecycle of the cases.
func (f *Fields) Owner() lifecycle.Owner {
	return lifecycle.Owner{
		Kinds:   []string{"disputed", "undisputed"},
		Restore: lifecycle.Rebuilt,
		Name:    lang.Text{EN: "Fields withheld after a correction", ZH: "更正后暂停提供的字段"},
		After: lang.Text{
			EN: "They stay withheld, and those that were released stay released. The owner may have to confirm a " +
				"value that changed while the node was down.",
			ZH: "暂停提供的仍然暂停，已恢复提供的不再暂停。节点停机期间已变更的值，可能需要业务负责人确认。"},
		Reconcile: f.replay,
		Erase:     f.erase,
	}
}

func (f *Fields) replay(_ context.Context, restore lifecycle.Restore) ([]string, error) {
	ended := restore.Replay(endTopic, func(m lifecycle.Mark) error { return f.forget(keyIn(m)) })
	opened := restore.Replay(openTopic, func(m lifecycle.Mark) error {
		return f.open(keyIn(m), Case{Since: f.member.Clock().UnixMilli()})
	})
	return nil, errors.Join(ended, opened)
}

// erase deletes whom a case is about. Its key still matches their requests, so the field stays withheld.
func (f *Fields) erase(a lifecycle.Access) error {
	return f.each(func(key []byte, c Case) error {
		if c.Access != a.Entry.ID || a.Entry.Author != f.member.Self {
			return nil
		}
		return f.update(key, func(c *Case) {
			c.Query.Subject = exchange.Subject{}
			c.Query.Name = ""
			c.Query.Row = nil
			c.Proposed = ""
			c.Access = ledger.ID{}
		})
	})
}
