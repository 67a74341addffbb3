package ledger

import (
	"errors"
	"fmt"

	"xinqiao/exchange"
)

// Erase tells that the detail of an access is to be erased where it lies sealed. The
// access itself stays, and so does everything that proves it.
type Erase struct {
	Holder exchange.Dept `cbor:"1,keyasint"` // author of the access
	Entry  ID            `cbor:"2,keyasint"` // its id
	Reason EraseReason   `cbor:"3,keyasint"`
}

// EraseReason says why a detail is erased. The set is closed: free text would end up
// holding what was to be erased. The numbers are on the ledger and are never changed.
type EraseReason uint8

// The reasons.
const (
	EraseRetention EraseReason = 1 // the time for which it had to be kept is over
	EraseRequest   EraseReason = 2 // the person has asked for it
	EraseCourt     EraseReason = 3 // a court has ordered it
	EraseError     EraseReason = 4 // it was recorded by mistake, or is about somebody else
)

// EraseReasons lists them.
func EraseReasons() []EraseReason {
	return []EraseReason{EraseRetention, EraseRequest, EraseCourt, EraseError}
}

// String returns the reason's name in the API and in commands.
func (r EraseReason) String() string {
	switch r {
	case EraseRetention:
		return "retention"
	case EraseRequest:
		return "request"
	case EraseCourt:
		return "court"
	case EraseError:
		return "error"
	}
	return fmt.Sprintf("reason(%d)", uint8(r))
}

// Basis names the article of the Personal Information Protection Law that the reason
// rests on.
func (r EraseReason) Basis() string {
	switch r {
	case EraseRetention:
		return "PIPL Art. 47(1)(2)"
	case EraseRequest:
		return "PIPL Art. 47"
	case EraseCourt:
		return "PIPL Art. 50"
	case EraseError:
		return "PIPL Art. 46"
	}
	return ""
}

// ParseEraseReason reads a reason's name.
func ParseEraseReason(s string) (EraseReason, error) {
	for _, r := range EraseReasons() {
		if r.String() == s {
			return r, nil
		}
	}
	return 0, fmt.Errorf("unknown reason %q: want retention, request, court or error", s)
}

// of names the access.
func (e *Erase) of() authorID { return authorID{e.Holder, e.Entry} }

func (e *Erase) check() error {
	switch {
	case !e.Holder.Valid() || e.Entry.IsZero():
		return fmt.Errorf("%w: erasure: it names no entry", ErrFormat)
	case e.Reason < EraseRetention || e.Reason > EraseError:
		return fmt.Errorf("%w: erasure: unknown reason", ErrFormat)
	}
	return nil
}

// evaluateErase asks whether author may have the detail erased: a party of the access,
// or the authority. Twice does nothing, and is said to.
func (s *State) evaluateErase(author exchange.Dept, e *Erase) (Result, Slot) {
	access, _, err := s.placed(e.Holder, e.Entry)
	by, errBy := s.erasedBy(e.of())
	s.broken = errors.Join(s.broken, err, errBy)
	switch {
	case !s.member(author):
		return Rejected, SlotRights
	case access.requester == "":
		return Rejected, SlotErased
	case author != exchange.Authority && author != e.Holder && author != access.requester:
		return Rejected, SlotRights
	case by != 0:
		return Stale, SlotErased
	}
	return Committed, SlotNone
}

// erasedBy returns 1 + the index of the entry that erased the detail of an access, or 0.
func (s *State) erasedBy(key authorID) (uint64, error) {
	if by, known := s.erasedLately(key); known {
		return by, nil
	}
	return s.number(key.erased(0))
}

// erasedLately is erasedBy without the disk, where that need not be asked.
func (s *State) erasedLately(key authorID) (by uint64, known bool) {
	by, known = s.erased[key]
	if !known {
		_, known = s.ids[key] // the disk does not have the access yet, and no erasure comes before it
	}
	return by, known
}

// Erased returns the index of the entry by which the detail of holder's access was
// erased, in what is applied here, verified or not: nothing of it is shown or handed
// out from then on.
func (l *Ledger) Erased(holder exchange.Dept, access ID) (by uint64, erased bool, err error) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	n, err := l.state.erasedBy(authorID{holder, access})
	return n - min(n, 1), n > 0, err
}

// Erasures tells of many rows what Erased tells of one: for the accesses among them whose detail
// was erased, by their index, the entry by which it was. It reads the disk without holding the
// ledger up: what is flushed meanwhile was in memory when that was looked at.
func (l *Ledger) Erasures(rows []exchange.LedgerRow) (map[uint64]uint64, error) {
	by := map[uint64]uint64{}
	var ask []uint64
	var keys [][]byte
	l.mu.RLock()
	disk := l.cfg.Storage
	for _, r := range rows {
		id, err := ParseID(r.Entry)
		if r.Kind != KindAccess.String() || err != nil {
			continue
		}
		key := authorID{r.Author, id}
		if n, known := l.state.erasedLately(key); n > 0 {
			by[r.Index] = n - 1
		} else if !known {
			ask, keys = append(ask, r.Index), append(keys, key.erased(0).Key)
		}
	}
	l.mu.RUnlock()
	if disk == nil || len(keys) == 0 {
		return by, nil
	}
	values, err := disk.RecordsOf(TableErased, keys)
	if err != nil {
		return nil, err
	}
	for i, value := range values {
		n, err := numberOf(TableErased, value)
		if err != nil {
			return nil, err
		}
		if n > 0 {
			by[ask[i]] = n - 1
		}
	}
	return by, nil
}
