package authority_test

import (
	"bytes"
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy/authority"
)

// FuzzDecode: a record that decodes has one encoding, and judging it for somebody else's question
// does not panic and authorises nothing.
func FuzzDecode(f *testing.F) {
	for _, r := range []authority.Record{fullRecord(), consent(), guardians(), agents(), emergency()} {
		b, err := r.Encode()
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
		f.Add(b[:len(b)/2])
	}
	e, salt := gm.Emmansun(), make([]byte, authority.MinSalt)
	f.Fuzz(func(t *testing.T, b []byte) {
		r, err := authority.Decode(b)
		if err != nil {
			return
		}
		if again, err := r.Encode(); err != nil || !bytes.Equal(again, b) {
			t.Errorf("two encodings of one record: %v\n%x\n%x", err, b, again)
		}
		_ = r.Check(law, now) // whatever it says: it must not panic
		if a := r.Facts(e, law, salt, authority.Status{}, exchange.Subject{}, ""); a.Present {
			t.Errorf("a record that nobody has committed to counts: %+v", r)
		}
	})
}
