package systemlog

import (
	"context"
	"encoding/hex"
	"maps"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/endpoint"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/exchange/internal/core/memo"
	"xinqiao/exchange/internal/server"
	"xinqiao/ledger"
)

// Identify returns the ID and the Call.Version that an endpoint has as an impact.Use.
func Identify(system string, e exchange.Endpoint) (id, version string) {
	tag := tagOf(e).Tag
	return endpointPath(system, e.Name), hex.EncodeToString(tag[:])
}

// Uses lists the endpoints of the admitted systems, with the faults that only this node knows.
func (f *Filtered) Uses(self exchange.Dept) (uses []impact.Use, err error) {
	causes := map[admin.WithheldReason]impact.Cause{
		admin.WithheldUnsigned: impact.Unsigned, admin.WithheldOnHold: impact.OnHold}
	for _, s := range f.Admitted {
		for _, config := range slices.Concat(s.Endpoints, s.WithheldEndpoints) {
			u, err := ownUse(self, s, config)
			if err != nil {
				return nil, err
			}
			if reason := f.WhyWithheld(s.Name, config.Name); reason != "" {
				u.Faults = append(u.Faults, impact.Fault{Cause: causes[reason]})
			}
			uses = append(uses, u)
		}
	}
	return uses, nil
}

func ownUse(self exchange.Dept, s server.System, config exchange.Endpoint) (impact.Use, error) {
	e, err := endpoint.New(config)
	if err != nil {
		return impact.Use{}, err
	}
	id, version := Identify(s.Name, config)
	u := impact.OfEndpoint(self, id, s.Unit, config)
	needs := e.Needs()
	u.Call.Version = version
	u.Call.Name = needs.Name
	u.Call.Params = needs.Params
	u.Call.MoreParams = needs.MoreParams
	u.Call.Dates = needs.Dates
	u.Call.Numbers = needs.Numbers
	u.Call.OneRow = needs.OneRow
	scopes := []server.Scope{server.ScopeExchange}
	if slices.Contains(u.Bases, exchange.BasisStatutoryDuty) {
		scopes = append(scopes, server.ScopeDuty)
	}
	for _, scope := range scopes {
		if !slices.Contains(s.Scopes, scope) {
			u.Faults = append(u.Faults, impact.Fault{Cause: impact.NoScope, Code: string(scope)})
		}
	}
	return u, nil
}

// A listVersion is the ledger's version of a signed list, and of the membership by which it is verified.
type listVersion struct{ list, member uint64 }

// SignedUses lists the endpoints that other departments have signed and not removed since: all of them, or those that
// request this department's items.
func (l *Log) SignedUses(ctx context.Context, all bool) (uses []impact.Use, err error) {
	self := l.host.Config.Department
	type department struct{ list, member, recorded *ledger.Fact }
	var others []department
	err = l.host.Ledger.Read(ctx, func(v *ledger.View) error {
		for _, list := range v.All(ledger.FactSignedSystems) {
			if member := v.Fact(ledger.FactMember, list.Key); list.Key != string(self) && member.In(v.Now()) {
				others = append(others, department{list, member, v.Fact(ledger.FactSystems, list.Key)})
			}
		}
		return nil
	})
	for _, d := range others {
		signed := l.verifyOnce(d.list, d.member)
		removed := removedEndpoints(d.list, d.recorded)
		for _, name := range slices.Sorted(maps.Keys(signed)) {
			for _, e := range signed[name].Endpoints {
				path := endpointPath(name, e.Config.Name)
				if (all || e.Config.Holder == self) && !slices.Contains(removed, path) {
					uses = append(uses, impact.OfEndpoint(exchange.Dept(d.list.Key), path, signed[name].Unit, e.Config))
				}
			}
		}
	}
	return uses, err
}

// verifyOnce returns no systems for an invalid list, which admits none at its own node either.
func (l *Log) verifyOnce(list, member *ledger.Fact) map[string]governance.System {
	version := listVersion{list.Version, member.Version}
	signed, _ := memo.Get(&l.lists, version, func() (map[string]governance.System, int, error) {
		signed, _ := l.verify(list)
		return signed, len(list.Content), nil
	})
	return signed
}

// removedEndpoints returns the paths of a list's endpoints that a department's last snapshot records as removed.
func removedEndpoints(list, recorded *ledger.Fact) []string {
	var snap snapshot
	if recorded == nil || canon.Unmarshal(recorded.Content, &snap) != nil || snap.Narrowing.Version != list.Serial {
		return nil
	}
	return snap.Narrowing.Endpoints
}
