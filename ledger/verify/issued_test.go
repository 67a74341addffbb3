//go:build e2e

package verify

import (
	"encoding/asn1"
	"fmt"
	"maps"
	"testing"
)

// certificates are files with a cosigner whose certificate is not as it should be, though
// the root has signed it and the trust file pins it, and fork files with other bytes.
func (m *maker) certificates(t *testing.T, n int) []vector {
	t.Helper()
	w := newWorld(t)
	g := made{world: w, by: "minzheng", file: w.evidence(t)}
	fork := m.fork(t, w)
	var list []vector
	for range n {
		if m.rand.IntN(4) == 0 {
			list = append(list, vector{"bytes of a fork file", m.damaged(fork.file), fork.trust})
			continue
		}
		liar := *w
		liar.depts = maps.Clone(w.depts)
		d := w.depts["gongan"]
		d.DER = m.issued(t, w, d.DER)
		liar.depts["gongan"] = d
		a := g.opened(t)
		a.world = &liar
		a.place(t, target, a.files[leafFile(target)])
		list = append(list, vector{fmt.Sprintf("a damaged certificate that the root has signed: %x", d.DER), a.archive(t), encodedTrust(t, liar.trust())})
	}
	return list
}

// issued is a certificate with other content, which the root has signed.
func (m *maker) issued(t *testing.T, w *world, der []byte) []byte {
	t.Helper()
	var c struct {
		Content, Algorithm asn1.RawValue
		Signature          asn1.BitString
	}
	if _, err := asn1.Unmarshal(der, &c); err != nil {
		t.Fatal(err)
	}
	c.Content.FullBytes = m.damaged(c.Content.FullBytes)
	sig, err := engine.Sign(w.key, c.Content.FullBytes)
	if err != nil {
		t.Fatal(err)
	}
	c.Signature = asn1.BitString{Bytes: sig.ASN1(), BitLength: 8 * len(sig.ASN1())}
	if der, err = asn1.Marshal(c); err != nil {
		t.Fatal(err)
	}
	return der
}
