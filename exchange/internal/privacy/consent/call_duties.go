package consent

import (
	"context"
	"sync"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy"
)

const (
	// maxSpareDuties bounds the unused duties that are remembered. Forgetting one costs a ledger entry.
	maxSpareDuties = 4096
	// spareLastsAtLeast is the time that a duty must have left to serve another call, with its retries.
	spareLastsAtLeast = time.Hour
)

// CallDuties registers the statutory duties of calls to endpoints. A duty is a ledger entry and permits one read, so a
// call that repeats a denied one takes over that call's duty. It is safe for concurrent use.
type CallDuties struct {
	manager *Manager

	mu     sync.Mutex          // protects the fields below
	spares map[string][]string // the ids of unused duties, by system and form
	count  int
}

// NewCallDuties returns CallDuties without any unused duty.
func NewCallDuties(m *Manager) *CallDuties {
	return &CallDuties{manager: m, spares: map[string][]string{}}
}

// Register returns the duty for a call, which is the same for every call with its key. If the call has read nothing,
// unused offers the duty to the system's next equal call. Only the first call with a key can give the duty away.
func (d *CallDuties) Register(
	ctx context.Context, system, key string, f exchange.DutyForm,
) (id string, unused func(), err error) {
	m := d.manager
	call := system + "\x00" + string(canon.MustMarshal(f))
	isFirst := false
	info, err := m.register(ctx, opRegisterDuty, dutyKey(system, key), f, f.Covered,
		func(id ledger.ID) (registered, error) {
			isFirst = true
			if spare := d.takeUsable(ctx, call); spare != "" {
				return registered{Key: spare}, nil
			}
			return m.newBulkDuty(ctx, system, id, f)
		})
	return info.ID, func() {
		if isFirst {
			d.keep(call, info.ID)
		}
	}, err
}

// takeUsable returns an unused duty for a call, or "". The ledger has the last word on whether it is still good.
func (d *CallDuties) takeUsable(ctx context.Context, call string) string {
	for id := d.take(call); id != ""; id = d.take(call) {
		duty, err := d.manager.Status(ctx, id)
		lasts := duty.NotAfter.Sub(d.manager.member.Clock())
		if err == nil && duty.State == string(policy.StateActive) && duty.Reads == 0 && lasts >= spareLastsAtLeast {
			return id
		}
	}
	return ""
}

func (d *CallDuties) take(call string) string {
	d.mu.Lock()
	defer d.mu.Unlock()
	ids := d.spares[call]
	if len(ids) == 0 {
		return ""
	}
	d.count--
	d.spares[call] = ids[:len(ids)-1]
	if len(ids) == 1 {
		delete(d.spares, call)
	}
	return ids[len(ids)-1]
}

func (d *CallDuties) keep(call, id string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.count >= maxSpareDuties {
		clear(d.spares)
		d.count = 0
	}
	d.count++
	d.spares[call] = append(d.spares[call], id)
}
