package node_test

import (
	"bytes"
	"crypto/tls"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/httpsig"
	"xinqiao/exchange"
	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/demo"
	"xinqiao/exchange/internal/demo/demodata"
)

// postHTTP1 posts JSON over HTTP/1.1 as Zhujian's system, with its signature or its token.
func (n *network) postHTTP1(t *testing.T, url string, body []byte, signed, chunked bool) (int, string) {
	t.Helper()
	req, err := http.NewRequestWithContext(soon(t), http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Idempotency-Key", client.NewKey())
	if signed {
		key, err := gm.ParsePrivatePEM(mustRead(t, filepath.Join(n.NodeDir(demodata.Zhujian), "counter.key")))
		if err == nil {
			p := httpsig.Params{KeyID: "counter", Created: n.Now(), Expires: n.Now().Add(time.Minute),
				Nonce: client.NewKey()}
			err = httpsig.Sign(gm.Emmansun(), httpsig.NewKey(gm.Emmansun(), key), p, req, body)
		}
		if err != nil {
			t.Fatal(err)
		}
	} else {
		req.Header.Set("Authorization", "Bearer "+n.Site(demodata.Zhujian).Token)
	}
	if chunked {
		req.ContentLength, req.TransferEncoding = -1, []string{"chunked"}
	}
	roots := n.HTTP.Transport.(*http.Transport).TLSClientConfig.RootCAs
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}
	defer transport.CloseIdleConnections()
	resp, err := transport.RoundTrip(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(answer)
}

// askInEveryFraming runs an exchange with each combination of authentication and body framing.
func (n *network) askInEveryFraming(t *testing.T, url string, caseNumber exchange.Case) {
	t.Helper()
	consent := n.consent(t, form(demo.Wife(), caseNumber, 5))
	body := inJSON(t, question(demo.Wife(), caseNumber, consent.ID))
	for _, signed := range []bool{false, true} {
		for _, chunked := range []bool{false, true} {
			status, answer := n.postHTTP1(t, url+"/api/v1/exchanges", body, signed, chunked)
			if status != http.StatusOK || !strings.Contains(answer, `"allowed"`) {
				t.Errorf("signed %t, chunked %t: %d %s", signed, chunked, status, answer)
			}
		}
	}
	status, answer := n.postHTTP1(t, url+"/api/v1/exchanges", make([]byte, 64<<10+1), false, true)
	if status != http.StatusRequestEntityTooLarge || !strings.Contains(answer, "XQ-REQ-TOO-LARGE") {
		t.Errorf("over the limit: %d %s", status, answer)
	}
}

func chunkedBodies(t *testing.T, n *network) {
	url := n.Site(demodata.Zhujian).URL
	n.askInEveryFraming(t, url, "ZJ-CHUNKED")
	for _, path := range []string{"/login", "/console/logout"} {
		want, _ := n.postHTTP1(t, url+path, []byte("{}"), false, false)
		if got, answer := n.postHTTP1(t, url+path, []byte("{}"), false, true); got != want {
			t.Errorf("%s: %d, but %d with a length: %s", path, got, want, answer)
		}
	}
}
