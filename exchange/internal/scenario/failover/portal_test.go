//go:build long && linux

package failover

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xinqiao/exchange/rejudge"
	"xinqiao/ledger/verify"
)

// provenList returns the entries that a person's download from the portal proves, in order.
func (c *cluster) provenList(t *testing.T, id string) (entries []uint64) {
	var session struct{ Data struct{ Token string } }
	login := fmt.Sprintf(`{"method": "demo", "subject": %q}`, id)
	check(t, json.Unmarshal(c.callPortal(t, http.MethodPost, "login", "", login), &session))
	file := c.callPortal(t, http.MethodGet, "my-accesses.zip", session.Data.Token, "")
	trust := must(verify.ParseTrust(must(os.ReadFile(filepath.Join(c.Dir, "trust.json")))(t)))(t)
	for _, a := range must(verify.Run(file, trust, rejudge.New()))(t).List.Accesses {
		entries = append(entries, a.Index)
	}
	slices.Sort(entries)
	return entries
}

func (c *cluster) callPortal(t *testing.T, method, path, token, body string) []byte {
	req := must(http.NewRequestWithContext(t.Context(), method, c.Portal+"/api/v1/"+path, strings.NewReader(body)))(t)
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Authorization", "Bearer "+token)
	browser := http.Transport{TLSClientConfig: &tls.Config{RootCAs: c.roots}, DisableKeepAlives: true}
	resp := must(browser.RoundTrip(req))(t)
	defer resp.Body.Close()
	reply := must(io.ReadAll(resp.Body))(t)
	if resp.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s: %s", path, resp.Status, reply)
	}
	return reply
}
