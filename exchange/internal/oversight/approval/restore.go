package approval

import (
	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/staff"
	"xinqiao/policy/rule"
)

// Staff is what only the configuration, and no signed roster, says about some operators.
type Staff map[exchange.Operator]struct {
	Name string     `cbor:"1,keyasint"`
	Ties staff.Ties `cbor:"2,keyasint"`
}

// staffBefore has the operators whom the waiting version of the roster has edited, as they were. Without it, a person
// whose removal is discarded would come back without their name and their declared relatives.
type staffBefore struct {
	Version uint64 `cbor:"1,keyasint"`
	Staff   Staff  `cbor:"2,keyasint"`
}

const beforeKey = "before/roster"

func (s *Service) staffBefore(c Change) (Staff, error) {
	b, _, err := s.before.Get([]byte(beforeKey))
	if c.Kind != rule.KindRoster || b.Version != c.Version {
		return Staff{}, err
	}
	return b.Staff, err
}

// noteBefore is called before an edit is written.
func (s *Service) noteBefore(c Change) error {
	if c.edit.Before == nil || c.Version == 0 { // an edit without a version takes effect at once
		return nil
	}
	known, err := s.staffBefore(c)
	if err != nil {
		return err
	}
	for id, was := range c.edit.Before {
		if _, edited := known[id]; !edited {
			known[id] = was
		}
	}
	return s.before.Put([]byte(beforeKey), staffBefore{c.Version, known})
}

// forgetBefore is called once a change is published or discarded.
func (s *Service) forgetBefore(kind rule.Kind) error {
	if kind != rule.KindRoster {
		return nil
	}
	return s.before.Delete([]byte(beforeKey))
}

// restore undoes an unsigned change in the files.
func (s *Service) restore(c Change) error {
	before, err := s.staffBefore(c)
	if err != nil {
		return err
	}
	if err := s.cfg.Restore(c.next, c.Roster, before); err != nil {
		return err
	}
	return s.forgetBefore(c.Kind)
}
