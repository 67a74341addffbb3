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

func TestClaimLeavesLastingPortsAlone(t *testing.T) {
	t.Parallel()
	released := func(claim func(int) (*Ports, error)) map[string]bool {
		addrs := map[string]bool{}
		for range 100 { // often enough for both to choose some of the same blocks
			p, err := claim(24)
			if err != nil {
				t.Fatal(err)
			}
			for _, addr := range p.Addrs {
				addrs[addr] = true
			}
			if err := p.Close(); err != nil {
				t.Fatal(err)
			}
		}
		return addrs
	}
	lasting := released(ClaimLasting)
	for addr := range released(Claim) {
		if lasting[addr] {
			t.Fatalf("Claim has returned %s, where a stopped node may start again", addr)
		}
	}
}
