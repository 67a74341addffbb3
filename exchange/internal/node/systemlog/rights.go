package systemlog

import (
	"crypto/x509"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/server"
)

func (l *Log) fingerprint(public []byte) governance.Fingerprint {
	sum := l.host.ID.Engine.Sum(public)
	return governance.Fingerprint(sum[:])
}

// rightsOf describes a configured system. The gateways are those of the running node: they change only at a start.
func (l *Log) rightsOf(s server.System) (governance.System, error) {
	r := governance.System{Name: s.Name, Expires: s.Expires.Unix(), Rate: s.Rate, Unit: s.Unit}
	r.Endpoints = l.signedForms(s.Endpoints)
	for _, scope := range slices.Compact(slices.Sorted(slices.Values(s.Scopes))) {
		r.Scopes = append(r.Scopes, string(scope))
	}
	if s.TokenHash != (gm.Digest{}) && !s.Signed {
		tag, err := l.host.ID.Keys.LocalTag("system token", s.TokenHash[:])
		if err != nil {
			return r, err
		}
		r.Token = governance.Fingerprint(tag[:])
	}
	if !s.Key.IsZero() {
		r.Key = l.fingerprint(s.Key.Bytes())
	}
	for _, c := range s.Certificates {
		r.Certificates = append(r.Certificates, l.fingerprint(c.Raw))
	}
	if !hasTokenOrKey(r) && l.host.Config.Web.ProxyCertHeader != "" {
		r.Gateways = l.host.Config.TrustedProxies
	}
	return r, nil
}

// restrict returns a configured system with only the given part of its rights.
func (l *Log) restrict(s server.System, r governance.System) server.System {
	if r.Token == (governance.Fingerprint{}) && !s.Signed {
		s.TokenHash = gm.Digest{}
	}
	if r.Key == (governance.Fingerprint{}) {
		s.Key = gm.PublicKey{}
	}
	s.Certificates = slices.DeleteFunc(slices.Clone(s.Certificates),
		func(c *x509.Certificate) bool { return !slices.Contains(r.Certificates, l.fingerprint(c.Raw)) })
	s.Scopes = slices.DeleteFunc(slices.Clone(s.Scopes),
		func(scope server.Scope) bool { return !slices.Contains(r.Scopes, string(scope)) })
	s.Expires = time.Unix(r.Expires, 0).UTC()
	s.Rate = r.Rate
	s.Unit = r.Unit
	return keepEndpoints(s, func(e exchange.Endpoint) bool {
		return slices.ContainsFunc(r.Endpoints, governance.EndpointOf(l.host.ID.Engine, e).Equal)
	})
}

func hasTokenOrKey(r governance.System) bool {
	return r.Token != governance.Fingerprint{} || r.Key != governance.Fingerprint{}
}

func canCall(r governance.System) bool { return hasTokenOrKey(r) || len(r.Certificates) > 0 }

// within returns the part of r that limit allows. A caller shows up to two factors: a token or a signature, and a
// certificate. Requiring a further factor is allowed. Dropping one would let more callers in, so it leaves no
// credential.
func within(r, limit governance.System) governance.System {
	r.Scopes = common(r.Scopes, limit.Scopes)
	r.Expires = min(r.Expires, limit.Expires)
	r.Rate = min(r.Rate, limit.Rate)
	r.Unit = limit.Unit
	r.Endpoints = slices.DeleteFunc(slices.Clone(r.Endpoints),
		func(e governance.Endpoint) bool { return !slices.ContainsFunc(limit.Endpoints, e.Equal) })
	allowed := canCall(limit) && len(common(r.Gateways, limit.Gateways)) == len(r.Gateways)
	if hasTokenOrKey(limit) {
		if r.Token != limit.Token {
			r.Token = governance.Fingerprint{}
		}
		if r.Key != limit.Key {
			r.Key = governance.Fingerprint{}
		}
		allowed = allowed && hasTokenOrKey(r)
	}
	if len(limit.Certificates) > 0 {
		r.Certificates = common(r.Certificates, limit.Certificates)
		allowed = allowed && len(r.Certificates) > 0
	}
	if !allowed {
		r.Token = governance.Fingerprint{}
		r.Key = governance.Fingerprint{}
		r.Certificates = nil
	}
	return r
}

func common[T comparable](list, allowed []T) []T {
	return slices.DeleteFunc(slices.Clone(list), func(v T) bool { return !slices.Contains(allowed, v) })
}
