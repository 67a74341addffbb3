package node

import (
	"bytes"
	"context"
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
	"xinqiao/ledger"
	"xinqiao/policy/rule"
)

// A word is what a department's administrator says to its node from wherever they are: first the
// node gives a challenge, then they sign it, and what they want done, with their own key.
type word struct {
	Challenge string `json:"challenge,omitempty"`
	Key       string `json:"key,omitempty"` // as in exchange.Administrator
	Signature []byte `json:"signature,omitempty"`
	About     []byte `json:"about,omitempty"` // what is to be done
}

// words is what a node has to know of those that administrators sign.
type words struct {
	key     []byte       // marks this process's challenges
	refused atomic.Int64 // when a refused one was logged last, Unix seconds
}

const (
	wordWithin = time.Minute // from challenge to signature
	maxWord    = 64 << 10
)

// body is what is signed. With the host in it nobody can hand on a signature that was made for
// another address, and with About nobody can have something else done.
func (in *word) body(host string) []byte {
	b := []byte(host + "\n" + in.Challenge)
	if len(in.About) > 0 {
		b = append(append(b, '\n'), in.About...)
	}
	return b
}

var errWord = errors.New("the node refused the command")

// say has a node do what about says, as the administrator whose key signs, and reads its answer
// into out. node is the address of its HTTPS listener, https://host:port; the host is returned.
func say(ctx context.Context, c *http.Client, node, path, domain string, about []byte, by rule.Signer, out any) (host string, err error) {
	base, err := url.Parse(node)
	if err != nil || base.Scheme != "https" || base.Host == "" {
		return "", fmt.Errorf("%q is not the address of a node: want https://host:port", node)
	}
	post := func(in word, out any) error {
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
		answer, err := io.ReadAll(io.LimitReader(resp.Body, maxWord))
		switch {
		case err != nil:
			return err
		case resp.StatusCode != http.StatusOK:
			return fmt.Errorf("%w: %s", errWord, strings.TrimSpace(string(answer)))
		}
		return json.Unmarshal(answer, out)
	}
	var asked word
	if err := post(word{}, &asked); err != nil {
		return "", err
	}
	in := word{Challenge: asked.Challenge, Key: rule.AdminKey(by.SignPublic()), About: about}
	sig, err := by.Sign(domain, in.body(base.Host))
	if err != nil {
		return "", err
	}
	in.Signature = sig[:]
	return base.Host, post(in, out)
}

// challenge is the time with this process's mark on it: it need not be kept.
func (n *Node) challenge(at time.Time) string {
	text := at.UTC().Format(time.RFC3339)
	mark := gm.HMAC(n.host.ID.Engine, n.words.key, []byte(text))
	return text + " " + hex.EncodeToString(mark[:])
}

// heard gives out a challenge, or returns which administrator in one of the roles, any when there
// are none, wants what done. Unless ok, it has answered.
func (n *Node) heard(w http.ResponseWriter, r *http.Request, domain string, roles ...exchange.AdminRole) (who string, about []byte, ok bool) {
	var in word
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxWord)).Decode(&in); err != nil {
		http.Error(w, "the body is not a signed admin command", http.StatusBadRequest)
		return "", nil, false
	}
	if in.Key == "" {
		answerWord(w, word{Challenge: n.challenge(n.host.Clock())})
		return "", nil, false
	}
	who, err := n.whose(r.Context(), r.Host, domain, in, roles)
	if err != nil {
		// One line a second: whoever reaches the node can try.
		if now := n.host.Clock().Unix(); n.words.refused.Swap(now) != now {
			n.host.Log.Warn("refused a signed admin command", "path", r.URL.Path, "remote", r.RemoteAddr, "err", err)
		}
		http.Error(w, "the command must be signed within a minute, for this address, by an authorised administrator",
			http.StatusForbidden)
		return "", nil, false
	}
	return who, in.About, true
}

func answerWord(w http.ResponseWriter, out any) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	_ = json.NewEncoder(w).Encode(out) // the client is gone if it fails
}

// whose returns the id of the administrator who has signed a word.
func (n *Node) whose(ctx context.Context, host, domain string, in word, roles []exchange.AdminRole) (id string, err error) {
	name, _, err := net.SplitHostPort(host)
	if err != nil {
		name = host
	}
	text, _, _ := strings.Cut(in.Challenge, " ")
	at, err := time.Parse(time.RFC3339, text)
	switch now := n.host.Clock(); {
	case !n.reachedAs(name):
		return "", errors.New("signed for another address")
	case err != nil || !gm.Equal([]byte(n.challenge(at)), []byte(in.Challenge)) || now.Before(at) || now.Sub(at) > wordWithin:
		return "", errors.New("the challenge has expired or is from another node")
	case len(in.Signature) != gm.SignatureSize:
		return "", errors.New("no signature")
	}
	if id, err = n.administrator(ctx, roles, func(a exchange.Administrator) bool { return a.Key == in.Key }); err != nil {
		return "", err
	}
	key, err := rule.ReadAdminKey(in.Key)
	if err != nil || id == "" || !n.host.ID.Engine.Verify(key, gm.Preimage(domain, in.body(host)), gm.Signature(in.Signature)) {
		return "", errors.New("not signed by an authorised administrator")
	}
	return id, nil
}

// administrator returns the id of the department's administrator in one of the roles who is meant,
// "" if that one's key has ended or there is none.
func (n *Node) administrator(ctx context.Context, roles []exchange.AdminRole, meant func(exchange.Administrator) bool) (id string, err error) {
	err = n.host.Ledger.Read(ctx, func(v *ledger.View) error {
		id = ""
		f := v.Fact(ledger.FactMember, string(n.host.Config.Department))
		if !f.In(v.Now()) {
			return errors.New("the department is not a member")
		}
		m, err := ledger.DecodeMember(f.Content)
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(m.Administrators, func(a exchange.Administrator) bool {
			return meant(a) && (len(roles) == 0 || slices.Contains(roles, a.Role)) && a.SignsAt(v.Now())
		}); i >= 0 {
			id = m.Administrators[i].ID
		}
		return nil
	})
	return id, err
}
