package systemlog

import (
	"cmp"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/server"
)

// An endpointTag records one endpoint in a snapshot.
type endpointTag struct {
	Name string  `cbor:"1,keyasint"`
	Tag  [8]byte `cbor:"2,keyasint"` // changes with any part of its configuration
}

func tagOf(e exchange.Endpoint) endpointTag {
	sum := gm.Emmansun().Sum(canon.MustMarshal(e))
	return endpointTag{Name: e.Name, Tag: [8]byte(sum[:])}
}

func tagsOf(endpoints []exchange.Endpoint) (tags []endpointTag) {
	for _, e := range endpoints {
		tags = append(tags, tagOf(e))
	}
	slices.SortFunc(tags, func(a, b endpointTag) int { return cmp.Compare(a.Name, b.Name) })
	return tags
}

// keepEndpoints returns a system that withholds the endpoints for which keep is false.
func keepEndpoints(s server.System, keep func(exchange.Endpoint) bool) server.System {
	all := s.Endpoints
	s.Endpoints = nil
	s.WithheldEndpoints = slices.Clone(s.WithheldEndpoints)
	for _, e := range all {
		if keep(e) {
			s.Endpoints = append(s.Endpoints, e)
		} else {
			s.WithheldEndpoints = append(s.WithheldEndpoints, e)
		}
	}
	return s
}

// explainWithheld gives a reason to the withheld endpoints that have none yet.
func (f *Filtered) explainWithheld(reason admin.WithheldReason) {
	for _, s := range f.Admitted {
		for _, e := range s.WithheldEndpoints {
			if f.WhyWithheld(s.Name, e.Name) == "" {
				f.Withheld = append(f.Withheld, admin.WithheldEndpoint{System: s.Name, Name: e.Name, Reason: reason})
			}
		}
	}
}

// WhyWithheld returns why an endpoint of an admitted system is not served, or "" if it is.
func (f *Filtered) WhyWithheld(system, endpoint string) admin.WithheldReason {
	for _, w := range f.Withheld {
		if w.System == system && w.Name == endpoint {
			return w.Reason
		}
	}
	return ""
}

func (l *Log) signedForms(endpoints []exchange.Endpoint) (list []governance.Endpoint) {
	for _, e := range endpoints {
		list = append(list, governance.EndpointOf(l.host.ID.Engine, e))
	}
	slices.SortFunc(list, func(a, b governance.Endpoint) int { return cmp.Compare(a.Config.Name, b.Config.Name) })
	return list
}

// endpointPath names an endpoint among those of all systems.
func endpointPath(system, endpoint string) string { return system + "/" + endpoint }
