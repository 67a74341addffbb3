// Package adminauth sends and authenticates the commands that administrators sign, by challenge and response.
package adminauth

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/upgrade"
	"xinqiao/exchange/internal/oversight/adminlog"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/ledger"
	"xinqiao/policy/rule"
)

// An Authenticator verifies signed commands against the department's administrators on the ledger.
type Authenticator struct {
	host    *host.Host
	blocked func() *exchange.Error
	member  func() *local.Member
	key     []byte       // authenticates this process's challenges
	refused atomic.Int64 // when a refusal was last logged, Unix seconds
}

// New returns an Authenticator. It refuses everybody while blocked returns an error.
func New(h *host.Host, blocked func() *exchange.Error, p func() *local.Member) *Authenticator {
	return &Authenticator{host: h, blocked: blocked, member: p, key: []byte(rand.Text())}
}

const (
	challengeLife = time.Minute // from challenge to signature
	maxCommand    = 64 << 10
)

var errRefused = errors.New("the node refused the command")

// Send signs a command with an administrator's key, and decodes the node's response into out. node is the address of
// the HTTPS listener, https://host:port.
func Send(ctx context.Context, c *http.Client, node, path, domain string, about []byte, by rule.Signer, out any) (
	host string, err error) {
	base, err := url.Parse(node)
	if err != nil || base.Scheme != "https" || base.Host == "" {
		return "", fmt.Errorf("%q is not the address of a node: want https://host:port", node)
	}
	post := func(in signing.Envelope, out any) error {
		b, err := json.Marshal(in)
		if err != nil {
			return err
		}
		req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+base.Host+path, bytes.NewReader(b))
		if err != nil {
			return err
		}
		resp, err := c.Do(req)
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		answer, err := io.ReadAll(io.LimitReader(resp.Body, maxCommand))
		switch {
		case err != nil:
			return err
		case bytes.HasPrefix(answer, []byte(exchange.CodeUpgrade)):
			return upgrade.Error()
		case resp.StatusCode != http.StatusOK:
			return fmt.Errorf("%w: %s", errRefused, strings.TrimSpace(string(answer)))
		}
		return json.Unmarshal(answer, out)
	}
	var asked signing.Envelope
	if err := post(signing.Envelope{}, &asked); err != nil {
		return "", err
	}
	in := signing.Envelope{Challenge: asked.Challenge, Key: rule.AdminKey(by.SignPublic()), About: about}
	sig, err := by.Sign(domain, in.Body(base.Host))
	if err != nil {
		return "", err
	}
	in.Signature = sig[:]
	return base.Host, post(in, out)
}

// challenge is the time with a MAC, so the node need not store it.
func (a *Authenticator) challenge(at time.Time) string {
	text := at.UTC().Format(time.RFC3339)
	mark := gm.HMAC(a.host.ID.Engine, a.key, []byte(text))
	return text + " " + hex.EncodeToString(mark[:])
}

// Authenticate returns the administrator who signed the request's command, in any role. Unless ok, it has responded
// with a challenge or a refusal.
func (a *Authenticator) Authenticate(w http.ResponseWriter, r *http.Request, domain string) (
	who exchange.Administrator, about []byte, ok bool) {
	return a.authenticate(w, r, domain, a.administrator)
}

// A finder returns the officer that matches, or the zero value.
type finder func(context.Context, func(exchange.Administrator) bool) (exchange.Administrator, error)

