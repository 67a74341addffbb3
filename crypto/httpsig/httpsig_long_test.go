//go:build long

package httpsig_test

import (
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"xinqiao/crypto/httpsig"
)

// TestTenThousandChanges changes one byte of a signed request at random. What
// net/http reads as the same request is no change: the case of a header's name
// and of the host, the blank after a colon, the protocol's minor version.
func TestTenThousandChanges(t *testing.T) {
	t.Parallel()
	key := fixed(t)
	wire := signed(t, key, params(), "POST", "/api/v1/exchanges?a=b", body)
	view := func(wire string) string {
		r, err := parse(wire)
		if err != nil {
			return "unreadable"
		}
		raw, err := io.ReadAll(r.Body)
		return fmt.Sprintf("%s %s %s %v %s %v", r.Method, strings.ToLower(r.Host), r.RequestURI, r.Header, raw, err)
	}
	original := view(wire)
	rng := rand.New(rand.NewPCG(9421, 3))
	kinds := map[httpsig.Kind]int{}
	for done := 0; done < 10_000; {
		changed := []byte(wire)
		changed[rng.IntN(len(wire))] ^= byte(1 + rng.IntN(255))
		if view(string(changed)) == original {
			continue
		}
		done++
		v := verifier(key)
		_, err := verify(v, noon, string(changed))
		if err == nil {
			t.Fatalf("accepted:\n%q\n%q", wire, changed)
		}
		if v.Replays.Kept() != 0 {
			t.Fatal("a refused request left its nonce")
		}
		kinds[httpsig.KindOf(err)]++
	}
	t.Logf("0 of 10000 accepted: %v", kinds)
	for _, k := range []httpsig.Kind{httpsig.Signature, httpsig.Digest, httpsig.Malformed, httpsig.Coverage} {
		if kinds[k] == 0 {
			t.Errorf("no change was refused as %s: %v", k, kinds)
		}
	}
}
