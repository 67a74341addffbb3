package host

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"reflect"
	"testing"
	"time"

	"xinqiao/exchange/internal/core/seal"
	"xinqiao/exchange/internal/core/seal/sealtest"
)

func TestHeldCAsAreNotTrusted(t *testing.T) {
	t.Parallel()
	issuer := httptest.NewTLSServer(http.NotFoundHandler())
	t.Cleanup(issuer.Close)
	roots, err := seal.ParseRoots(sealtest.New(time.Now()).Roots)
	if err != nil {
		t.Fatal(err)
	}
	for _, hold := range []error{nil, errors.New("on hold")} {
		h := &Host{ID: &Identity{SealRoots: roots, OIDC: issuer.Client().Transport},
			CheckHold: func(string) error { return hold }}
		if trusted := !reflect.DeepEqual(h.SealRoots(), seal.Roots{}); trusted != (hold == nil) {
			t.Errorf("with the hold %v, the CA of seals is trusted: %v", hold, trusted)
		}
		response, err := (&http.Client{Transport: h.OIDC()}).Get(issuer.URL)
		if err == nil {
			err = response.Body.Close()
		}
		if (err == nil) != (hold == nil) {
			t.Errorf("with the hold %v, a call of the issuer gives %v", hold, err)
		}
	}
}
