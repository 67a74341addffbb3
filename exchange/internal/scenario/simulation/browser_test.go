//go:build long && !race

package simulation

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"strings"

	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy/rule"
)

// A page is a response after all redirects.
type page struct {
	status     int
	path, body string
}

func readPage(resp *http.Response, err error) (page, error) {
	if err != nil {
		return page{}, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return page{resp.StatusCode, resp.Request.URL.RequestURI(), string(body)}, err
}

var markup = regexp.MustCompile(`(?s)^.*<main[^>]*>|<[^>]*>`)

func (p page) text() string {
	return strings.Join(strings.Fields(html.UnescapeString(markup.ReplaceAllString(p.body, " "))), " ")
}

func (p page) Error() string { return fmt.Sprintf("%s: status %d: %s", p.path, p.status, p.text()) }

// ok ends the step unless the request has succeeded.
func (p page) ok() page {
	if p.status != http.StatusOK {
		check(p)
	}
	return p
}

// find returns the first group of every match.
func (p page) find(pattern string) (found []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(p.body, -1) {
		found = append(found, html.UnescapeString(m[1]))
	}
	return found
}

func (p page) first(pattern string) string {
	found := p.find(pattern)
	if len(found) == 0 {
		check(fmt.Errorf("no %s in %w", pattern, p))
	}
	return found[0]
}

var attribute = regexp.MustCompile(`([\w-]+)(?:="([^"]*)")?`)

// form returns what a browser would submit of the inputs and selections in the page's main part.
func (p page) form() url.Values {
	_, p.body, _ = strings.Cut(p.body, "<main")
	form := url.Values{}
	var selection string
	for _, tag := range markup.FindAllString(p.body, -1) {
		a := url.Values{} // the element's name counts as an attribute
		for _, m := range attribute.FindAllStringSubmatch(tag, -1) {
			a.Set(m[1], html.UnescapeString(m[2]))
		}
		choice := a.Get("type") == "checkbox" || a.Get("type") == "radio"
		switch {
		case a.Has("input") && (!choice || a.Has("checked")):
			form.Add(a.Get("name"), a.Get("value"))
		case a.Has("select"):
			selection = a.Get("name")
		case a.Has("selected"):
			form.Add(selection, a.Get("value"))
		}
	}
	return form
}

func (p page) decode(into any) { check(json.Unmarshal([]byte(p.ok().body), into)) }

// original returns the holder's file from an annotated copy.
func original(archive string) string {
	var text []byte
	for _, f := range must(zip.NewReader(strings.NewReader(archive), int64(len(archive)))).File {
		if strings.HasPrefix(f.Name, "original") {
			text = must(io.ReadAll(must(f.Open())))
		}
	}
	return string(text)
}

// A browser is one person's. An officer's also plays their signer page.
type browser struct {
	town        *town
	client      http.Client
	base, token string
	keys        *keyring.Keyring
}

func (w *town) browse(base string) *browser {
	return &browser{town: w, base: base, client: http.Client{Transport: w, Jar: must(cookiejar.New(nil))}}
}

func (w *town) officer(dept, name string) *browser {
	b := w.browse(w.site(dept).URL)
	b.keys = w.keysOf(dept, name)
	return b
}

func (b *browser) send(method, path, contentType string, body []byte) page {
	req := must(http.NewRequestWithContext(b.town.ctx, method, b.base+path, bytes.NewReader(body)))
	req.Header.Set("Accept-Language", "en")
	req.Header.Set("Content-Type", contentType)
	if b.token != "" {
		req.Header.Set("Authorization", "Bearer "+b.token)
	}
	return must(readPage(b.client.Do(req)))
}

func (b *browser) get(path string) page { return b.send(http.MethodGet, path, "", nil) }

func (b *browser) post(path string, form url.Values) page {
	return b.send(http.MethodPost, path, "application/x-www-form-urlencoded", []byte(form.Encode()))
}

func (b *browser) postJSON(path string, body any) page {
	return b.send(http.MethodPost, path, "application/json", must(json.Marshal(body)))
}

func (b *browser) upload(path string, form url.Values, field, content string) page {
	var body bytes.Buffer
	parts := multipart.NewWriter(&body)
	for name, values := range form {
		for _, v := range values {
			check(parts.WriteField(name, v))
		}
	}
	must(io.WriteString(must(parts.CreateFormFile(field, "scan.png")), content))
	check(parts.Close())
	return b.send(http.MethodPost, path, parts.FormDataContentType(), body.Bytes())
}

// command sends a signed command, as the signer page does.
func (b *browser) command(path, domain string, about []byte) page {
	var e signing.Envelope
	b.postJSON(path, e).decode(&e)
	e.Key = rule.AdminKey(b.keys.SignPublic())
	e.About = about
	signature := must(b.keys.Sign(domain, e.Body(strings.TrimPrefix(b.base, "https://"))))
	e.Signature = signature[:]
	return b.postJSON(path, e)
}

func (b *browser) tryLogIn() page {
	p := b.command(signing.LoginPath, signing.LoginDomain, nil)
	if p.status != http.StatusOK {
		return p
	}
	var login struct{ Code string }
	p.decode(&login)
	return b.post("/console/login", url.Values{"code": {login.Code}})
}

func (b *browser) logIn() *browser {
	b.tryLogIn().ok()
	return b
}

// sign signs what waits for the officer, if anything does.
func (b *browser) sign() {
	send := func(c signing.Command) page {
		return b.command(signing.CommandPath, signing.CommandDomain, must(json.Marshal(c)))
	}
	var inbox signing.Inbox
	send(signing.Command{Verb: "fetch"}).decode(&inbox)
	if inbox.ID != "" {
		signature := must(b.keys.Sign(inbox.Payload.Domain, inbox.Payload.Body))
		send(signing.Command{Verb: "sign", ID: inbox.ID, Signature: signature[:]}) // the console shows the result
	}
}

// collect has a submitted form signed by the officer and then by the others, and returns the page that follows. It
// cancels a request that still waits for somebody.
func (b *browser) collect(submitted page, others ...*browser) (result page, done bool) {
	if !strings.HasPrefix(submitted.path, "/console/signatures/") {
		return submitted, false
	}
	b.sign()
	for _, other := range others {
		other.sign()
	}
	result = b.get(submitted.path)
	if result.path == submitted.path {
		b.post(submitted.path+"/cancel", nil)
		return result, false
	}
	return result, true
}
