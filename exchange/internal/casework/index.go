package casework

import (
	"bytes"
	"math"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/party"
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

func (s *Store) numberKey(number exchange.Case) ([]byte, error) {
	tag, err := s.party.Keys.LocalTag("case-number", []byte(number))
	return append([]byte(numberPrefix), tag[:]...), err
}

func (s *Store) lookUp(key []byte) (id ledger.ID, found bool, err error) {
	raw, found, err := s.index.Get(key)
	copy(id[:], raw)
	return id, found, err
}

// scan returns at most limit ids whose keys have a prefix, starting at the key from.
func (s *Store) scan(prefix, from []byte, limit int) (ids []ledger.ID, err error) {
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
func (s *Store) openIDs(limit int) ([]ledger.ID, error) {
	return s.scan([]byte(openPrefix), []byte(openPrefix), limit)
}

// reindex returns the changes that bring the index up to date with a case, and notes its keys in the case.
func (s *Store) reindex(r *record) (changes []records.Change) {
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
func (s *Store) derive(r record) ([]records.Change, error) {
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

// openPage returns a page of the open cases, oldest first, and the cursor of the next.
func (s *Store) openPage(p exchange.Page) ([]ledger.ID, string, error) {
	return records.PageIDs(p, func(from []byte, take func(ledger.ID) error) error {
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
}

// byRef returns the unfinished case that has a response, a task or a legal basis.
func (s *Store) byRef(ref string) (id ledger.ID, found bool, err error) {
	return s.lookUp([]byte(refPrefix + ref))
}

// byLine returns the case that has a line. ref is the id of the line's consent or referral.
func (s *Store) byLine(kind cases.LineKind, ref ledger.ID) (id ledger.ID, found bool, err error) {
	prefix := refPrefix
	if kind == cases.ReferralLine {
		prefix = referralPrefix
	}
	return s.lookUp([]byte(prefix + ref.String()))
}

// referred returns the id of the case in which this department has made a referral, or the zero id.
func (s *Store) referred(referral ledger.ID) (ledger.ID, error) {
	id, _, err := s.lookUp([]byte(referralPrefix + referral.String()))
	return id, err
}

// partners lists the departments with which this one has an unfinished joint case.
func (s *Store) partners() (list []exchange.Dept, err error) {
	err = s.index.EachFrom([]byte(partnerPrefix), func(key, _ []byte) error {
		rest, ok := bytes.CutPrefix(key, []byte(partnerPrefix))
		if !ok {
			return records.ErrStop
		}
		dept, _, _ := bytes.Cut(rest, []byte{0})
		list = union(list, exchange.Dept(dept))
		return nil
	})
	return list, err
}

// withPartner returns the unfinished joint cases with a department.
func (s *Store) withPartner(dept exchange.Dept) ([]ledger.ID, error) {
	prefix := []byte(partnerPrefix + string(dept) + "\x00")
	return s.scan(prefix, prefix, math.MaxInt)
}

// byNumber returns the submitted case that this department leads under a number.
func (s *Store) byNumber(number exchange.Case) (*record, error) {
	key, err := s.numberKey(number)
	if err != nil {
		return nil, err
	}
	id, _, err := s.lookUp(key)
	if err != nil {
		return nil, err
	}
	return s.load(id)
}

// unusedNumber returns the index key of a case number, unless a submitted case has that number.
func (s *Store) unusedNumber(number exchange.Case) ([]byte, error) {
	key, err := s.numberKey(number)
	if err != nil {
		return nil, err
	}
	id, used, err := s.lookUp(key)
	if used {
		err = conflict("use another number, or add to that case with POST /api/v1/cases/{id}/updates",
			"this case number belongs to the case %s", id)
	}
	return key, err
}

// citedKey returns the start of the index keys of the cases with a number, however it is spelled.
func (s *Store) citedKey(number exchange.Case) ([]byte, error) {
	tag, err := s.party.Keys.LocalTag("case-cited", []byte(number.Key()))
	return append([]byte(citedPrefix), tag[:]...), err
}

// indexNumber returns the change that makes a submitted or referred case findable by its number.
func (s *Store) indexNumber(r record) ([]records.Change, error) {
	if r.NumberKey == nil && r.leads() {
		return nil, nil
	}
	key, err := s.citedKey(r.Number)
	return []records.Change{s.index.Set(append(key, r.ID[:]...), r.ID[:])}, err
}

// citedIDs returns the cases with a number. Referrals from different leads can share one.
func (s *Store) citedIDs(number exchange.Case) ([]ledger.ID, error) {
	prefix, err := s.citedKey(number)
	if err != nil {
		return nil, err
	}
	return s.scan(prefix, prefix, math.MaxInt)
}

func (s *Store) cited(number exchange.Case) ([]*record, error) {
	ids, err := s.citedIDs(number)
	if err != nil {
		return nil, err
	}
	return s.loadAll(ids)
}

// personKey returns the start of the index keys of a person's cases.
func (s *Store) personKey(who exchange.Subject) ([]byte, error) {
	tag, err := s.party.Keys.LocalTag("case-person", []byte(party.SubjectKey(who)))
	return append([]byte(personPrefix), tag[:]...), err
}

// indexPeople returns the changes that make a submitted case findable by its parties, at its lead. These keys are not
// in record.Keys, so that the migration need not rewrite a case.
func (s *Store) indexPeople(r record) (changes []records.Change, err error) {
	if r.NumberKey == nil || !r.leads() {
		return nil, nil
	}
	for _, p := range r.People {
		key, err := s.personKey(p.Subject)
		if err != nil {
			return nil, err
		}
		changes = append(changes, s.index.Set(append(key, r.ID[:]...), r.ID[:]))
	}
	return changes, nil
}

// byPerson returns the submitted cases that this department leads and in which somebody is a party, oldest first.
func (s *Store) byPerson(who exchange.Subject) ([]ledger.ID, error) {
	prefix, err := s.personKey(who)
	if err != nil {
		return nil, err
	}
	return s.scan(prefix, prefix, math.MaxInt)
}

func (s *Store) scanKey(hash string) ([]byte, error) {
	tag, err := s.party.Keys.LocalTag("case-scan", []byte(hash))
	return append([]byte(scanPrefix), tag[:]...), err
}

// indexScans returns the changes that make a submitted case findable by its scans.
func (s *Store) indexScans(r record) (changes []records.Change, err error) {
	if r.NumberKey == nil {
		return nil, nil
	}
	for _, hash := range r.scans() {
		key, err := s.scanKey(hash)
		if err != nil {
			return nil, err
		}
		changes = append(changes, s.index.Set(append(key, r.ID[:]...), r.ID[:]))
	}
	return changes, nil
}

// hasScan reports whether a submitted case has a scan.
func (s *Store) hasScan(hash string) (bool, error) {
	key, err := s.scanKey(hash)
	if err != nil {
		return false, err
	}
	ids, err := s.scan(key, key, 1)
	return len(ids) > 0, err
}

func factKey(id ledger.ID, fact string) []byte { return []byte(factPrefix + string(id[:]) + fact) }

// noteFact notes a case fact that the case did not register itself, so that its closing withdraws that fact too.
func (s *Store) noteFact(id ledger.ID, fact string, holder exchange.Dept) error {
	return s.db.Commit(s.index.Set(factKey(id, fact), []byte(holder)))
}

// notedFacts returns the holder of each fact that was noted for a case.
func (s *Store) notedFacts(id ledger.ID) (map[string]exchange.Dept, error) {
	facts, prefix := map[string]exchange.Dept{}, factKey(id, "")
	return facts, s.index.EachFrom(prefix, func(key, holder []byte) error {
		fact, ok := bytes.CutPrefix(key, prefix)
		if !ok {
			return records.ErrStop
		}
		facts[string(fact)] = exchange.Dept(holder)
		return nil
	})
}

// forgetFact removes a noted fact.
func (s *Store) forgetFact(id ledger.ID, fact string) error {
	return s.db.Commit(s.index.Unset(factKey(id, fact)))
}

func unmarkedKey(id ledger.ID) []byte { return append([]byte(unmarkedPrefix), id[:]...) }

// awaitsMark reports whether the closing of a case has yet to be marked on the ledger.
func (s *Store) awaitsMark(id ledger.ID) (bool, error) {
	_, due, err := s.index.Get(unmarkedKey(id))
	return due, err
}

// noteMarked notes that the closing of a case is marked on the ledger.
func (s *Store) noteMarked(id ledger.ID) error { return s.db.Commit(s.index.Unset(unmarkedKey(id))) }
