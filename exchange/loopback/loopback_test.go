package loopback

import (
	"sync"
	"testing"
)

// TestPortsAreClaimed: networks that are founded at the same time get no port twice.
func TestPortsAreClaimed(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	owners := map[string]int{}
	var wg sync.WaitGroup
	for network := range 24 {
		wg.Go(func() {
			p, err := Claim(54)
			if err != nil {
				t.Error(err)
				return
			}
			t.Cleanup(func() { _ = p.Close() })
			mu.Lock()
			defer mu.Unlock()
			for _, addr := range p.Addrs {
				if other, taken := owners[addr]; taken {
					t.Errorf("networks %d and %d both have %s", other, network, addr)
				}
				owners[addr] = network
			}
		})
	}
	wg.Wait()
	if len(owners) != 24*54 {
		t.Errorf("%d ports", len(owners))
	}
}
