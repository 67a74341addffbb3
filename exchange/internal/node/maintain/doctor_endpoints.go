package maintain

import (
	"slices"

	"xinqiao/exchange/internal/core/endpoint"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/exchange/internal/node/systemlog"
)

// The reasons for findings about endpoints. Each has its own remedy.
const (
	ReasonEndpointItem      Reason = "endpoint-item"
	ReasonEndpointRule      Reason = "endpoint-rule"
	ReasonEndpointGrant     Reason = "endpoint-grant"
	ReasonEndpointStaff     Reason = "endpoint-staff"
	ReasonEndpointScope     Reason = "endpoint-scope"
	ReasonEndpointUnchecked Reason = "endpoint-unchecked"
)

// uncheckedEndpoints reports every configured endpoint as unknown.
func (d *doctor) uncheckedEndpoints() { d.endpoints(governance.Snapshot{}, nil) }

// endpoints reports on each endpoint in the file. The node's result counts only if it has loaded the same one.
func (d *doctor) endpoints(s governance.Snapshot, holdings overview.Holdings) {
	for _, system := range d.cfg.Systems {
		if _, err := endpoint.NewAll(system.Endpoints); err != nil {
			d.add("endpoint", FindingFail, ReasonConfig, "system "+system.Name+": "+err.Error())
			continue
		}
		for _, e := range system.Endpoints {
			id, version := systemlog.Identify(system.Name, e)
			i := slices.IndexFunc(s.Endpoints, func(u impact.Use) bool {
				return u.Owner == d.cfg.Department && u.ID == id && u.Call.Version == version
			})
			switch {
			case i < 0:
				d.add("endpoint", FindingWarn, ReasonEndpointUnchecked, id)
			case len(s.Endpoints[i].Faults) == 0:
				d.endpointData(s.Endpoints[i], holdings)
			default:
				d.brokenEndpoint(s, s.Endpoints[i])
			}
		}
	}
}

// brokenEndpoint adds one finding for each remedy.
func (d *doctor) brokenEndpoint(s governance.Snapshot, u impact.Use) {
	var reasons []Reason
	faults := map[Reason][]impact.Fault{}
	for _, f := range u.Faults {
		why := endpointReason(f.Cause)
		if (why == ReasonEndpointRule || why == ReasonEndpointGrant) && notInCatalogue(u, f) {
			continue // nobody could permit it
		}
		if faults[why] == nil {
			reasons = append(reasons, why)
		}
		faults[why] = append(faults[why], f)
	}
	for _, why := range reasons {
		u.Faults = faults[why]
		texts := s.Describe([]impact.Use{u})
		f := Finding{Check: "endpoint", State: FindingFail, Reason: why, Value: texts[0].EN, ValueZH: texts[0].ZH}
		if why == ReasonRestoreHold { // the configuration may well be right
			f.State = FindingWarn
		}
		d.found = append(d.found, f)
	}
}

// notInCatalogue reports whether the catalogue lacks the item, or the field or parameter that a fault is about.
func notInCatalogue(u impact.Use, f impact.Fault) bool {
	return slices.ContainsFunc(u.Faults, func(other impact.Fault) bool {
		lacksPart := other.Cause == impact.NoField || other.Cause == impact.UnknownParam
		return other.Cause == impact.NoItem || other.Cause == impact.NotPerSubject || lacksPart && other.Code == f.Code
	})
}

func endpointReason(cause impact.Cause) Reason {
	switch cause {
	case impact.NoRule, impact.NoRuleField, impact.NoRuleMatter, impact.NoRuleBasis, impact.NoRuleStatute,
		impact.NoRuleParam, impact.NeedsSignature:
		return ReasonEndpointRule
	case impact.NoGrant, impact.NoGrantField:
		return ReasonEndpointGrant
	case impact.Restricted, impact.NoRolls, impact.NoStaff, impact.NoUnitStaff:
		return ReasonEndpointStaff
	case impact.NoScope:
		return ReasonEndpointScope
	case impact.Unsigned:
		return ReasonUnsignedSystem
	case impact.OnHold:
		return ReasonRestoreHold
	}
	return ReasonEndpointItem
}
