package server

import (
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/endpoint"
	"xinqiao/exchange/internal/core/fair"
)

// Scope is what a system may use the API for.
type Scope string

// The scopes.
const (
	ScopeExchange   Scope = "exchange"   // ask, and read own answers
	ScopeConsent    Scope = "consent"    // register and withdraw authority records
	ScopePortal     Scope = "portal"     // with consent: say that the person has logged in to it themselves
	ScopeDuty       Scope = "duty"       // register statutory duties and court orders, for which nobody is asked
	ScopeEmergency  Scope = "emergency"  // declare emergencies
	ScopeCatalogue  Scope = "catalogue"  // read the catalogue
	ScopeLedger     Scope = "ledger"     // search the ledger, take evidence, read flags and reviews
	ScopeNotice     Scope = "notice"     // tell people what was asked about them, whichever system asked, and ask them about consents
	ScopeDisposal   Scope = "disposal"   // see what may not be kept any longer, and certify that it was disposed of
	ScopeLicence    Scope = "licence"    // issue electronic licences, and say how they stand
	ScopeCorrection Scope = "correction" // file and answer corrections, and see those of all systems
)

// System is one department system that may call the API. It has a token, a key,
// certificates, or several of these. The zero System is refused.
type System struct {
	Name      string       // appears in logs and is given to the broker; the keyid of its signatures
	TokenHash gm.Digest    // SM3 of the bearer token; the token itself is held nowhere
	Key       gm.PublicKey // with which its signed requests verify
	Signed    bool         // the token is not accepted: the system must sign
	Scopes    []Scope      //
	Expires   time.Time    // required: a credential without an end is not accepted
	Rate      int          // requests a second; 0: as many as there is room for
	// Certificates are its TLS client certificates, as they are: no CA is believed. Where there are any,
	// each request comes over a connection that has shown one, and with token or signature too if the
	// system has those.
	Certificates []*x509.Certificate
	// Unit is the part of the department whose system it is; "" is the department itself.
	Unit exchange.Unit
	// Endpoints are its prepared requests. They give it no right that its scopes do not.
	Endpoints []exchange.Endpoint
	// WithheldEndpoints are configured but not in force, such as those that the signed list of systems lacks. A call to
	// one is refused in the endpoint's own format.
	WithheldEndpoints []exchange.Endpoint
}

