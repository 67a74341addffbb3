package ledger

import (
	"fmt"
	"testing"

	"xinqiao/crypto/canon/golden"
	"xinqiao/exchange"
)

func TestRecallRights(t *testing.T) {
	recall := FactChange{Type: FactRecall, Key: ID{1}.String(), Action: Set, Provider: "minzheng",
		Grantee: exchange.Authority, Content: []byte{1}}
	golden.Value(t, "recall", recall)
	inWorld(t, worldConfig{}, func(t *testing.T, w *world) {
		w.settle()
		for i, c := range []struct {
			author, grantee exchange.Dept
			want            Result
		}{
			{"minzheng", exchange.Authority, Committed}, {"zhujian", exchange.Authority, Rejected},
			{"zhujian", "zhujian", Committed}, {"minzheng", "zhujian", Rejected}, {"minzheng", "nobody", Rejected},
		} {
			recall.Key, recall.Grantee = ID{byte(i + 1)}.String(), c.grantee
			p, err := w.node(c.author).Append(t.Context(), factEntry(c.author, label(fmt.Sprint(i)), recall))
			if err != nil || p.Result != c.want {
				t.Errorf("%+v: got %v, %v", c, p.Result, err)
			}
		}
	})
}
