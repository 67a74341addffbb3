package ledger

import (
	"errors"
	"testing"

	"xinqiao/exchange"
)

func TestBlocksAreSetOnce(t *testing.T) {
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		w.settle()
		block := FactChange{Type: FactBlock, Key: label("tag").String(), Action: Set}
		key := FactChange{Type: FactBlockKey, Key: "minzheng", Action: Set}
		for _, step := range []struct {
			name   string
			author exchange.Dept
			change FactChange
			want   Result
		}{
			{"another's key", "zhujian", key, Rejected},
			{"own key", "minzheng", key, Committed},
			{"block", "minzheng", block, Committed},
			{"overwritten", "zhujian", block, Stale},
		} {
			p, err := w.node(step.author).Append(t.Context(), factEntry(step.author, label(step.name), step.change))
			if err != nil || p.Result != step.want {
				t.Errorf("%s: %v, %v", step.name, p.Result, err)
			}
		}
		for _, c := range []FactChange{
			{Type: FactBlock, Key: block.Key, Action: Withdraw},
			{Type: FactBlock, Key: block.Key, Action: Set, Replaces: 1},
			{Type: FactBlock, Key: block.Key, Action: Set, Content: make([]byte, maxBlock+1)},
			{Type: FactBlockKey, Key: key.Key, Action: Withdraw},
		} {
			if err := c.check(); !errors.Is(err, ErrFormat) {
				t.Errorf("%s %s: %v", c.Action, c.Type, err)
			}
		}
	})
}