// Ends returns when the system cannot call any more: at its expiry, or with its last certificate.
func (sys System) Ends() time.Time {
	if len(sys.Certificates) == 0 {
		return sys.Expires
	}
	last := slices.MaxFunc(sys.Certificates, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
	if last.NotAfter.Before(sys.Expires) {
		return last.NotAfter
	}
	return sys.Expires
}

// NeedsBoth reports a system that has to show a certificate, and its token or signature too.
func (sys System) NeedsBoth() bool { return len(sys.Certificates) > 0 && !sys.byCertificateAlone() }

// byCertificateAlone reports a system that has nothing to put into a request.
func (sys System) byCertificateAlone() bool { return sys.TokenHash == gm.Digest{} && sys.Key.IsZero() }

func (c Config) checkSystem(sys System) error {
	switch {
	case !exchange.Dept(sys.Name).Valid():
		return errors.New("the name is malformed (want 2 to 32 of a-z, 0-9, -)")
	case sys.byCertificateAlone() && len(sys.Certificates) == 0:
		return errors.New("it has no token hash, no key and no certificate")
	case sys.Signed && sys.Key.IsZero():
		return errors.New("it must sign and has no key")
	case !sys.Key.IsZero() && c.Host == nil:
		return errors.New("it has a key, and Host is missing")
	case sys.Expires.IsZero():
		return errors.New("it has no expiry")
	case sys.Unit != "" && c.Unit == nil:
		return errors.New("it belongs to a unit, but Unit is missing")
	}
	if _, err := endpointsOf(sys); err != nil {
		return err
	}
	for _, scope := range sys.Scopes {
		switch scope {
		case ScopeExchange, ScopeConsent, ScopePortal, ScopeDuty, ScopeCatalogue, ScopeLedger, ScopeNotice:
		case ScopeEmergency, ScopeCorrection, ScopeDisposal, ScopeLicence, ScopeChange, ScopeBlock:
			if sys.Unit != "" {
				return fmt.Errorf("the scope %q is not available to a unit's system: remove the scope or the unit",
					scope)
			}
		case ScopeBureau:
			if len(sys.Scopes) > 1 || sys.Unit != "" {
				return errors.New(`a system with the scope "bureau" can have no other scope, and no unit`)
			}
		default:
			return fmt.Errorf("unknown scope %q", scope)
		}
	}
	return nil
}

// shares returns what two systems have in common that has to be one's own, or "". The ledger could not
// say which of them has asked, and to take out one would leave it a way in.
func (sys System) shares(other System) string {
	switch {
	case sys.Name == other.Name:
		return "name"
	case sys.TokenHash == other.TokenHash && sys.TokenHash != gm.Digest{}:
		return "token"
	case sys.Key == other.Key && !sys.Key.IsZero():
		return "key"
	case slices.ContainsFunc(sys.Certificates, other.hasKeyOf):
		return "key in a certificate"
	}
	return ""
}

func (sys System) has(c *x509.Certificate) bool {
	return slices.ContainsFunc(sys.Certificates, c.Equal)
}

func (sys System) hasKeyOf(c *x509.Certificate) bool {
	return slices.ContainsFunc(sys.Certificates, func(own *x509.Certificate) bool {
		return slices.Equal(own.RawSubjectPublicKeyInfo, c.RawSubjectPublicKeyInfo)
	})
}

// over reports whether the system may call over a connection that has shown the certificate of
// connected, which is the zero System for none.
func (sys System) over(connected System) bool {
	return connected.Name == sys.Name || connected.Name == "" && len(sys.Certificates) == 0
}

// callers are the systems that may call at one time. Nothing in it changes: a request is judged by
// one of these from its beginning to its end.
type callers struct {
	systems []System
	byName  map[string]System
	issuers *x509.CertPool            // see Handler.Issuers
	units   map[exchange.Unit]*server // what serves the systems of each, "" being the department

	endpoints map[string]*endpoint.Endpoint // by path
}

// Admit makes systems the ones that may call, in the place of all before. Requests that begin after
// it has returned go by them, on connections that are open already too; those under way end as they
// began. Used nonces and rates are remembered. After an error, which names the system, nothing has changed.
func (h *Handler) Admit(systems []System) error {
	if err := h.CheckSystems(systems); err != nil {
		return err
	}
	s, before := h.server, h.callers.Load()
	next := &callers{systems: slices.Clone(systems), byName: map[string]System{}, issuers: issuersOf(systems), units: map[exchange.Unit]*server{"": s}}
	next.endpoints = map[string]*endpoint.Endpoint{}
	for _, sys := range systems {
		next.byName[sys.Name] = sys
		endpoints, _ := endpointsOf(sys) // checked above
		for _, e := range endpoints {
			next.endpoints[endpoint.Path(sys.Name, e.Name)] = e
		}
		if kept := before.units[sys.Unit]; kept != nil { // with the places that its requests hold
			next.units[sys.Unit] = kept
		} else if next.units[sys.Unit] == nil {
			next.units[sys.Unit] = s.confined(sys.Unit)
		}
	}
	h.callers.Store(next)
	return nil
}

// CheckSystems returns the error with which Admit would refuse the systems.
func (h *Handler) CheckSystems(systems []System) error {
	for i, sys := range systems {
		if err := h.server.cfg.checkSystem(sys); err != nil {
			return fmt.Errorf("system %q: %w", sys.Name, err)
		}
		for _, other := range systems[:i] {
			if what := sys.shares(other); what != "" {
				return fmt.Errorf("system %q has the same %s as %q: give each its own", sys.Name, what, other.Name)
			}
		}
	}
	return nil
}

// Systems returns those that may call now.
func (h *Handler) Systems() []System { return slices.Clone(h.callers.Load().systems) }

// Issuers returns the names by which a TLS server asks for the systems' certificates (RFC 8446
// section 4.2.4), or nil while no system has one. Asked for just any, a browser would have every officer choose
// among their own. The pool has names without keys, and verifies nothing.
func (h *Handler) Issuers() *x509.CertPool { return h.callers.Load().issuers }

func issuersOf(systems []System) (names *x509.CertPool) {
	for _, sys := range systems {
		for _, c := range sys.Certificates {
			if names == nil {
				names = x509.NewCertPool()
			}
			names.AddCert(&x509.Certificate{Raw: c.RawIssuer, RawSubject: c.RawIssuer})
		}
	}
	return names
}

// confined returns the same for the systems of a unit, with what these reach.
func (s *server) confined(unit exchange.Unit) *server {
	one, u := *s, s.cfg.Unit(unit)
	one.cfg.Exchanges, one.cfg.Authorities, one.cfg.Ledger, one.cfg.Notices = u, u, u, u
	one.unitPlaces = newRequestPool(s.cfg.MaxInFlight/4, s.cfg.MaxInFlight/4)
	files := max(1, s.cfg.MaxInFlight/16)
	one.files = append([]*fair.Pool{fair.NewPool(fair.Limits{Places: files, Share: files, Reserved: 1})}, s.files...)
	return &one
}
