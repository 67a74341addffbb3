package cert_test

import (
	"bytes"
	"errors"
	"slices"
	"testing"
	"time"

	"xinqiao/crypto/cert"
)

func TestRollover(t *testing.T) {
	t.Parallel()
	ok := func(der []byte, err error) []byte {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return der
	}
	ca, rootDER := newCA(t)
	_, foreign := newCA(t)
	root, now := ca.Root(), epoch
	for _, name := range []string{"Root 2", "Root 3", "Root 4", "Root 5"} {
		now = now.Add(25 * year) // the root before has expired
		key, issuingKey := newKey(t), newKey(t)
		if _, err := ca.IssueCA("Late", key.Public(), now, year); !errors.Is(err, cert.ErrExpired) {
			t.Errorf("an expired root creates an issuing CA: %v", err)
		}
		links := ok(ca.Rollover(name, key.Public(), now, 20*year))
		var err error
		ca, err = cert.OpenIssuingCA(rootDER, links, signerOf(key))
		ok(nil, err)
		issuing, err := cert.OpenIssuingCA(rootDER, ok(ca.IssueCA("CA", issuingKey.Public(), now, 5*year)),
			signerOf(issuingKey))
		ok(nil, err)
		if _, err := issuing.Rollover("Next", key.Public(), now, year); !errors.Is(err, cert.ErrRequest) {
			t.Errorf("an issuing CA replaces the root: %v", err)
		}
		for _, by := range []*cert.CA{ca, issuing} {
			chain := ok(cert.DecodeChain(cert.EncodePEM(ok(by.Issue(request(t, "minzheng", cert.Signing), now)))))
			id, rebuilt, err := root.VerifyLeaf(cert.Leaf(chain), [][]byte{issuing.Issuing(), links}, now)
			if err != nil || !bytes.Equal(rebuilt, chain) || !bytes.Equal(cert.Rollovers(chain), links) {
				t.Fatalf("%s: %v", name, err)
			}
			_, err = root.VerifyIssued(chain, now.Add(30*year))
			ok(nil, err)
			forged := slices.Clone(chain)
			forged[len(forged)-1] ^= 1 // the first root's signature
			for what, c := range map[string]struct{ got, want error }{
				"expired":       {second(root.Verify(chain, id.NotAfter.Add(time.Second))), cert.ErrExpired},
				"not yet valid": {second(root.VerifyIssued(chain, now.Add(-time.Hour))), cert.ErrExpired},
				"another root":  {second(cert.Verify(foreign, chain, now)), cert.ErrForeign},
				"no rollovers":  {second(root.Verify(bytes.TrimSuffix(chain, links), now)), cert.ErrForeign},
				"forged":        {second(root.Verify(forged, now)), cert.ErrForeign},
			} {
				if !errors.Is(c.got, c.want) {
					t.Errorf("%s, %s: got %v, want %v", name, what, c.got, c.want)
				}
			}
			revoked := []cert.Revoked{{Serial: id.Serial, At: now, Reason: cert.Superseded}}
			lists, err := cert.DecodeRevocations(cert.EncodeRevocations(
				ok(by.IssueRevocations(revoked, 1, now, now.Add(year)))))
			ok(nil, err)
			list, err := cert.ParseRevocations(root, lists[0], now)
			ok(nil, err)
			if _, listed := list.Revoked(chain); !listed || !list.Covers(chain) {
				t.Errorf("%s: the CRL does not revoke the certificate", name)
			}
		}
	}
	if _, err := ca.Rollover("Root 6", newKey(t).Public(), now, year); !errors.Is(err, cert.ErrRequest) {
		t.Errorf("a fifth rollover: %v", err)
	}
}
