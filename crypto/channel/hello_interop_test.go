package channel

import (
	"bytes"
	"encoding/hex"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
)

// standardOffers are the ends of ClientHellos: suites, compression methods and extensions.
func standardOffers(t testing.TB) map[string][]byte {
	offers := map[string][]byte{}
	for name, text := range map[string]string{
		"gotlcp":                 "0008 e053 e013 e051 e011 0100 0010 000a000400020029 000d000400020704",
		"ECDHE first":            "0004 e011 e013 0100",
		"compression":            "0002 e013 020100 0000",
		"ticket, EtM, EMS, SCSV": "0004 e013 00ff 0100 000c 00230000 00160000 00170000",
		"SNI, ALPN":              "0002 e013 0100 0013 00000006000400000178 001000050003026832",
		"OCSP, NPN, SCT":         "0002 e013 0100 0011 000500050100000000 33740000 00120000",
		"RFC 5746, unknown":      "0002 e013 0100 000a ff01000100 7a7a000101",
	} {
		offer, err := hex.DecodeString(strings.ReplaceAll(text, " ", ""))
		if err != nil {
			t.Fatal(err)
		}
		offers[name] = offer
	}
	return offers
}

// acceptsOffer sends a hello. If the endpoint accepts it, the response must be that of the one handshake.
func acceptsOffer(t *testing.T, e *Endpoint, offer []byte) bool {
	body := slices.Concat([]byte{1, 1}, make([]byte, 32+1), offer)
	n := len(body)
	head := []byte{recordHandshake, 1, 1, byte((n + 4) >> 8), byte(n + 4), msgClientHello, 0, byte(n >> 8), byte(n)}
	peer := &tape{Reader: bytes.NewReader(append(head, body...))}
	_, err := e.handshake(&attempt{Conn: peer}, "", false)
	response := peer.written.Bytes()
	if !errors.Is(err, io.ErrUnexpectedEOF) {
		if len(response) == 0 || response[0] != recordAlert { // a panic sends none
			t.Fatalf("refused with %x: %v", response, err)
		}
		return false
	}
	var types []byte
	for len(response) > 0 {
		end := headerLen + int(response[3])<<8 + int(response[4])
		message := response[headerLen:end]
		response = response[end:]
		types = append(types, message[0])
		if message[0] != msgServerHello {
			continue
		}
		const emptyRenegotiation = "0005ff01000100"
		choice := hex.EncodeToString(message[4+2+32:])
		if strings.TrimSuffix(choice, emptyRenegotiation) != "00e01300" {
			t.Errorf("the server chose %s", choice)
		}
	}
	want := []byte{msgServerHello, msgCertificate, msgServerKeyExchange, msgCertificateRequest, msgServerHelloDone}
	if !bytes.Equal(types, want) {
		t.Errorf("the server sent the messages %v", types)
	}
	return true
}

func TestStandardHellos(t *testing.T) {
	t.Parallel()
	e, _, _ := fuzzed(t, GMTLS)
	for name, offer := range standardOffers(t) {
		if !acceptsOffer(t, e, offer) {
			t.Errorf("%s: refused", name)
		}
	}
	for size, valid := range map[byte]bool{0: true, 32: true, 33: false} {
		hello := slices.Concat([]byte{1, 1}, make([]byte, 32), []byte{size}, make([]byte, size), []byte{0xe0, 0x13, 0})
		if err := checkServerHello(nil, hello); (err == nil) != valid {
			t.Errorf("a server's session ID of %d bytes: %v", size, err)
		}
	}
}

// FuzzClientHello checks that no offer changes what the server negotiates.
func FuzzClientHello(f *testing.F) {
	e, _, _ := fuzzed(f, GMTLS)
	for _, offer := range standardOffers(f) {
		f.Add(offer)
	}
	f.Fuzz(func(t *testing.T, offer []byte) { acceptsOffer(t, e, offer[:min(len(offer), maxPlaintext)]) })
}
