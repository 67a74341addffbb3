package rfc3161_test

import (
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
