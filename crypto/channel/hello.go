package channel

import (
	"fmt"
	"slices"

	"github.com/tjfoc/gmsm/gmtls"
	"golang.org/x/crypto/cryptobyte"
)

const (
	maxSessionID           = 32
	extensionSessionTicket = 35
	extensionRenegotiation = 0xff01
)

// checkClientHello wants version 0x0101, no session, and our suite and no compression among the offers.
//
// Both sides hash the hello, so the guard cannot remove the other offers. gmtls ignores them because serverConfig has
// one suite, and no tickets, protocols, server names or stapled responses. FuzzClientHello holds it to that.
func checkClientHello(_ *guard, body []byte) error {
	in := cryptobyte.String(body)
	var version uint16
	var session, suites, compression cryptobyte.String
	if !in.ReadUint16(&version) || !in.Skip(32) || !in.ReadUint8LengthPrefixed(&session) ||
		!in.ReadUint16LengthPrefixed(&suites) || len(suites)%2 != 0 || !in.ReadUint8LengthPrefixed(&compression) {
		return malformed("ClientHello")
	}
	switch {
	case version != gmtls.VersionGMSSL:
		return fmt.Errorf("%w: version %#04x offered", ErrProtocol, version)
	case !offersSuite(suites) || !slices.Contains(compression, 0):
		return fmt.Errorf("%w: suite ECC_SM4_CBC_SM3 without compression is not offered", ErrProtocol)
	case !session.Empty():
		return fmt.Errorf("%w: the client tries to resume a session", ErrProtocol)
	case in.Empty():
		return nil
	}
	return checkExtensions(in)
}

func offersSuite(suites cryptobyte.String) bool {
	var id uint16
	for suites.ReadUint16(&id) {
		if id == suite {
			return true
		}
	}
	return false
}

// checkExtensions lets a client announce tickets and renegotiation, but not use them.
func checkExtensions(in cryptobyte.String) error {
	var list cryptobyte.String
	if !in.ReadUint16LengthPrefixed(&list) || !in.Empty() {
		return malformed("ClientHello")
	}
	seen := map[uint16]bool{}
	for !list.Empty() {
		var id uint16
		var data cryptobyte.String
		if !list.ReadUint16(&id) || !list.ReadUint16LengthPrefixed(&data) || seen[id] {
			return malformed("or repeated extension")
		}
		seen[id] = true
		if id == extensionSessionTicket && !data.Empty() || id == extensionRenegotiation && string(data) != "\x00" {
			return fmt.Errorf("%w: the client tries to resume or renegotiate a session", ErrProtocol)
		}
	}
	return nil
}

// checkServerHello allows no extension, because we offer none. A session ID resumes nothing, for the same reason.
func checkServerHello(_ *guard, body []byte) error {
	in := cryptobyte.String(body)
	var version, id uint16
	var session cryptobyte.String
	var compression uint8
	if !in.ReadUint16(&version) || !in.Skip(32) || !in.ReadUint8LengthPrefixed(&session) ||
		len(session) > maxSessionID || !in.ReadUint16(&id) || !in.ReadUint8(&compression) || !in.Empty() {
		return malformed("ServerHello")
	}
	if version != gmtls.VersionGMSSL || id != suite || compression != 0 {
		return fmt.Errorf("%w: version %#04x and suite %#04x chosen", ErrProtocol, version, id)
	}
	return nil
}
