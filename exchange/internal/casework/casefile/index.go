package casefile

import (
	"bytes"
	"math"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/core/local"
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
	tag, err := s.member.Keys.LocalTag("case-number", []byte(number))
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

// OpenIDs returns at most limit open cases, oldest first.
func (s *Store) OpenIDs(limit int) ([]ledger.ID, error) {
	return s.scan([]byte(openPrefix), []byte(openPrefix), limit)
}

// reindex returns the changes that bring the index up to date with a case, and notes its keys in the case.
func (s *Store) reindex(r *Record) (changes []records.Change) {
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
	if r.Leads() {
		for _, p := range r.Peers {
			add(referralPrefix, p.Referral.String())
		}
	}
	if r.State == cases.Open || r.AwaitsLead() {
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

// derive returns the index entries that are not in Record.Keys.
func (s *Store) derive(r Record) ([]records.Change, error) {
	people, err := s.indexPeople(r)
	if err != nil {
		return nil, err
	}
	number, err := s.indexNumber(r)
	if err != nil {
		return nil, err
	}
	scans, err := s.IndexScans(r)
	return slices.Concat(people, number, scans), err
}

// OpenPage returns a page of the open cases, oldest first, and the cursor of the next.
func (s *Store) OpenPage(p exchange.Page) ([]ledger.ID, string, error) {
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

// ByRef returns the unfinished case that has a response, a task or a legal basis.
func (s *Store) ByRef(ref string) (id ledger.ID, found bool, err error) {
	return s.lookUp([]byte(refPrefix + ref))
}

// ByLine returns the case that has a line. ref is the id of the line's consent or referral.
func (s *Store) ByLine(kind cases.LineKind, ref ledger.ID) (id ledger.ID, found bool, err error) {
	prefix := refPrefix
	if kind == cases.ReferralLine {
		prefix = referralPrefix
	}
	return s.lookUp([]byte(prefix + ref.String()))
}

// Referred returns the id of the case in which this department has made a referral, or the zero id.
func (s *Store) Referred(referral ledger.ID) (ledger.ID, error) {
	id, _, err := s.lookUp([]byte(referralPrefix + referral.String()))
	return id, err
}

// Partners lists the departments with which this one has an unfinished joint case.
func (s *Store) Partners() (list []exchange.Dept, err error) {
	err = s.index.EachFrom([]byte(partnerPrefix), func(key, _ []byte) error {
		rest, ok := bytes.CutPrefix(key, []byte(partnerPrefix))
		if !ok {
			return records.ErrStop
		}
		dept, _, _ := bytes.Cut(rest, []byte{0})
		list = Union(list, exchange.Dept(dept))
		return nil
	})
	return list, err
}

// WithPartner returns the unfinished joint cases with a department.
func (s *Store) WithPartner(dept exchange.Dept) ([]ledger.ID, error) {
	prefix := []byte(partnerPrefix + string(dept) + "\x00")
	return s.scan(prefix, prefix, math.MaxInt)
}

// ByNumber returns the submitted case that this department leads under a number.
func (s *Store) ByNumber(number exchange.Case) (*Record, error) {
	key, err := s.numberKey(number)
	if err != nil {
		return nil, err
	}
	id, _, err := s.lookUp(key)
	if err != nil {
		return nil, err
	}
	return s.Load(id)
}

// UnusedNumber returns the index key of a case number, unless a submitted case has that number.
func (s *Store) UnusedNumber(number exchange.Case) ([]byte, error) {
	key, err := s.numberKey(number)
	if err != nil {
		return nil, err
	}
	id, used, err := s.lookUp(key)
	if used {
		err = Conflict("use another number, or add to that case with POST /api/v1/cases/{id}/updates",
			"this case number belongs to the case %s", id)
	}
	return key, err
}

// citedKey returns the start of the index keys of the cases with a number, however it is spelled.
func (s *Store) citedKey(number exchange.Case) ([]byte, error) {
	tag, err := s.member.Keys.LocalTag("case-cited", []byte(number.Key()))
	return append([]byte(citedPrefix), tag[:]...), err
}

// indexNumber returns the change that makes a submitted or referred case findable by its number.
func (s *Store) indexNumber(r Record) ([]records.Change, error) {
	if r.NumberKey == nil && r.Leads() {
		return nil, nil
	}
	key, err := s.citedKey(r.Number)
	return []records.Change{s.index.Set(append(key, r.ID[:]...), r.ID[:])}, err
}

// CitedIDs returns the cases with a number. Referrals from different leads can share one.
func (s *Store) CitedIDs(number exchange.Case) ([]ledger.ID, error) {
	prefix, err := s.citedKey(number)
	if err != nil {
		return nil, err
	}
	return s.scan(prefix, prefix, math.MaxInt)
}

// Cited returns the submitted and referred cases with a number, however it is spelled.
func (s *Store) Cited(number exchange.Case) ([]*Record, error) {
	ids, err := s.CitedIDs(number)
	if err != nil {
		return nil, err
	}
	return s.LoadAll(ids)
}

// personKey returns the start of the index keys of a person's cases.
func (s *Store) personKey(who exchange.Subject) ([]byte, error) {
	tag, err := s.member.Keys.LocalTag("case-person", []byte(local.SubjectKey(who)))
	return append([]byte(personPrefix), tag[:]...), err
}

// indexPeople returns the changes that make a submitted case findable by its parties, at its lead. These keys are not
// in Record.Keys, so that the migration need not rewrite a case.
func (s *Store) indexPeople(r Record) (changes []records.Change, err error) {
	if r.NumberKey == nil || !r.Leads() {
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

// ByPerson returns the submitted cases that this department leads and in which somebody is a party, oldest first.
func (s *Store) ByPerson(who exchange.Subject) ([]ledger.ID, error) {
	prefix, err := s.personKey(who)
	if err != nil {
		return nil, err
	}
	return s.scan(prefix, prefix, math.MaxInt)
}

func (s *Store) scanKey(hash string) ([]byte, error) {
	tag, err := s.member.Keys.LocalTag("case-scan", []byte(hash))
	return append([]byte(scanPrefix), tag[:]...), err
}

// IndexScans returns the changes that make a submitted case findable by its scans.
func (s *Store) IndexScans(r Record) (changes []records.Change, err error) {
	if r.NumberKey == nil {
		return nil, nil
	}
	for _, hash := range r.Scans() {
		key, err := s.scanKey(hash)
		if err != nil {
			return nil, err
		}
		changes = append(changes, s.index.Set(append(key, r.ID[:]...), r.ID[:]))
	}
	return changes, nil
}

// HasScan reports whether a submitted case has a scan.
func (s *Store) HasScan(hash string) (bool, error) {
	key, err := s.scanKey(hash)
	if err != nil {
		return false, err
	}
	ids, err := s.scan(key, key, 1)
	return len(ids) > 0, err
}

func factKey(id ledger.ID, fact string) []byte { return []byte(factPrefix + string(id[:]) + fact) }

// NoteFact notes a case fact that the case did not register itself, so that its closing withdraws that fact too.
func (s *Store) NoteFact(id ledger.ID, fact string, holder exchange.Dept) error {
	return s.db.Commit(s.index.Set(factKey(id, fact), []byte(holder)))
}

// NotedFacts returns the holder of each fact that was noted for a case.
func (s *Store) NotedFacts(id ledger.ID) (map[string]exchange.Dept, error) {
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

// ForgetFact removes a noted fact.
func (s *Store) ForgetFact(id ledger.ID, fact string) error {
	return s.db.Commit(s.index.Unset(factKey(id, fact)))
}

func unmarkedKey(id ledger.ID) []byte { return append([]byte(unmarkedPrefix), id[:]...) }

// AwaitsMark reports whether the closing of a case has yet to be marked on the ledger.
func (s *Store) AwaitsMark(id ledger.ID) (bool, error) {
	_, due, err := s.index.Get(unmarkedKey(id))
	return due, err
}

// NoteMarked notes that the closing of a case is marked on the ledger.
func (s *Store) NoteMarked(id ledger.ID) error { return s.db.Commit(s.index.Unset(unmarkedKey(id))) }

// CounterSystem, followed by a unit, is the calling system of that unit's counter. No configured name has a colon.
const CounterSystem = "counter:"

// IsCounter reports whether a calling system is one of the console's counters.
func IsCounter(system string) bool { return strings.HasPrefix(system, CounterSystem) }

// counterKey sorts a counter's newest case first.
func counterKey(system string, id []byte) []byte {
	key := []byte(counterPrefix + system + "\x00")
	for _, b := range id {
		key = append(key, ^b)
	}
	return key
}

// AtCounter returns at most limit cases of a counter, newest first. It starts at the id from, unless that is nil.
func (s *Store) AtCounter(system string, from []byte, limit int) ([]ledger.ID, error) {
	return s.scan(counterKey(system, nil), counterKey(system, from), limit)
}

func witnessKey(id ledger.ID) []byte { return append([]byte(witnessPrefix), id[:]...) }

// Witness returns the sealed statement of the witness of a counter's case.
func (s *Store) Witness(id ledger.ID) (sealed []byte, found bool, err error) {
	return s.index.Get(witnessKey(id))
}

// KeepWitness stores the sealed statement of a witness for as long as the case.
func (s *Store) KeepWitness(id ledger.ID, sealed []byte) error {
	return s.db.Commit(s.index.Set(witnessKey(id), sealed))
}