func (a *Authenticator) authenticate(w http.ResponseWriter, r *http.Request, domain string, find finder) (
	who exchange.Administrator, about []byte, ok bool) {
	if cause := a.host.Upgrade.Refusal(); cause != nil {
		w.Header().Set(signing.RefusalHeader, string(signing.RefusedLedger))
		http.Error(w, cause.Error(), http.StatusServiceUnavailable)
		return who, nil, false
	}
	var in signing.Envelope
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxCommand)).Decode(&in); err != nil {
		http.Error(w, "the body is not a signed admin command", http.StatusBadRequest)
		return who, nil, false
	}
	if in.Key == "" {
		Respond(w, signing.Envelope{Challenge: a.challenge(a.host.Clock())})
		return who, nil, false
	}
	who, refusal, err := a.signer(r.Context(), r.Host, domain, in, find)
	event := adminlog.Event{Who: string(signing.OperatorOf(who.ID)), Kind: adminlog.Login, Action: r.Pattern,
		Outcome: adminlog.Succeeded}
	if event.From, _, _ = net.SplitHostPort(r.RemoteAddr); err == nil && domain == signing.LoginDomain {
		refusal, err = signing.RefusedLedger, a.host.AdminLog.Put(&event)
	}
	if err != nil {
		a.host.AdminLog.Refuse(adminlog.Event{From: event.From, Kind: event.Kind, Action: event.Action})
		// One line a second: whoever reaches the node can try.
		if now := a.host.Clock().Unix(); a.refused.Swap(now) != now {
			a.host.Log.Warn("refused a signed admin command", "path", r.URL.Path, "remote", r.RemoteAddr, "err", err)
		}
		w.Header().Set(signing.RefusalHeader, string(refusal))
		http.Error(w, "the command must be signed within a minute, for this address, by an authorised administrator",
			http.StatusForbidden)
		return who, nil, false
	}
	return who, in.About, true
}

// AllowSignerPage lets a page that was opened from disk read the response. Browsers refuse this wildcard for requests
// with cookies, and only a signature authenticates these endpoints.
func AllowSignerPage(w http.ResponseWriter) {
	w.Header().Set("Access-Control-Allow-Origin", "*")
	w.Header().Set("Access-Control-Expose-Headers", signing.RefusalHeader)
}

// Respond sends the result of a command.
func Respond(w http.ResponseWriter, out any) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	_ = json.NewEncoder(w).Encode(out) // the client is gone if it fails
}

// signer returns the officer who signed an envelope.
func (a *Authenticator) signer(ctx context.Context, host, domain string, in signing.Envelope, find finder) (
	who exchange.Administrator, _ signing.Refusal, err error) {
	text, _, _ := strings.Cut(in.Challenge, " ")
	at, err := time.Parse(time.RFC3339, text)
	switch now := a.host.Clock(); {
	case !a.host.ReachedAs((&url.URL{Host: host}).Hostname()):
		return who, signing.RefusedAddress, errors.New("signed for another address")
	case err != nil || !gm.Equal([]byte(a.challenge(at)), []byte(in.Challenge)) || now.Before(at) ||
		now.Sub(at) > challengeLife:
		return who, signing.RefusedChallenge, errors.New("the challenge has expired or is from another node")
	case len(in.Signature) != gm.SignatureSize:
		return who, signing.RefusedKey, errors.New("no signature")
	}
	if who, err = find(ctx, func(x exchange.Administrator) bool { return x.Key == in.Key }); err != nil {
		return who, signing.RefusedLedger, err
	}
	key, err := rule.ReadAdminKey(who.Key)
	if err != nil || !a.host.ID.Engine.Verify(key, gm.Preimage(domain, in.Body(host)), gm.Signature(in.Signature)) {
		return exchange.Administrator{}, signing.RefusedKey, errors.New("not signed by an authorised administrator")
	}
	return who, "", nil
}

// administrator returns the department's current administrator that matches, or the zero value.
func (a *Authenticator) administrator(ctx context.Context, match func(exchange.Administrator) bool) (
	found exchange.Administrator, err error) {
	if err := a.blocked(); err != nil {
		return found, err
	}
	err = a.host.Ledger.Read(ctx, func(v *ledger.View) error {
		found = exchange.Administrator{}
		f := v.Fact(ledger.FactMember, string(a.host.Config.Department))
		if !f.In(v.Now()) {
			return errors.New("the department is not a member")
		}
		m, err := ledger.DecodeMember(f.Content)
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(m.Administrators, func(a exchange.Administrator) bool {
			return match(a) && a.SignsAt(v.Now())
		}); i >= 0 {
			found = m.Administrators[i]
		}
		return nil
	})
	return found, err
}

// Role returns an officer's role, or "" if their key no longer counts or the ledger cannot be read.
func (a *Authenticator) Role(ctx context.Context, officer string) exchange.AdminRole {
	who, err := a.officer(ctx, func(x exchange.Administrator) bool { return x.ID == officer })
	if err != nil {
		return ""
	}
	return who.Role
}
