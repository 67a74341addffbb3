package verify

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"
	"unicode/utf16"
	"unicode/utf8"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// Formats of the two files.
const (
	formatEvidence = "xinqiao-evidence/1"
	FormatTrust    = "xinqiao-trust/1"
)

// Trust is what a verifier takes as given. It comes from the sharing authority
// by a way of its own, never together with the evidence.
type Trust struct {
	Format    string   `json:"format"`
	Origin    string   `json:"origin"`    // of the ledger
	Root      []byte   `json:"root"`      // DER of the certificate that all others chain to, base64
	Authority string   `json:"authority"` // fingerprint (SM3, hexadecimal) of the authority's signing certificate
	Members   []Member `json:"members"`
	Quorum    int      `json:"quorum"` // departments that must have cosigned a tree head
	// Joined are members that were admitted later or are not witnesses. Their signatures are valid, but do not count
	// towards Quorum.
	Joined []Member `json:"joined,omitempty"`
}

// Member is one department that may sign.
type Member struct {
	Dept         exchange.Dept `json:"dept"`
	Name         string        `json:"name"`         // as people call it
	Certificates []string      `json:"certificates"` // fingerprints of its signing certificates, older ones too
}

// Fingerprint identifies a certificate in trust and evidence files: SM3 of its
// DER, hexadecimal.
func Fingerprint(e gm.Engine, der []byte) string {
	d := e.Sum(der)
	return hex.EncodeToString(d[:])
}

// ParseTrust reads a trust file, also one that an editor has saved with a byte order mark or as UTF-16. What is wrong
// with it is a *Failure with ReasonTrust.
func ParseTrust(b []byte) (Trust, error) {
	var t Trust
	b = asUTF8(b)
	if bad := exchange.CheckUTF8(b); bad != nil && (bad.UTF16 || !utf8.Valid(b)) {
		return Trust{}, fail(ReasonTrust, "", "the trust file is damaged or %s", bad.Reason())
	}
	if err := strictJSON(b, &t); err != nil {
		return Trust{}, fail(ReasonTrust, "", "not a trust file as issued by the sharing authority: %w", err)
	}
	if err := t.check(); err != nil {
		return Trust{}, fail(ReasonTrust, "", "%w", err)
	}
	return t, nil
}

// asUTF8 removes a byte order mark, and converts well-formed UTF-16 that begins with one.
func asUTF8(file []byte) []byte {
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		if len(file) < 2 || len(file)%2 != 0 || order.Uint16(file) != 0xfeff {
			continue
		}
		units := make([]uint16, len(file)/2)
		for i := range units {
			units[i] = order.Uint16(file[2*i:])
		}
		if text := utf16.Decode(units); slices.Equal(utf16.Encode(text), units) { // no surrogate was replaced
			return []byte(string(text[1:]))
		}
	}
	return exchange.Typed(file)
}

// Encode returns the trust file.
func (t Trust) Encode() ([]byte, error) {
	t.Format = FormatTrust
	if err := t.check(); err != nil {
		return nil, err
	}
	return indentJSON(t)
}

func (t Trust) check() error {
	switch {
	case t.Format != FormatTrust:
		return fmt.Errorf("format %q: want %q", t.Format, FormatTrust)
	case t.Origin == "" || len(t.Root) == 0 || !validFingerprint(t.Authority):
		return errors.New("origin, root or authority is missing or malformed")
	case t.Quorum < 1 || t.Quorum > len(t.Members):
		return fmt.Errorf("invalid quorum: %d of %d members", t.Quorum, len(t.Members))
	}
	seen := map[exchange.Dept]bool{}
	for _, m := range slices.Concat(t.Members, t.Joined) {
		if !m.Dept.Valid() || m.Dept == exchange.Authority || seen[m.Dept] || len(m.Certificates) == 0 {
			return fmt.Errorf("member %q is malformed or listed twice", m.Dept)
		}
		seen[m.Dept] = true
		for _, c := range m.Certificates {
			if !validFingerprint(c) {
				return fmt.Errorf("member %q: a fingerprint is not 64 hexadecimal digits", m.Dept)
			}
		}
	}
	return nil
}

