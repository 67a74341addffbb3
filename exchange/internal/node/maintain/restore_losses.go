package maintain

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"xinqiao/crypto/channel"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/rollback"
	"xinqiao/exchange/internal/privacy/recovery"
	"xinqiao/ledger"
	"xinqiao/policy/rule"
)

// flushWithin is how long a peer may take to write the entries that it has verified.
const flushWithin = 3 * time.Second

func recordsOf(h *host.Host) *records.DB {
	return records.NewDB(host.NewRecords(h.Store, h.Store.Update), h.ID.Keys)
}

// findLosses compares the restored records with the longest ledger among the reachable members. It only reads, and
// takes that member's word: the node verifies the entries when it catches up.
func (s *restoring) findLosses(ctx context.Context) (*recovery.Losses, error) {
	h := s.host
	if err := h.OpenLedger(); err != nil {
		return nil, err
	}
	if err := h.OpenPeers(); err != nil {
		return nil, err
	}
	h.DiscoverMembers(ctx)
	peer, size, err := longestLedger(ctx, h)
	if err != nil {
		return nil, err
	}
	survey := rollback.NewSurvey(h, recordsOf(h))
	if err := eachEntry(ctx, h, peer, s.Entries, size, func(r ledger.Recorded) {
		survey.Add(r)
		f := r.Entry.Fact
		if f != nil && f.Action == ledger.Set && f.Key == string(s.Department) && r.Leaf.Result == ledger.Committed {
			s.newest[f.Type] = f
		}
	}); err != nil {
		return nil, fmt.Errorf("fetch entries from %s: %w", peer, err)
	}
	var statuses []byte
	err = h.Ledger.Read(ctx, func(v *ledger.View) error {
		if f := v.Fact(ledger.FactStatus, string(h.Config.Department)); f != nil {
			statuses = f.Content
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	losses, err := survey.Losses(ctx, statuses, s.outdated)
	losses.Peer = peer
	return &losses, err
}

// outdated reports whether the file behind a type of fact that has changed since the backup lacks that change.
func (s *restoring) outdated(t ledger.FactType) bool {
	switch t {
	case ledger.FactCatalogue:
		return !slices.Contains(s.Differs, "catalogue")
	case ledger.FactSystems:
		return s.oldConfig
	}
	_, m, err := governance.ReadSigned(s.host.Config.Rules, rule.Kind(t.String()))
	return err != nil || s.newest[t] != nil && m.Version < s.newest[t].Serial
}

// longestLedger returns the other member that has verified the most entries.
func longestLedger(ctx context.Context, h *host.Host) (peer exchange.Dept, size uint64, err error) {
	ctx, cancel := context.WithTimeout(ctx, host.PeerTimeout)
	defer cancel()
	others := slices.Sorted(maps.Keys(h.Members()))
	others = slices.DeleteFunc(others, func(d exchange.Dept) bool { return d == h.Config.Department })
	sizes := make([]uint64, len(others))
	var asking sync.WaitGroup
	var refused atomic.Bool
	for i, dept := range others {
		asking.Go(func() {
			if status, err := h.Peers.Status(ctx, dept); err == nil && !status.Halted {
				sizes[i] = status.Verified
			} else if errors.Is(err, channel.ErrRefused) {
				refused.Store(true)
			}
		})
	}
	asking.Wait()
	if size = slices.Max(append(sizes, 0)); size == 0 {
		if refused.Load() && h.Clock().Before(h.ID.Credentials.Load().Sign.NotAfter) {
			return "", 0, fmt.Errorf("%w, or withdrawn: the other members refuse sign_cert", host.ErrOlderKeys)
		}
		return "", 0, errors.New("no other member's node is reachable")
	}
	return others[slices.Index(sizes, size)], size, nil
}

// eachEntry calls fn for a peer's entries from first up to size.
func eachEntry(ctx context.Context, h *host.Host, peer exchange.Dept, first, size uint64,
	fn func(ledger.Recorded)) error {
	for index, deadline := first, time.Now().Add(flushWithin); index < size; {
		stretch, err := h.Leaves(ctx, peer, index, size)
		if exchange.Is(err, exchange.NotFound) && time.Now().Before(deadline) {
			host.Sleep(ctx, 100*time.Millisecond)
			continue
		}
		if err != nil {
			return err
		}
		before := index
		for _, frame := range stretch.Frames {
			for _, raw := range frame.Leaves {
				leaf, entry, err := ledger.DecodeLeaf(raw)
				if err != nil {
					return err
				}
				fn(ledger.Recorded{Index: index, Leaf: leaf, Entry: entry})
				index++
			}
		}
		if index == before {
			return ledger.ErrStretch
		}
	}
	return nil
}
