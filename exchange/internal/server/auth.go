package server

import (
	"bytes"
	"crypto/subtle"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/httpsig"
	"xinqiao/exchange"
)

// maxNonces bounds the signed requests of one system that may be in force at
// once: 218 a second when each is good for the longest time.
const maxNonces = 1 << 16

const howToAuthenticate = "sign the request (RFC 9421 with SM2), send the system's token as Authorization: Bearer, " +
	"or connect with its client certificate; the node's operator configures these"

const notItsConnection = "the connection did not present this system's certificate"

func stranger(msg string) *exchange.Error {
	return &exchange.Error{Kind: exchange.Unauthenticated, Code: exchange.CodeCredentials, Msg: msg, Hint: howToAuthenticate}
}

// authenticate returns the system that sent the request. Which one a request with a signature and a
// token comes from, or with one's certificate and another's token, would depend on who reads it.
// It calls admit once the credentials are verified, which for a signed request is before its body is read.
func (s *server) authenticate(
	w http.ResponseWriter, r *http.Request, known *callers, admit func(System) error,
) (System, *exchange.Error) {
	signed, bearer := httpsig.Carries(r.Header), len(r.Header.Values("Authorization")) > 0
	connected, refused := s.byCertificate(r, known)
	sys := connected
	switch {
	case refused != nil:
		return System{}, reconnect(w, refused)
	case signed && bearer:
		return System{}, stranger("the request carries an Authorization header and a signature; send one of them")
	case signed:
		sys, refused = s.bySignature(w, r, known, connected, admit)
	case bearer:
		sys, refused = s.byToken(r, known)
	case connected.Name == "":
		refused = reconnect(w,
			stranger("the request has no signature, Authorization header or known client certificate"))
	case !connected.byCertificateAlone():
		refused = stranger("the system must send its token or a signature in addition to its certificate")
	case r.Header.Get("Sec-Fetch-Site") != "":
		refused = stranger("a client certificate alone is not accepted from a browser, which presents it for any page")
	}
	switch {
	case refused != nil:
		return System{}, refused
	case !sys.over(connected):
		return System{}, reconnect(w, stranger(notItsConnection))
	case !s.cfg.Clock().Before(sys.Expires):
		expired := stranger("the system's access has expired")
		expired.Hint = "ask the node's operator to extend the system's setting expires"
		return System{}, expired
	case signed:
		return sys, nil
	}
	if err := admit(sys); err != nil {
		return System{}, exchange.AsError(err)
	}
	return sys, nil
}

// reconnect ends the connection with the refusal. A certificate is shown once, in the handshake, and a
// caller that kept the connection would never come to show the right one.
func reconnect(w http.ResponseWriter, refused *exchange.Error) *exchange.Error {
	w.Header().Set("Connection", "close")
	return refused
}

// byCertificate returns the system whose certificate the connection has shown, or the zero System.
// That the caller has its key, the handshake has proven. One that is nobody's is no error: some clients
// show what they have.
func (s *server) byCertificate(r *http.Request, known *callers) (System, *exchange.Error) {
	if r.TLS == nil || len(r.TLS.PeerCertificates) == 0 {
		return System{}, nil
	}
	shown := r.TLS.PeerCertificates[0] // of the others it has proven nothing
	i := slices.IndexFunc(known.systems, func(sys System) bool { return sys.has(shown) })
	if i < 0 {
		return System{}, nil
	}
	pinned := known.systems[i].Certificates
	shown = pinned[slices.IndexFunc(pinned, shown.Equal)] // a forwarded certificate is not parsed
	if now := s.cfg.Clock(); now.Before(shown.NotBefore) || now.After(shown.NotAfter) {
		return System{}, stranger("the system's certificate has expired or is not valid yet")
	}
	return known.systems[i], nil
}

// byToken compares with every configured system, in constant time, so that the
// time taken does not tell which one came close.
func (s *server) byToken(r *http.Request, known *callers) (System, *exchange.Error) {
	headers := r.Header.Values("Authorization")
	if len(headers) != 1 {
		return System{}, stranger("the request carries several Authorization headers")
	}
	scheme, token, _ := strings.Cut(headers[0], " ")
	if !strings.EqualFold(scheme, "Bearer") || token == "" || len(token) > 512 {
		return System{}, stranger("the Authorization header does not carry a bearer token")
	}
	hash := s.cfg.Engine.Sum([]byte(token))
	found := -1
	for i := range known.systems {
		if has := known.systems[i].TokenHash; subtle.ConstantTimeCompare(hash[:], has[:]) == 1 && has != (gm.Digest{}) {
			found = i
		}
	}
	if found < 0 {
		return System{}, stranger("the token is unknown")
	}
	if known.systems[found].Signed {
		return System{}, stranger("the system must sign its requests; its token is not accepted")
	}
	return known.systems[found], nil
}

// bySignature verifies the request with its body, which the handler then reads
// from memory.
func (s *server) bySignature(
	w http.ResponseWriter, r *http.Request, known *callers, connected System, admit func(System) error,
) (System, *exchange.Error) {
	var named System
	verifier := httpsig.Verifier{Engine: s.cfg.Engine, Host: s.cfg.Host, Replays: s.replays, Key: func(name string) (gm.PublicKey, bool) {
		// Before a nonce is noted: who has stolen the key alone could fill the system's room for them.
		named = known.byName[name]
		return named.Key, !named.Key.IsZero() && named.over(connected)
	}}
	verified, err := verifier.Verify(s.cfg.Clock(), httpsig.Received(r, "https"), func() ([]byte, error) {
		if err := admit(named); err != nil {
			return nil, err
		}
		return read(w, r)
	})
	if named.Name != "" && !named.over(connected) {
		return System{}, reconnect(w, stranger(notItsConnection))
	}
	if err != nil {
		return System{}, unverified(err)
	}
	r.Body = io.NopCloser(bytes.NewReader(verified.Body))
	return named, nil
}

// unverified gives the refusal of a signature its stable code.
func unverified(err error) *exchange.Error {
	e := (*httpsig.Error)(nil)
	if !errors.As(err, &e) {
		return exchange.AsError(err) // of reading the body
	}
	out := &exchange.Error{Kind: exchange.Unauthenticated, Code: exchange.CodeSignature, Msg: e.Msg}
	switch e.Kind {
	case httpsig.Unsigned, httpsig.UnknownKey:
		out.Code, out.Hint = exchange.CodeCredentials, howToAuthenticate
	case httpsig.Expired:
		out.Code = exchange.CodeExpired
	case httpsig.Replayed:
		out.Code = exchange.CodeReplay
	case httpsig.Later:
		out.Kind, out.Code = exchange.Unavailable, exchange.CodeBusy
	}
	return out
}

// admits refuses the word of a system to which only officers log in that a person has: one of them alone
// could then consent for anybody, and to more than a consent before two officers opens.
func (sys System) admits(channel string) error {
	if channel != "authenticated" || sys.permits(ScopePortal) {
		return nil
	}
	return &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope, Pointer: "/channel",
		Msg: "self-service requests need the scope " + string(ScopePortal)}
}

// permits reports whether the system has the scope.
func (sys System) permits(scope Scope) bool {
	if scope == anyScope {
		return !slices.Contains(sys.Scopes, ScopeBureau)
	}
	return slices.Contains(sys.Scopes, scope)
}
