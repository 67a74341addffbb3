//go:build e2e

package e2e

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"golang.org/x/oauth2"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/scenario/nodetest"
)

// A city is a cluster whose portal accepts logins from a running oidc-provider and from two officers.
type city struct {
	world
	issuer, secret string
	officers       [2]*gm.PrivateKey // of counter-1 and counter-2
}

// must panics at an error. A test that calls it defers failOnPanic.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func failOnPanic(t *testing.T) {
	if p := recover(); p != nil {
		t.Errorf("%v\n%s", p, debug.Stack())
	}
}

func (c *city) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func newCity(t *testing.T) *city {
	c := &city{world: world{nodetest.NewTLS13(t), t}, secret: rand.Text()}
	c.startProvider()
	dir, centre := c.NodeDir(demodata.Renshe), c.Site(demodata.Renshe)
	c.check(os.WriteFile(filepath.Join(dir, "client-secret"), []byte(c.secret+"\n"), 0o600))
	config := string(must(os.ReadFile(centre.Config))) +
		"portal: {clients: [{issuer: city, secret_file: client-secret}]}\n"
	for i := range c.officers {
		c.officers[i] = must(gm.GenerateKey(rand.Reader))
		name := fmt.Sprint("counter-", i+1)
		c.check(os.WriteFile(filepath.Join(dir, name), gm.MarshalPublicPEM(c.officers[i].Public()), 0o600))
		config = strings.Replace(config, "\noperators:\n",
			fmt.Sprintf("\noperators:\n- {id: %s, role: case_handler, key: %[1]s}\n", name), 1)
	}
	c.check(os.WriteFile(centre.Config, []byte(config), 0o600))
	c.check(centre.SignRoster(nil, governance.Snapshot{Origin: c.Origin, Rules: &governance.RuleSnapshot{}},
		time.Now()))
	c.Start(t, c.All()...)
	c.Ready(t)
	c.trustProvider()
	return c
}

func (c *city) startProvider() {
	const dir = "../../../../.ci"
	if _, err := os.Stat(dir + "/node_modules/oidc-provider"); err != nil {
		c.t.Skip("oidc-provider is not installed")
	}
	// The provider's CA is private, so discovery, keys and the token request all need oidc_ca.
	for _, dept := range c.All() {
		file := c.Site(dept).Config
		c.check(os.WriteFile(filepath.Join(filepath.Dir(file), "oidc-ca.pem"), c.WebCA, 0o600))
		c.check(os.WriteFile(file, append(must(os.ReadFile(file)), "oidc_ca: oidc-ca.pem\n"...), 0o600))
	}
	web := c.Config(c.t, demodata.Renshe).Web
	cmd := exec.Command("node", dir+"/oidc-provider.mjs", c.callback(), c.secret, web.Cert, web.Key)
	var log bytes.Buffer
	cmd.Stderr = &log
	in, out := must(cmd.StdinPipe()), must(cmd.StdoutPipe())
	c.check(cmd.Start())
	c.t.Cleanup(func() {
		_ = in.Close()
		if err := cmd.Wait(); err != nil {
			c.t.Errorf("oidc-provider: %v\n%s", err, &log)
		}
	})
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if issuer, ok := strings.CutPrefix(lines.Text(), "issuer "); ok {
			c.issuer = issuer
			return
		}
	}
	c.t.Fatal("oidc-provider did not start")
}

// checkKeyExchanges checks what the manual's limits page says about quantum computers, for both HTTPS listeners.
func (c *city) checkKeyExchanges() {
	listen := c.Config(c.t, demodata.Renshe).Listen
	negotiated := func(address string, version uint16, offered ...tls.CurveID) tls.CurveID {
		config := c.HTTP.Transport.(*http.Transport).TLSClientConfig.Clone()
		config.MinVersion = version
		config.MaxVersion = version
		config.CurvePreferences = offered
		conn := must(tls.Dial("tcp", address, config))
		defer conn.Close()
		return conn.ConnectionState().CurveID
	}
	for _, address := range []string{listen.Web, listen.Portal} {
		hybrid := negotiated(address, tls.VersionTLS13)
		classical := negotiated(address, tls.VersionTLS13, tls.X25519)
		if hybrid != tls.X25519MLKEM768 || classical != tls.X25519 {
			c.t.Errorf("%s negotiates %v, and %v with an older client", address, hybrid, classical)
		}
	}
	if got := negotiated(listen.Portal, tls.VersionTLS12, tls.X25519MLKEM768, tls.X25519); got != tls.X25519 {
		c.t.Errorf("TLS 1.2 negotiates %v", got)
	}
}

func (c *city) callback() string { return c.Portal + "/login/oidc/city/callback" }

