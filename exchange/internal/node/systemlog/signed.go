package systemlog

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/server"
	"xinqiao/ledger"
	"xinqiao/policy/rule"
)

// A narrowing is what the operator has left of a version of the signed list. Each snapshot has one, so that only the
// next version can bring anything back.
type narrowing struct {
	Version uint64              `cbor:"1,keyasint"`
	Systems []governance.System `cbor:"2,keyasint,omitempty"` // those that differ from the list, without their endpoints
	// Endpoints are the paths of the signed endpoints that were removed or changed. The list has the rest of them.
	Endpoints []string `cbor:"3,keyasint,omitempty"`
}

// A ceiling is the most that a configuration can give.
type ceiling struct {
	version  uint64 // 0 without a signed list
	invalid  error  // then nothing is signed
	signed   map[string]governance.System
	narrowed []map[string]governance.System
	removed  []string // the paths of endpoints
}

func (c ceiling) limit(r governance.System) governance.System {
	for _, narrowed := range c.narrowed {
		if left, ok := narrowed[r.Name]; ok {
			left.Endpoints = r.Endpoints
			r = within(r, left)
		}
	}
	r.Endpoints = slices.DeleteFunc(slices.Clone(r.Endpoints),
		func(e governance.Endpoint) bool {
			return slices.Contains(c.removed, endpointPath(r.Name, e.Config.Name))
		})
	return within(r, c.signed[r.Name])
}

// ceiling needs no quorum.
func (l *Log) ceiling() (ceiling, error) {
	self := l.host.Config.Department
	list := l.host.Ledger.AppliedFact(ledger.FactSignedSystems, self)
	if list == nil {
		return ceiling{}, nil
	}
	c := ceiling{version: list.Serial}
	c.signed, c.invalid = l.verify(list)
	// The queue is read first: a snapshot leaves it only after the ledger has it.
	l.mu.Lock()
	queued, _ := l.lastQueued()
	l.mu.Unlock()
	var recorded snapshot
	if f := l.host.Ledger.AppliedFact(ledger.FactSystems, self); f != nil {
		if err := canon.Unmarshal(f.Content, &recorded); err != nil {
			return c, fmt.Errorf("read the recorded systems: %w", err)
		}
	}
	for _, n := range []narrowing{queued.Narrowing, recorded.Narrowing} {
		if n.Version == c.version {
			c.narrowed = append(c.narrowed, governance.SystemsByName(n.Systems))
			c.removed = append(c.removed, n.Endpoints...)
		}
	}
	return c, nil
}

// verify returns the systems of a list that an owner and a security administrator had signed when it was published.
func (l *Log) verify(list *ledger.Fact) (map[string]governance.System, error) {
	member := l.host.Ledger.AppliedFact(ledger.FactMember, exchange.Dept(list.Key))
	terms, err := decision.BundleTerms(l.host.Ledger.Origin(), list, member, list.Time)
	if err != nil {
		return nil, err
	}
	files, err := rule.OpenFiles(l.host.ID.Engine, list.Content, terms)
	if err != nil {
		return nil, err
	}
	systems, err := governance.DecodeSystems(files)
	return governance.SystemsByName(systems), err
}

// Limit keeps the systems within the department's signed list, if it has one.
func (l *Log) Limit(in Filtered) (Filtered, error) {
	c, err := l.ceiling()
	in.explainWithheld(admin.WithheldOnHold)
	if err != nil || c.version == 0 && c.invalid == nil {
		return in, err
	}
	out := Filtered{Holds: in.Holds, Waiting: in.Waiting, Withheld: in.Withheld, standing: in.standing,
		history: in.history}
	out.Signed.Version = c.version
	if c.invalid != nil {
		out.Signed.Invalid = c.invalid.Error()
	}
	granted := map[string]governance.System{}
	for _, s := range in.standing { // a hold takes nothing off the signed list
		granted[s.Name] = c.limit(c.signed[s.Name])
	}
	for _, s := range in.Admitted {
		wanted, err := l.rightsOf(s)
		if err != nil {
			return Filtered{}, err
		}
		limited := c.limit(wanted)
		granted[s.Name] = limited
		if !limited.Equal(wanted) {
			out.Signed.Unsigned = append(out.Signed.Unsigned, s.Name)
			s = l.restrict(s, limited)
		}
		if canCall(limited) {
			out.Admitted = append(out.Admitted, s)
		} else {
			out.Waiting = append(out.Waiting, s)
		}
	}
	out.explainWithheld(admin.WithheldUnsigned)
	out.narrowing = c.narrowing(granted)
	return out, nil
}

func (c ceiling) narrowing(granted map[string]governance.System) narrowing {
	if c.invalid != nil {
		return narrowing{} // it is not recorded over the last one, which applies again if the list does
	}
	n := narrowing{Version: c.version}
	for _, name := range slices.Sorted(maps.Keys(c.signed)) {
		signed := c.signed[name]
		left := granted[name]
		for _, e := range signed.Endpoints {
			if !slices.ContainsFunc(left.Endpoints, e.Equal) {
				n.Endpoints = append(n.Endpoints, endpointPath(name, e.Config.Name))
			}
		}
		signed.Endpoints = nil
		left.Endpoints = nil
		left.Name = name
		left.Reinstated = signed.Reinstated
		if !left.Equal(signed) {
			n.Systems = append(n.Systems, left)
		}
	}
	return n
}

// Draft returns the file that two administrators sign to admit the systems.
func (l *Log) Draft(systems []server.System) ([]byte, error) {
	c, err := l.ceiling()
	if err != nil {
		return nil, err
	}
	list := []governance.System{}
	for _, s := range systems {
		r, err := l.rightsOf(s)
		if err != nil {
			return nil, err
		}
		r.Reinstated = c.signed[r.Name].Reinstated
		if !c.limit(r).Equal(within(r, c.signed[r.Name])) {
			r.Reinstated = c.version + 1
		}
		list = append(list, r)
	}
	slices.SortFunc(list, func(a, b governance.System) int { return cmp.Compare(a.Name, b.Name) })
	return canon.Marshal(list)
}