// Renewed returns the trust file with one more certificate: what the authority
// gives out when a member has renewed. The certificate (DER) must be a member's for
// signing, issued by the root and valid at the time; one that is known already
// changes nothing.
func (t Trust) Renewed(der []byte, at time.Time) (Trust, exchange.Dept, error) {
	id, err := cert.Verify(t.Root, der, at)
	if err != nil {
		return t, "", err
	}
	dept := exchange.Dept(id.Dept)
	if id.Usage != cert.Signing {
		return t, dept, fmt.Errorf("the certificate of %s is for %s, not for signing", dept, id.Usage)
	}
	i := slices.IndexFunc(t.Members, func(m Member) bool { return m.Dept == dept })
	if i < 0 {
		return t, dept, fmt.Errorf("%s is %w", dept, errNoMember)
	}
	print := hex.EncodeToString(id.Fingerprint[:])
	if t.trusts(dept, print) {
		return t, dept, nil
	}
	t.Members = slices.Clone(t.Members)
	t.Members[i].Certificates = append(slices.Clip(t.Members[i].Certificates), print)
	return t, dept, nil
}

var errNoMember = errors.New("not a member in the trust file")

// Add is like Renewed, but lists the certificate of any other department under Joined.
func (t Trust) Add(der []byte, at time.Time) (Trust, exchange.Dept, error) {
	next, dept, err := t.Renewed(der, at)
	if !errors.Is(err, errNoMember) || dept == exchange.Authority {
		return next, dept, err
	}
	joined := Trust{Root: t.Root, Members: t.Joined}
	if !slices.ContainsFunc(t.Joined, func(m Member) bool { return m.Dept == dept }) {
		joined.Members = append(slices.Clip(t.Joined), Member{Dept: dept, Name: string(dept)})
	}
	if joined, _, err = joined.Renewed(der, at); err == nil {
		t.Joined = joined.Members
	}
	return t, dept, err
}

// trusts reports whether the certificate with this fingerprint is dept's.
func (t Trust) trusts(dept exchange.Dept, fingerprint string) bool {
	if dept == exchange.Authority {
		return fingerprint == t.Authority
	}
	pins := func(m Member) bool { return m.Dept == dept && slices.Contains(m.Certificates, fingerprint) }
	return slices.ContainsFunc(t.Members, pins) || slices.ContainsFunc(t.Joined, pins)
}

func validFingerprint(s string) bool {
	b, err := hex.DecodeString(s)
	return err == nil && len(b) == gm.HashSize && hex.EncodeToString(b) == s
}

// maxJSON bounds what is read as JSON, in bytes: it takes twenty times as much memory, and anybody can make it.
const maxJSON = 16 << 20

// strictJSON decodes JSON that is written as this program writes it, but for the white
// space. encoding/json also takes members that stand twice, in capitals or not at all, so
// that another reader of the same signed bytes could see something else.
func strictJSON(b []byte, v any) error {
	if len(b) > maxJSON {
		return fmt.Errorf("%d bytes exceed the limit of %d", len(b), maxJSON)
	}
	var dense bytes.Buffer
	if err := json.Compact(&dense, b); err != nil {
		return err
	}
	if err := json.Unmarshal(b, v); err != nil {
		return err
	}
	again, err := json.Marshal(v)
	switch {
	case err != nil || bytes.Equal(again, dense.Bytes()):
		return err
	case countBytes(again) == countBytes(dense.Bytes()):
		return errors.New("the JSON fields were reordered: use the original file")
	}
	return errors.New("a field is unknown, missing, out of order or duplicated, " +
		"or a value is not in canonical form: use the original file")
}

func countBytes(b []byte) (counts [256]int) {
	for _, c := range b {
		counts[c]++
	}
	return counts
}

func indentJSON(v any) ([]byte, error) {
	b, err := json.MarshalIndent(v, "", "  ")
	return append(b, '\n'), err
}
