package standby

import (
	"encoding/json"
	"time"

	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger/store"
)

// A position says up to when a host has all of its department's records. It is stored in the same transaction as they
// are. A standby has none until its first copy is complete.
type position struct {
	Epoch   uint64    `json:"epoch"`   // the version of the host fact
	Number  uint64    `json:"number"`  // counts transactions
	Entries uint64    `json:"entries"` // the size of the ledger
	At      time.Time `json:"at"`
}

const positionKey = "position"

func readPosition(h *host.Host) (p position, err error) {
	raw, found, err := h.Store.Get(store.KindStandby, []byte(positionKey))
	if found {
		err = json.Unmarshal(raw, &p)
	}
	return p, err
}

func (p position) exists() bool { return p.Number > 0 }

func (p position) next(h *host.Host) position {
	return position{max(p.Epoch, h.Roles().Version), p.Number + 1, h.Ledger.Size(), h.Clock()}
}

func (p position) record() store.Record {
	raw, _ := json.Marshal(p) // fails only after the year 9999
	return store.Record{Kind: store.KindStandby, Key: []byte(positionKey), Value: raw}
}

// behind reports whether other has acknowledged writes that p lacks. A standby may be one transaction ahead without
// that, because it commits first.
func (p position) behind(other position) bool {
	return other.Epoch >= p.Epoch && other.Number > p.Number+1
}

// InPair reports whether a host whose ledger is open may be one of two, and so must start passive.
func InPair(h *host.Host) (bool, error) {
	p, err := readPosition(h)
	_, signed := h.OtherHost()
	return host.HasLocal(h.Config) || p.exists() || signed && h.Roles().Version > 0, err
}
