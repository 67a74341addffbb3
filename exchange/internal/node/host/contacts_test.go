package host

import (
	"fmt"
	"testing"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

func TestContactsGrowLinearly(t *testing.T) {
	for size, want := range map[int]int{6: 6 * 5, 10: 10 * 9, 60: 3*59 + 57*3} {
		members := map[exchange.Dept]ledger.Member{}
		for i := range size {
			members[exchange.Dept(fmt.Sprint("dept-", i))] = ledger.Member{Voter: i < 3}
		}
		pairs := 0
		for self := range members {
			pairs += len(contacts(members, self))
		}
		if pairs != want {
			t.Errorf("%d members make %d connections, want %d", size, pairs, want)
		}
	}
}
