//go:build compat

package compat

import (
	"bytes"
	"encoding/json"
	"html"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/node"
	"xinqiao/policy/rule"
)

// An officer is an administrator of the demo who is logged in to the console. It stands in for both the browser and
// the signer page.
type officer struct {
	*cluster
	base    string
	browser *http.Client
	keys    *keyring.Keyring
}

// A page is where the browser ended up after any redirects.
type page struct{ path, text string }

// personalKeys opens the keyring of one of the demo's administrators or clerks.
func (c *cluster) personalKeys(dept, person string) *keyring.Keyring {
	c.t.Helper()
	dir := filepath.Join(c.dir, dept, person)
	keys, err := keyring.Open(filepath.Join(dir, "keys.xq"), []byte(readFile(c.t, filepath.Join(dir, "passphrase"))),
		gm.Emmansun())
	check(c.t, err)
	c.t.Cleanup(func() { check(c.t, keys.Close()) })
	return keys
}

func (c *cluster) officer(dept, role string) *officer {
	c.t.Helper()
	o := &officer{cluster: c, base: c.url(dept), browser: c.httpClient(), keys: c.personalKeys(dept, role)}
	jar, err := cookiejar.New(nil)
	check(c.t, err)
	o.browser.Jar = jar
	o.logIn()
	return o
}

func (o *officer) logIn() {
	o.t.Helper()
	link, err := node.LogIn(o.t.Context(), o.browser, o.base, o.keys)
	check(o.t, err)
	_, code, _ := strings.Cut(link, "code=")
	o.submit("/console/login", url.Values{"code": {code}})
}

func (o *officer) send(method, path, contentType string, body []byte) page {
	o.t.Helper()
	req, err := http.NewRequestWithContext(o.t.Context(), method, o.base+path, bytes.NewReader(body))
	check(o.t, err)
	req.Header.Set("Accept-Language", "en")
	req.Header.Set("Content-Type", contentType)
	resp, err := o.browser.Do(req)
	check(o.t, err)
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	check(o.t, err)
	if resp.StatusCode != http.StatusOK {
		o.t.Fatalf("%s %s: %s\n%s", method, path, resp.Status, text)
	}
	return page{resp.Request.URL.Path, string(text)}
}

func (o *officer) open(path string) page {
	o.t.Helper()
	return o.send(http.MethodGet, path, "", nil)
}

func (o *officer) submit(path string, form url.Values) page {
	o.t.Helper()
	return o.send(http.MethodPost, path, "application/x-www-form-urlencoded", []byte(form.Encode()))
}

// upload submits a form with a CSV file.
func (o *officer) upload(path string, fields map[string]string, content string) page {
	o.t.Helper()
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	for name, value := range fields {
		check(o.t, form.WriteField(name, value))
	}
	file, err := form.CreateFormFile("file", "upload.csv")
	check(o.t, err)
	_, err = io.WriteString(file, content)
	check(o.t, err)
	check(o.t, form.Close())
	return o.send(http.MethodPost, path, form.FormDataContentType(), body.Bytes())
}

// requireText checks that a page contains every text.
func (o *officer) requireText(p page, texts ...string) {
	o.t.Helper()
	for _, text := range texts {
		if !strings.Contains(html.UnescapeString(p.text), text) {
			o.t.Fatalf("%s lacks %q:\n%s", p.path, text, p.text)
		}
	}
}

var seenField = regexp.MustCompile(`name="seen" value="(\d+)"`)

// sign submits a form of the page at path, signs the request that it causes, and returns the resulting page.
func (o *officer) sign(path string, form url.Values) page {
	o.t.Helper()
	result := o.signAndFollow(path, form)
	if result.path != path {
		o.t.Fatalf("signing %v at %s failed:\n%s", form, path, result.text)
	}
	return result
}

// signAndFollow is sign for a form that leads to another page.
func (o *officer) signAndFollow(path string, form url.Values) page {
	o.t.Helper()
	if m := seenField.FindStringSubmatch(o.open(path).text); m != nil {
		form.Set("seen", m[1])
	}
	return o.signWaiting(o.submit(path, form))
}

// signWaiting signs the request that a page waits for, and returns the page that follows.
func (o *officer) signWaiting(waiting page) page {
	o.t.Helper()
	inbox := decode[struct {
		ID      string
		Payload struct {
			Domain string
			Body   []byte
		}
	}](o.t, o.command(map[string]any{"verb": "fetch"}))
	signature, err := o.keys.Sign(inbox.Payload.Domain, inbox.Payload.Body)
	check(o.t, err)
	o.command(map[string]any{"verb": "sign", "id": inbox.ID, "signature": signature[:]})
	return o.open(waiting.path)
}

func (o *officer) mute(flag string) {
	o.t.Helper()
	o.submit("/console/flags/"+flag+"/mute",
		url.Values{"reason": {"an exercise"}, "until": {time.Now().AddDate(0, 0, 7).Format(time.DateOnly)}})
}

// judge reviews a flag, has both officers sign the verdict "misuse", and returns the closed review's page.
func judge(security, auditor *officer, flag string) page {
	security.t.Helper()
	address := security.submit("/console/reviews", url.Values{"flag": {flag}}).path
	security.sign(address, url.Values{"action": {"verdict_proposed"}, "verdict": {"misuse"}, "text": {"与办件无关"}})
	return auditor.sign(address, url.Values{"action": {"verdict_confirmed"}})
}

// command sends one of the signer page's commands, in the form that exchange/internal/oversight/signing defines.
func (o *officer) command(command map[string]any) string {
	o.t.Helper()
	post := func(envelope map[string]any) string {
		body, err := json.Marshal(envelope)
		check(o.t, err)
		return o.send(http.MethodPost, "/signing", "application/json", body).text
	}
	about, err := json.Marshal(command)
	check(o.t, err)
	challenge := decode[struct{ Challenge string }](o.t, post(map[string]any{})).Challenge
	signature, err := o.keys.Sign("xinqiao/signing-command/v1",
		[]byte(strings.TrimPrefix(o.base, "https://")+"\n"+challenge+"\n"+string(about)))
	check(o.t, err)
	return post(map[string]any{"challenge": challenge, "key": rule.AdminKey(o.keys.SignPublic()), "about": about,
		"signature": signature[:]})
}
