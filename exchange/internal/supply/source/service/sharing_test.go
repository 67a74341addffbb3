package service_test

import (
	"bytes"
	"crypto/aes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"xinqiao/exchange/internal/supply/source/department"
	. "xinqiao/exchange/internal/supply/source/internal/sourcetest"
	"xinqiao/exchange/internal/supply/source/service"
	"xinqiao/exchange/testkit/wait"
)

const (
	appKey = "canary-appkey"
	// appKeyAES is what Java's KeyGenerator makes of appKey.
	appKeyAES = "9fc0101ac8b75d1e062ae81fde6640c7"
)

// A platform plays the national sharing platform's gateway. A key lasts an hour, and a new one ends the one before.
type platform struct {
	now     func() time.Time
	service http.HandlerFunc

	mu      sync.Mutex
	refresh http.HandlerFunc // replaces the key endpoint
	issued  int
	key     string
	ends    time.Time
}

// credentials are in JSON for a key, and in HTTP headers or a SOAP header for a service.
type credentials struct {
	RID  string `json:"gjgxjhpt_rid" xml:"gjgxjhpt_rid"`
	SID  string `json:"gjgxjhpt_sid" xml:"gjgxjhpt_sid"`
	Time string `json:"gjgxjhpt_rtime" xml:"gjgxjhpt_rtime"`
	Sign string `json:"gjgxjhpt_sign" xml:"gjgxjhpt_sign"`
}

func (c credentials) signedWith(key string, at time.Time) bool {
	mac := hmac.New(sha256.New, []byte(key))
	fmt.Fprintf(mac, "SR%d", at.UnixMilli())
	return c == credentials{"R", "S", fmt.Sprint(at.UnixMilli()), base64.StdEncoding.EncodeToString(mac.Sum(nil))}
}

func (p *platform) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if strings.Contains(fmt.Sprint(r.URL, r.Header), "canary") {
		http.Error(w, "a secret was sent", http.StatusTeapot)
		return
	}
	if r.URL.Path == "/sysapi/auth/refreshappsecret" {
		p.issue(w, r)
		return
	}
	c := credentials{r.Header.Get("gjgxjhpt_rid"), r.Header.Get("gjgxjhpt_sid"), r.Header.Get("gjgxjhpt_rtime"),
		r.Header.Get("gjgxjhpt_sign")}
	if strings.Contains(r.Header.Get("Content-Type"), "xml") {
		c = credentials{}
		_ = xml.NewDecoder(r.Body).Decode(&c) // what is missing is refused
	}
	if !c.signedWith(p.key, p.now()) || !p.now().Before(p.ends) {
		fmt.Fprint(w, `{"code":"-1","data":[]}`)
		return
	}
	p.service(w, r)
}

func (p *platform) issue(w http.ResponseWriter, r *http.Request) {
	if p.refresh != nil {
		p.refresh(w, r)
		return
	}
	var c credentials
	if r.Method != http.MethodPost || !strings.HasPrefix(r.Header.Get("Content-Type"), "application/json") ||
		json.NewDecoder(r.Body).Decode(&c) != nil || !c.signedWith(appKey, p.now()) {
		fmt.Fprint(w, `{"code":"1","message":"签名错误"}`)
		return
	}
	p.issued++
	p.key = fmt.Sprintf("canary%09d", p.issued)
	p.ends = p.now().Add(time.Hour)
	raw, _ := hex.DecodeString(appKeyAES)
	cipher, _ := aes.NewCipher(raw)
	block := []byte(p.key + "\x01")
	cipher.Encrypt(block, block)
	fmt.Fprintf(w, `{"code":"0","data":{"secret":%q,"secretEndTime":%d}}`, base64.StdEncoding.EncodeToString(block),
		p.ends.UnixMilli())
}

func (p *platform) change(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
}

