// Package proxy applies the forwarding headers of trusted reverse proxies. Handlers behind it see the client's address,
// host and certificate in the request's usual fields, and never read these headers.
package proxy

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// Trust says whose forwarding headers count. The zero Trust ignores them all.
type Trust struct {
	networks   []netip.Prefix
	certHeader string
}

// New trusts the given addresses and networks. certHeader names the header with the client's certificate. It has no
// default: certificates are public, so a gateway that passed that header on would let anybody claim one.
func New(addresses []string, certHeader string) (Trust, error) {
	t := Trust{certHeader: certHeader}
	for _, text := range addresses {
		network, err := netip.ParsePrefix(text)
		if single, notSingle := netip.ParseAddr(text); notSingle == nil {
			network, err = single.Unmap().Prefix(single.Unmap().BitLen())
		}
		switch {
		case err != nil || network.Addr().Is4In6():
			return Trust{}, fmt.Errorf("trusted_proxies: %q: want an IP address, or a network like 10.1.0.0/28", text)
		case network.Bits() == 0:
			return Trust{}, fmt.Errorf("trusted_proxies: %s would trust every client: list only the gateways", text)
		case network != network.Masked():
			return Trust{}, fmt.Errorf("trusted_proxies: %s is ambiguous: write %s for one host or %s for the network",
				text, network.Addr(), network.Masked())
		}
		t.networks = append(t.networks, network)
	}
	if certHeader != "" && !httpguts.ValidHeaderFieldName(certHeader) {
		return Trust{}, fmt.Errorf("web.proxy_cert_header: %q is not a header name", certHeader)
	}
	return t, nil
}

func (t Trust) contains(a netip.Addr) bool {
	return slices.ContainsFunc(t.networks, func(network netip.Prefix) bool { return network.Contains(a) })
}

// Handler applies a trusted peer's headers before next. It refuses the request if it cannot read them.
func (t Trust) Handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if t.contains(parseAddress(r.RemoteAddr)) {
			r = r.WithContext(r.Context()) // a copy
			if err := errors.Join(t.setAddress(r), setOrigin(r), t.setCertificate(r)); err != nil {
				w.Header().Set("Connection", "close") // the body is unread
				http.Error(w, "网关转发的请求头有误，请联系运维人员。\nCheck the gateway's configuration: "+err.Error(),
					http.StatusBadRequest)
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}

// parseAddress reads an IP address with or without a port. It returns the zero Addr for anything else.
func parseAddress(text string) netip.Addr {
	withPort, _ := netip.ParseAddrPort(text)
	plain, _ := netip.ParseAddr(strings.Trim(text, "[]"))
	return cmp.Or(withPort.Addr(), plain).Unmap().WithZone("")
}

// list returns the elements of a comma-separated header, from all its lines.
func list(r *http.Request, name string) []string {
	return strings.Fields(strings.ReplaceAll(strings.Join(r.Header.Values(name), " "), ",", " "))
}

// setAddress takes the last address that is not a trusted proxy's. The client may have written any before it.
func (t Trust) setAddress(r *http.Request) error {
	for _, hop := range slices.Backward(list(r, "X-Forwarded-For")) {
		address := parseAddress(hop)
		if !address.IsValid() {
			return errors.New("X-Forwarded-For does not end with the client's IP address")
		}
		r.RemoteAddr = netip.AddrPortFrom(address, 0).String()
		if !t.contains(address) {
			break
		}
	}
	return nil
}

// setOrigin takes the first host, which is the one that the client used. Like Host, it is the client's choice, so
// signature checks still compare it with the node's names.
func setOrigin(r *http.Request) error {
	if schemes := list(r, "X-Forwarded-Proto"); len(schemes) > 0 && !strings.EqualFold(schemes[0], "https") {
		return errors.New("X-Forwarded-Proto is not https; clients must reach the gateway over an encrypted connection")
	}
	if hosts := list(r, "X-Forwarded-Host"); len(hosts) > 0 {
		if !httpguts.ValidHostHeader(hosts[0]) {
			return errors.New("X-Forwarded-Host is not a host with an optional port")
		}
		r.Host = hosts[0]
	}
	return nil
}

// setCertificate replaces the gateway's own certificate by the client's, or by none. Only Raw is set: the API compares
// bytes, so SM2 certificates work too.
func (t Trust) setCertificate(r *http.Request) error {
	if t.certHeader == "" {
		return nil
	}
	state := *cmp.Or(r.TLS, new(tls.ConnectionState)) // other requests share the connection's
	r.TLS, state.PeerCertificates = &state, nil
	der, err := decodeCertificate(strings.Join(r.Header.Values(t.certHeader), ","))
	if err != nil {
		return fmt.Errorf("%s must hold one certificate, as PEM or base64; the gateway must replace the client's value",
			t.certHeader)
	}
	if len(der) > 0 {
		state.PeerCertificates = []*x509.Certificate{{Raw: der}}
	}
	return nil
}

// decodeCertificate reads PEM that is URL-encoded or on one line, base64, and the byte sequence of RFC 9440.
func decodeCertificate(value string) ([]byte, error) {
	text, err := url.PathUnescape(value)
	if err != nil || text == "(null)" { // Apache's value for none
		return nil, err
	}
	text = strings.ReplaceAll(strings.Join(strings.Fields(text), ""), "+CERTIFICATE-", "CERTIFICATE-")
	text = strings.TrimSuffix(strings.TrimPrefix(text, "-----BEGINCERTIFICATE-----"), "-----ENDCERTIFICATE-----")
	return base64.StdEncoding.DecodeString(strings.Trim(text, ":"))
}
