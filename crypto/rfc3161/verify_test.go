package rfc3161_test

import (
	"bytes"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/rfc3161"
	"xinqiao/crypto/rfc3161/tsatest"
)

const data = "a statement"

func issued() time.Time { return time.Date(2031, 5, 6, 7, 8, 9, 120e6, time.UTC) }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func verify(token []byte, at time.Time, roots ...[]byte) (rfc3161.Verified, error) {
	parsed, err := rfc3161.Parse(token)
	if err != nil {
		return rfc3161.Verified{}, err
	}
	return parsed.Verify([]byte(data), must(rfc3161.ParseRoots(roots...)), at)
}

func TestEveryAlgorithmAndAnchor(t *testing.T) {
	t.Parallel()
	for _, algorithm := range []tsatest.Algorithm{tsatest.ECDSA, tsatest.SM2, tsatest.RSA} {
		end := time.Date(2033, 1, 1, 0, 0, 0, 0, time.UTC)
		a := tsatest.New(tsatest.Config{Now: issued, Algorithm: algorithm, NotAfter: end,
			Accuracy: 1500 * time.Millisecond})
		for _, h := range []rfc3161.Hash{rfc3161.SHA256, rfc3161.SHA384, rfc3161.SHA512, rfc3161.SM3} {
			token := a.Stamp(h, []byte(data))
			for i, anchor := range [][]byte{a.Root, a.Intermediate, a.Signer} {
				got, err := verify(token, end, anchor)
				if err != nil || got.NoLaterThan.Sub(issued()) != 1500*time.Millisecond ||
					got.Authority != "CN=Test TSA" || !got.Expires.Equal(end) {
					t.Errorf("algorithm %d, %s, anchor %d: %v, %v", algorithm, h, i, got.NoLaterThan, err)
				}
			}
		}
	}
}

func wantError(t *testing.T, err, kind error, text string) {
	t.Helper()
	if !errors.Is(err, kind) || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want %q with %q", err, kind, text)
	}
}

func TestUnknownIsNotInvalid(t *testing.T) {
	t.Parallel()
	a := tsatest.New(tsatest.Config{Now: issued})
	token := a.Stamp(rfc3161.SHA256, []byte(data))
	_, err := verify(token, issued())
	wantError(t, err, rfc3161.ErrUntrusted, "CN=Test TSA CA")
	_, err = verify(token, issued(), tsatest.New(tsatest.Config{Now: issued}).Root) // the same name, another key
	wantError(t, err, rfc3161.ErrUntrusted, "")
	_, err = verify(token, issued().AddDate(10, 0, 0), a.Root)
	wantError(t, err, rfc3161.ErrExpired, "2041-05-06")
	_, err = verify(token, time.Time{}, a.Root)
	wantError(t, err, rfc3161.ErrUnknown, "no time")
	_, err = must(rfc3161.Parse(token)).Verify([]byte("other"), rfc3161.Roots{}, issued())
	wantError(t, err, rfc3161.ErrInvalid, "other data")
}

func TestUnfitCertificates(t *testing.T) {
	t.Parallel()
	usage := func(critical bool, purposes ...int) *pkix.Extension {
		var list []asn1.ObjectIdentifier
		for _, purpose := range purposes {
			list = append(list, asn1.ObjectIdentifier{1, 3, 6, 1, 5, 5, 7, 3, purpose})
		}
		return &pkix.Extension{Id: []int{2, 5, 29, 37}, Critical: critical, Value: must(asn1.Marshal(list))}
	}
	for _, c := range []struct {
		config tsatest.Config
		want   string
	}{
		{tsatest.Config{Usage: usage(false, 8)}, "extended key usage"},
		{tsatest.Config{Usage: usage(true, 1)}, "extended key usage"},
		{tsatest.Config{Usage: usage(true, 8, 1)}, "extended key usage"},
		{tsatest.Config{Usage: usage(true, 8, 99)}, "extended key usage"},
		{tsatest.Config{NotBefore: issued().Add(time.Minute)}, "outside the validity"},
		{tsatest.Config{NotAfter: issued().Add(-time.Minute)}, "outside the validity"},
	} {
		c.config.Now = issued
		a := tsatest.New(c.config)
		_, err := verify(a.Stamp(rfc3161.SHA256, []byte(data)), issued().Add(time.Hour), a.Root)
		wantError(t, err, rfc3161.ErrInvalid, c.want)
	}
}

// Parts of a token are not signed, so a changed token may still verify. It must then prove the same.
func TestNoChangedByteProvesSomethingElse(t *testing.T) {
	t.Parallel()
	for _, algorithm := range []tsatest.Algorithm{tsatest.ECDSA, tsatest.SM2} {
		a := tsatest.New(tsatest.Config{Now: issued, Algorithm: algorithm})
		token := a.Stamp(rfc3161.SM3, []byte(data))
		want := must(verify(token, issued(), a.Root))
		certificate := bytes.Index(token, want.Certificate)
		for i := range token {
			if (i > certificate || algorithm == tsatest.SM2) && i%13 != 0 {
				continue // a sample saves time
			}
			changed := bytes.Clone(token)
			changed[i] ^= 1
			got, err := verify(changed, issued(), a.Root)
			if err == nil && (i >= len(token)-64 || !got.NoLaterThan.Equal(want.NoLaterThan) ||
				!bytes.Equal(got.Certificate, want.Certificate)) {
				t.Errorf("algorithm %d: byte %d changed, and the token proves %v", algorithm, i, got.NoLaterThan)
			}
			if err != nil && errors.Is(err, rfc3161.ErrInvalid) == errors.Is(err, rfc3161.ErrUnknown) {
				t.Errorf("algorithm %d, byte %d: the error has no single kind: %v", algorithm, i, err)
			}
		}
	}
}

func TestRootFiles(t *testing.T) {
	t.Parallel()
	a := tsatest.New(tsatest.Config{Now: issued, Algorithm: tsatest.SM2})
	other := tsatest.New(tsatest.Config{Now: issued, Name: "Other"})
	token := a.Stamp(rfc3161.SM3, []byte(data))
	block, _ := pem.Decode(a.Root)
	for name, file := range map[string][]byte{
		"DER":     block.Bytes,
		"Windows": append([]byte("\ufeff"), bytes.ReplaceAll(a.Root, []byte("\n"), []byte("\r\n"))...),
		"bundle":  slices.Concat([]byte("subject=Other\n"), other.Root, []byte("\n# ours\n"), a.Root, []byte("end")),
	} {
		if _, err := verify(token, issued(), other.Signer, file); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, file := range [][]byte{nil, []byte("a letter."), a.Root[:100],
		pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: []byte{1}}),
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: []byte{1}})} {
		if _, err := rfc3161.ParseRoots(file); err == nil {
			t.Errorf("%q is accepted", file)
		}
	}
}