func appKeyFile(t *testing.T, key string) string {
	file := filepath.Join(t.TempDir(), "appkey")
	if err := os.WriteFile(file, []byte(key+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func sharingKeys(t *testing.T, key string) string {
	return fmt.Sprintf("gateway: {scheme: national-sharing, id: R, service_id: S, secret_file: %q}", appKeyFile(t, key))
}

func TestSharingKeyLife(t *testing.T) {
	t.Parallel()
	at := &Clock{Now: Now()}
	p := &platform{now: at.Read, service: responding(200, "", `{"code":"NO_RECORD"}`)}
	srv := httptest.NewTLSServer(p)
	defer srv.Close()
	s := Service(t, srv.Listener.Addr().String())
	s.TokenFile = ""
	s.Gateway = &service.Gateway{Scheme: "national-sharing", ID: "R", ServiceID: "S", SecretFile: appKeyFile(t, appKey)}
	d, err := Attach(t, NewKeys(t), department.Config{Service: s}, at)
	if err != nil {
		t.Fatal(err)
	}
	step := func(name string, concurrent, issued int) {
		t.Helper()
		var probes sync.WaitGroup
		for range concurrent {
			probes.Go(func() {
				if err := d.Probe(t.Context()); err != nil {
					t.Errorf("%s: %v", name, err)
				}
			})
		}
		probes.Wait()
		wait.Until(t, fmt.Sprintf("%s: %d keys are issued", name, issued), func() (done bool) {
			p.change(func() { done = p.issued == issued })
			return done
		})
	}
	step("first key", 4, 1)
	at.Move(40 * time.Minute)
	step("cached", 4, 1)
	p.change(func() { p.key = "withdrawn" })
	step("refused", 4, 2)
	at.Move(2 * time.Hour)
	step("expired", 4, 3)
	at.Move(50 * time.Minute)
	step("before expiry", 1, 4)
	step("renewed", 1, 4)

	p.change(func() { p.refresh = responding(503, "", "") })
	at.Move(50 * time.Minute)
	step("outage while the key lasts", 4, 4)
	at.Move(20 * time.Minute)
	if err := d.Probe(t.Context()); err == nil {
		t.Error("the source works without a key")
	}
}

func TestSharingRefreshFailures(t *testing.T) {
	t.Parallel()
	key := func(code, secret string, ends any) string {
		return fmt.Sprintf(`{"code":%s,"data":{"secret":%q,"secretEndTime":%#v}}`, code, secret, ends)
	}
	const good = "DIKcFKZN8yYBtujuO8QndA==" // not the key that the platform expects
	later := Now().Add(time.Hour).UnixMilli()
	for _, c := range []struct {
		status     int
		body, want string
	}{
		{404, `{"code":"0","data":[]}`, "unavailable"}, {302, "", "redirects"}, {200, "<p>canary", "log in"},
		{200, `{"code":"0","data":[]}`, "no token"}, {200, `{"code":"7","error":"` + appKey + `"}`, "code 7"},
		{200, key("1", good, later), "code 1"}, {200, key("0", "canary", later), "cannot be decrypted"},
		{200, key("0", base64.StdEncoding.EncodeToString(bytes.Repeat([]byte{1}, 32)), later), "cannot be decrypted"},
		{200, key("0", good, "soon"), "expiry"}, {200, key("0", good, Now().UnixMilli()-1), "expiry"},
		{200, key("0", good, fmt.Sprint(later)), "refused the token"},
	} {
		p := &platform{now: Now, refresh: responding(c.status, "", c.body)}
		got := newMapped(t, p.ServeHTTP, sharingKeys(t, appKey)+`, found: {/code: "0"}`, `none: {/data: "[]"}`).
			result(service.TrialRequest{})
		if !strings.HasPrefix(got, "failed") || !strings.Contains(got, c.want) || strings.Contains(got, "canary") {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestSharingSettings(t *testing.T) {
	t.Parallel()
	keys := sharingKeys(t, appKey)
	const soap = `body: "<h><gjgxjhpt_rid>R</gjgxjhpt_rid><gjgxjhpt_sid>S</gjgxjhpt_sid>` +
		`<gjgxjhpt_rtime>{request.milliseconds}</gjgxjhpt_rtime><gjgxjhpt_sign>{signature.s}</gjgxjhpt_sign></h>"`
	for _, c := range []struct{ keys, item, want string }{
		{keys, "", "record"},
		{keys + `, signatures: {s: {text: "SR{request.milliseconds}", key: "{login.token}", hash: sha256, ` +
			"encoding: base64}}", soap, "record"},
		{keys + `, login: {refused: [{/code: "0"}]}`, "", "matches login.refused"},
		{keys + ", login: {path: /elsewhere}", "", "no token, code -1"},
		{keys + `, login: {url: "https://user:canary@127.0.0.1"}`, "", "url is not https://HOST/PATH"},
		{keys + ", login: {token: /t}", "", "makes the login itself"},
		{sharingKeys(t, "canary-other"), "", "rejected"},
		{"gateway: {scheme: national-sharing, id: R, service_id: S}, login: {}", "", "needs secret_file"},
		{"gateway: {scheme: national-sharing, id: R}", "", "service_id is missing"},
	} {
		p := &platform{now: Now, service: responding(200, "", loginRecord)}
		trial, err := newMapped(t, p.ServeHTTP, c.keys, c.item).try(service.TrialRequest{})
		got := fmt.Sprint(trial.Error, err)
		if strings.Contains(got, "canary") || !strings.Contains(got, c.want) && string(trial.Outcome) != c.want {
			t.Errorf("%s: got %s %s, want %s", c.keys, trial.Outcome, got, c.want)
		}
	}

	s := Service(t, "127.0.0.1:1")
	s.TokenFile = ""
	s.Gateway = &service.Gateway{Scheme: "national-sharing", ID: "R", ServiceID: "S", SecretFile: appKeyFile(t, appKey)}
	s.Login = &service.Login{URL: "http://127.0.0.1:1"}
	_, err := Attach(t, NewKeys(t), department.Config{Service: s}, &Clock{Now: Now()})
	if !strings.Contains(fmt.Sprint(err), "not encrypted") {
		t.Errorf("a key over plain HTTP: %v", err)
	}
}