// trustProvider has the sharing authority add the provider to the baseline.
func (c *city) trustProvider() {
	ctx, centre, engine := c.t.Context(), c.Admin(c.t, demodata.Renshe), gm.Emmansun()
	text := strings.Replace(string(must(os.ReadFile("../../demo/rules/baseline.yaml"))), "demo_login: true",
		fmt.Sprintf("demo_login: true, issuers: [{code: city, zh: 市民通, en: City ID, issuer: %q, "+
			"client_id: portal, claim: citizen_no}]", c.issuer), 1)
	text += fmt.Sprintf("certifiers: [{code: demo-citizens, zh: 演示, en: Demo, root: %q}]\n", c.citizensRoot())
	keys := must(keyring.Open(filepath.Join(c.Dir, "authority", "keys.xq"),
		must(os.ReadFile(filepath.Join(c.Dir, "authority", "passphrase"))), engine))
	defer keys.Close()
	snapshot := must(admin.Snapshot().Call(ctx, centre, admin.SnapshotQuery{}))
	order := must(snapshot.Order(engine, keys, time.Now(), must(snapshot.NewBaseline([]byte(text)))))
	must(admin.SubmitOrder().Call(ctx, centre, order))
	c.Sync(c.t, c.All()...)
}

func (c *city) citizenFile(name string) string { return filepath.Join(c.Dir, "citizens", name) }

func (c *city) citizensRoot() string {
	chain := must(cert.DecodePerson(must(os.ReadFile(c.citizenFile("wife.pem")))))
	return fmt.Sprintf("%x", must(cert.VerifyPerson(chain, time.Now())).Root)
}

// idToken does what a city's app does: it runs the authorization code flow itself.
func (c *city) idToken(client, nonce string, who exchange.Subject) string {
	app := oauth2.Config{ClientID: client, ClientSecret: c.secret, RedirectURL: c.callback(),
		Scopes:   []string{"openid", "profile"},
		Endpoint: oauth2.Endpoint{AuthURL: c.issuer + "/auth", TokenURL: c.issuer + "/token"}}
	browser := http.Client{Jar: must(cookiejar.New(nil)), Transport: c.HTTP.Transport,
		CheckRedirect: func(r *http.Request, _ []*http.Request) error {
			if strings.HasPrefix(r.URL.String(), c.Portal) {
				return http.ErrUseLastResponse
			}
			return nil
		}}
	verifier := oauth2.GenerateVerifier()
	form := must(browser.Get(app.AuthCodeURL("state", oauth2.S256ChallengeOption(verifier),
		oauth2.SetAuthURLParam("nonce", nonce))))
	defer form.Body.Close()
	back := must(browser.PostForm(form.Request.URL.String(), url.Values{"number": {who.ID}}))
	defer back.Body.Close()
	ctx := context.WithValue(c.t.Context(), oauth2.HTTPClient, c.HTTP)
	token := must(app.Exchange(ctx, must(back.Location()).Query().Get("code"),
		oauth2.VerifierOption(verifier)))
	return token.Extra("id_token").(string)
}

type fields = map[string]any

// call requests a JSON route of the portal. It posts if there are fields.
func (c *city) call(token, path string, f fields) (status int, body []byte) {
	req := must(http.NewRequest(http.MethodGet, c.Portal+"/api/v1"+path, nil))
	if f != nil {
		req = must(http.NewRequest(http.MethodPost, req.URL.String(), bytes.NewReader(must(json.Marshal(f)))))
	}
	req.Header.Set("Authorization", "Bearer "+token)
	resp := must(c.HTTP.Do(req))
	defer resp.Body.Close()
	return resp.StatusCode, must(io.ReadAll(resp.Body))
}

// data returns the data of a call that must succeed.
func data[T any](c *city, token, path string, f fields) T {
	c.t.Helper()
	var response struct{ Data T }
	if status, body := c.call(token, path, f); status != http.StatusOK || json.Unmarshal(body, &response) != nil {
		c.t.Fatalf("%s: %d %s", path, status, body)
	}
	return response.Data
}

func (c *city) session(credentials fields) (token string) {
	c.t.Helper()
	return data[struct{ Token string }](c, "", "/login", credentials).Token
}

// signStatement downloads what the page's login form offers to sign, and returns a file with each key's signature.
func (c *city) signStatement(b *tab, keys ...*gm.PrivateKey) (files []string) {
	form := must(url.ParseQuery(eval[string](b,
		`String(new URLSearchParams(new FormData(document.querySelector("main form"))))`)))
	status, statement := c.fetch(b, http.MethodPost, eval[string](b,
		`document.querySelector("[formaction]").getAttribute("formaction")`), form)
	if status != http.StatusOK {
		c.t.Fatalf("download the statement: %d %s", status, statement)
	}
	for _, key := range keys {
		file := filepath.Join(c.t.TempDir(), "login.sig")
		c.check(os.WriteFile(file, must(gm.Emmansun().Sign(key, statement)).ASN1(), 0o600))
		files = append(files, file)
	}
	return files
}
