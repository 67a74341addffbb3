package demo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/signer"
	"xinqiao/exchange/internal/oversight/signing"
)

// A browser is an administrator's session in the console, for the work that has neither a command nor an API.
type browser struct {
	http.Client
	site Site
	role exchange.AdminRole
}

func (s *story) enterConsole(ctx context.Context, dept exchange.Dept, role exchange.AdminRole) (*browser, error) {
	jar, err := cookiejar.New(nil)
	if err != nil {
		return nil, err
	}
	b := &browser{site: s.cluster.Site(dept), role: role, Client: http.Client{Transport: s.cluster.http.Transport,
		Jar: jar, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}}
	link, err := b.site.LogIn(ctx, s.cluster.http, role)
	if err != nil {
		return nil, err
	}
	_, code, _ := strings.Cut(link, "code=")
	_, err = b.submit(ctx, "/console/login", url.Values{"code": {code}})
	return b, err
}

// send returns the body of a response, and the page that it redirects to.
func (b *browser) send(ctx context.Context, method, path, body string) (raw []byte, next string, err error) {
	req, err := http.NewRequestWithContext(ctx, method, b.site.URL+path, strings.NewReader(body))
	if err != nil {
		return nil, "", err
	}
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	resp, err := b.Do(req)
	if err != nil {
		return nil, "", err
	}
	defer resp.Body.Close()
	if resp.StatusCode >= http.StatusBadRequest {
		return nil, "", fmt.Errorf("console of %s: %s %s: %s", b.site.Dept, method, path, resp.Status)
	}
	raw, err = io.ReadAll(resp.Body)
	return raw, resp.Header.Get("Location"), err
}

// submit posts a form, and returns the page that it leads to.
func (b *browser) submit(ctx context.Context, path string, form url.Values) (next string, err error) {
	_, next, err = b.send(ctx, http.MethodPost, path, form.Encode())
	return next, err
}

// submitSigned posts a form, and signs what the console then asks for, as the signer page does.
func (b *browser) submitSigned(ctx context.Context, path string, form url.Values) error {
	if _, err := b.submit(ctx, path, form); err != nil {
		return err
	}
	dir := filepath.Join(filepath.Dir(b.site.Config), string(b.role))
	keys, keysErr := os.ReadFile(filepath.Join(dir, "keys.xq"))
	passphrase, err := os.ReadFile(filepath.Join(dir, "passphrase"))
	if err := errors.Join(keysErr, err); err != nil {
		return err
	}
	session, err := signer.Unlock(keys, passphrase, b.site.URL)
	if err != nil {
		return err
	}
	inbox, err := b.command(ctx, func(c []byte) (signing.Envelope, error) { return session.Poll(c, false) })
	if err != nil {
		return err
	}
	shown, err := session.Receive(inbox)
	if err != nil {
		return err
	}
	reply, err := b.command(ctx, func(c []byte) (signing.Envelope, error) {
		return session.Answer(c, shown.Serial, true)
	})
	if err != nil {
		return err
	}
	var receipt signing.Receipt
	if err := json.Unmarshal(reply, &receipt); err != nil || receipt.State != signing.Done {
		return fmt.Errorf("sign for %s: the node replied %s", path, reply)
	}
	return nil
}

// command fetches a challenge, and sends the signer page's command that seal makes with it.
func (b *browser) command(ctx context.Context, seal func(challenge []byte) (signing.Envelope, error)) ([]byte, error) {
	challenge, _, err := b.send(ctx, http.MethodPost, signing.CommandPath, "{}")
	if err != nil {
		return nil, err
	}
	envelope, err := seal(challenge)
	if err != nil {
		return nil, err
	}
	body, err := json.Marshal(envelope)
	if err != nil {
		return nil, err
	}
	reply, _, err := b.send(ctx, http.MethodPost, signing.CommandPath, string(body))
	return reply, err
}
