package casework

import (
	"bytes"
	"context"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// The index maps keys with these prefixes to case ids. None of the keys reveals a person or a case number.
const (
	openPrefix     = "o" // the id of an open case
	refPrefix      = "r" // the id of a response, task or legal basis of an open case
	referralPrefix = "j" // the id that a referral has at the other department
	numberPrefix   = "n" // a keyed digest of the case number
	personPrefix   = "p" // a keyed digest of a party, and the id of a submitted case that this department leads
	citedPrefix    = "k" // a keyed digest of the number's Key, and the id of a submitted or referred case
	factPrefix     = "f" // a case's id, and a case fact that it did not register; the value is the fact's holder
	counterPrefix  = "c" // a counter, and the inverted id of one of its cases
	witnessPrefix  = "w" // the id of a counter's case; the value is the sealed statement of its witness
	planPrefix     = "x" // the id of a submitted extension's draft
	unmarkedPrefix = "u" // the id of a closed case whose closing is not marked on the ledger yet
	partnerPrefix  = "m" // a department, a zero byte, and the id of an unfinished joint case with it
	scanPrefix     = "s" // a keyed digest of the hash of a sheet's scan, and the id of a submitted case
)

func (s *Service) numberKey(number exchange.Case) ([]byte, error) {
	tag, err := s.party.Keys.LocalTag("case-number", []byte(number))
	return append([]byte(numberPrefix), tag[:]...), err
}

func (s *Service) lookUp(key []byte) (id ledger.ID, found bool, err error) {
	raw, found, err := s.index.Get(key)
	copy(id[:], raw)
	return id, found, err
}

// scan returns at most limit ids whose keys have a prefix, starting at the key from.
func (s *Service) scan(prefix, from []byte, limit int) (ids []ledger.ID, err error) {
	err = s.index.EachFrom(from, func(key, id []byte) error {
		if !bytes.HasPrefix(key, prefix) || len(ids) == limit {
			return records.ErrStop
		}
		if len(id) == len(ledger.ID{}) {
			ids = append(ids, ledger.ID(id))
		}
		return nil
	})
	return ids, err
}

// openIDs returns at most limit open cases, oldest first.
func (s *Service) openIDs(limit int) ([]ledger.ID, error) {
	return s.scan([]byte(openPrefix), []byte(openPrefix), limit)
}

// reindex returns the changes that bring the index up to date with a case, and notes its keys in the case.
func (s *Service) reindex(r *record) (changes []records.Change) {
	var keys [][]byte
	add := func(prefix, id string) {
		if id != "" {
			keys = append(keys, []byte(prefix+id))
		}
	}
	if r.NumberKey != nil {
		keys = append(keys, r.NumberKey)
	}
	for _, e := range r.Extensions {
		add(planPrefix, string(e.Plan[:]))
	}
	if r.leads() {
		for _, p := range r.Peers {
			add(referralPrefix, p.Referral.String())
		}
	}
	if r.State == cases.Open || r.awaitsLead() {
		for _, p := range r.Peers {
			add(partnerPrefix, string(p.Dept)+"\x00"+string(r.ID[:]))
		}
		for _, n := range r.Needs {
			add(refPrefix, n.Exchange)
			add(refPrefix, n.Task)
		}
	}
	if r.State == cases.Open {
		add(openPrefix, string(r.ID[:]))
		for _, b := range r.Bases {
			add(refPrefix, b.Authority)
		}
	}
	lacks := func(list [][]byte, key []byte) bool {
		return !slices.ContainsFunc(list, func(k []byte) bool { return bytes.Equal(k, key) })
	}
	for _, key := range r.Keys {
		if lacks(keys, key) {
			changes = append(changes, s.index.Unset(key))
		}
	}
	for _, key := range keys {
		if lacks(r.Keys, key) {
			changes = append(changes, s.index.Set(key, r.ID[:]))
		}
	}
	r.Keys = keys
	return changes
}

// derive returns the index entries that are not in record.Keys.
func (s *Service) derive(r record) ([]records.Change, error) {
	people, err := s.indexPeople(r)
	if err != nil {
		return nil, err
	}
	number, err := s.indexNumber(r)
	if err != nil {
		return nil, err
	}
	scans, err := s.indexScans(r)
	return slices.Concat(people, number, scans), err
}

// Open returns a page of the caller's open cases and of the referrals that no system has accepted, oldest first.
// A page may be short although there is a next one.
func (s *Service) Open(ctx context.Context, by cases.Caller, p exchange.Page) ([]cases.Summary, string, error) {
	ids, next, err := records.PageIDs(p, func(from []byte, take func(ledger.ID) error) error {
		return s.index.EachFrom(append([]byte(openPrefix), from...), func(key, id []byte) error {
			if !bytes.HasPrefix(key, []byte(openPrefix)) {
				return records.ErrStop
			}
			if len(id) != len(ledger.ID{}) {
				return nil
			}
			return take(ledger.ID(id))
		})
	})
	if err != nil {
		return nil, "", err
	}
	var page []*record
	for _, id := range ids {
		if r, err := s.owned(by, id); err == nil {
			page = append(page, r)
		} else if !exchange.Is(err, exchange.NotFound) {
			return nil, "", err
		}
	}
	s.rechecks.refresh(ctx, page)
	list := []cases.Summary{}
	for _, r := range page {
		list = append(list, r.summary(s.party.Clock(), by.Language))
	}
	return list, next, nil
}

// Expire deletes the drafts that were never submitted and the cases whose retention period has ended.
func (s *Service) Expire(ctx context.Context) error {
	name := func(key []byte) (string, error) { return lockName(key), nil }
	return s.cases.Sweep(ctx, s.party.Clock(), name, func(key []byte) error {
		r, _, err := s.cases.Get(key)
		if err != nil {
			return err
		}
		return s.delete(&r)
	})
}

func (s *Service) delete(r *record) error {
	changes, err := s.deletion(r)
	if err != nil {
		return err
	}
	return s.cfg.DB.Commit(changes...)
}

// deletion returns the changes that delete a case.
func (s *Service) deletion(r *record) ([]records.Change, error) {
	changes := append(s.joint.deletion(r), s.cases.Unset(r.ID[:]), s.due.Done(r.ID[:]),
		s.index.Unset(unmarkedKey(r.ID)))
	if IsCounter(r.System) {
		changes = append(changes, s.index.Unset(counterKey(r.System, r.ID[:])), s.index.Unset(witnessKey(r.ID)))
	}
	for _, key := range r.Keys {
		changes = append(changes, s.index.Unset(key))
	}
	derived, err := s.derive(*r)
	if err != nil {
		return nil, err
	}
	for _, c := range derived {
		changes = append(changes, s.index.Unset(c.Key))
	}
	noted, err := s.notedFacts(r.ID)
	if err != nil {
		return nil, err
	}
	for fact := range noted {
		changes = append(changes, s.index.Unset(factKey(r.ID, fact)))
	}
	return changes, nil
}
