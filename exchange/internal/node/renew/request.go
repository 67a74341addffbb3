package renew

import (
	"bytes"
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/renewal"
	"xinqiao/exchange/internal/node/host"
)

// Errors for which a command has advice.
var (
	ErrAgentKeys  = errors.New("the key agent has no newer signing and encryption keys than those in use")
	ErrOtherWebCA = errors.New("web-ca.pem is missing, or is not the CA of the present HTTPS certificate")
	ErrOtherWish  = errors.New("the open request asks for another HTTPS certificate")
	ErrOldCopy    = errors.New("the copy lacks the new keys")
)

// A Wish is what the operator says about a request.
type Wish struct {
	Anew     bool     // replace the open request
	AddHosts []string // to the names of the present HTTPS certificate
	KeepWeb  bool     // ask for no HTTPS certificate
}

// Request returns the open renewal if it can still succeed, and otherwise opens one with new keys. A node uses only the
// keys that its certificates name, so it goes on with the present ones.
func Request(ctx context.Context, c host.Config, id *host.Identity, wish Wish, now time.Time) (*Pending, error) {
	unlock, err := lock(ctx, c)
	if err != nil {
		return nil, err
	}
	defer unlock()
	p, err := Read(c)
	switch {
	case err != nil:
		return nil, err
	case p != nil && p.Begun(c):
		return nil, exchange.Errorf("the node is still installing the last reply: start it, and see xinqiao doctor")
	case p != nil && !wish.Anew && p.usable(id, now):
		return p, p.checkWish(wish)
	}
	if p, err = draft(c, id, wish, now); err != nil {
		return nil, err
	}
	return p, p.save(c)
}

// usable reports whether the authority would sign the request, or has signed it, and the reply could be installed.
func (p *Pending) usable(id *host.Identity, now time.Time) bool {
	sameWeb := p.WebKey == "" || bytes.Equal(p.Request.PresentWeb, id.Web.Load().Leaf.Raw)
	return bytes.Equal(p.Request.PresentSign, id.Credentials.Load().Pair.Sign) && sameWeb && p.keysIn(id.Keys) &&
		(p.Reply != nil || !p.Request.TooOld(now))
}

func (p *Pending) keysIn(keys *keyring.Keyring) bool {
	_, signs := keys.SignerOf(p.Request.Sign.Key)
	_, decrypts := keys.DecrypterOf(p.Request.Enc.Key)
	return signs && decrypts
}

func (p *Pending) checkWish(wish Wish) error {
	missing := func(name string) bool { return !slices.Contains(p.Request.WebHosts, name) }
	if wish.KeepWeb && p.WebKey != "" || slices.ContainsFunc(wish.AddHosts, missing) {
		return ErrOtherWish
	}
	return nil
}

// draft adds the keys to the keyring last, so that a refusal leaves none behind.
func draft(c host.Config, id *host.Identity, wish Wish, now time.Time) (p *Pending, err error) {
	present := id.Credentials.Load()
	d := renewal.Draft{Origin: id.Anchors.Origin, Dept: c.Department, Made: now, PresentSign: present.Pair.Sign}
	var webKey []byte
	if !wish.KeepWeb {
		if webKey, err = askForWeb(&d, c, id, wish.AddHosts); err != nil {
			return nil, err
		}
	}
	if err := askForKeys(&d, c, id, now); err != nil {
		return nil, err
	}
	file, err := d.Sign(present.SignKey.Sign)
	if err != nil {
		return nil, err
	}
	p = &Pending{stored: stored{RequestFile: string(file), WebKey: string(webKey)}}
	p.Request, err = renewal.ReadRequest(file)
	return p, err
}

// askForWeb returns the new private key.
func askForWeb(d *renewal.Draft, c host.Config, id *host.Identity, addHosts []string) (key []byte, err error) {
	present := id.Web.Load().Leaf
	if renewal.WebIssuer(readWebCA(c), present.Raw) == nil {
		return nil, ErrOtherWebCA
	}
	d.PresentWeb = present.Raw
	d.WebHosts = renewal.HostsOf(present)
	for _, name := range addHosts {
		if !slices.Contains(d.WebHosts, name) {
			d.WebHosts = append(d.WebHosts, name)
		}
	}
	if err := renewal.CheckHosts(d.WebHosts); err != nil {
		return nil, err
	}
	if key, err = cert.NewWebKey(); err != nil {
		return nil, err
	}
	d.WebKey, err = cert.WebPublicKey(key)
	return key, err
}

// readWebCA returns nil if the file is unreadable. No HTTPS certificate is accepted then.
func readWebCA(c host.Config) []byte {
	content, _ := os.ReadFile(host.WebCAFile(c))
	return content
}

func askForKeys(d *renewal.Draft, c host.Config, id *host.Identity, now time.Time) error {
	signPublic, encPublic, err := nextKeys(c, id, now)
	if err != nil {
		return err
	}
	sign, signs := id.Keys.SignerOf(signPublic)
	enc, decrypts := id.Keys.DecrypterOf(encPublic)
	if !signs || !decrypts {
		return keyring.ErrNoKey // retired in this very moment
	}
	present, err := cert.Describe(d.PresentSign)
	if err != nil {
		return err
	}
	dept := string(c.Department)
	signCSR, err := cert.NewCSR(dept, cert.Signing, present.Hosts, sign.TLSSigner())
	if err != nil {
		return err
	}
	encCSR, err := cert.NewCSR(dept, cert.Encryption, present.Hosts, enc.RequestSigner())
	if errors.Is(err, keyring.ErrRefused) { // a device signs only with signing keys
		encCSR, err = cert.NewPairedCSR(dept, present.Hosts, encPublic, sign.TLSSigner())
	}
	d.SignCSR = cert.EncodeCSR(signCSR)
	d.EncCSR = cert.EncodeCSR(encCSR)
	return err
}

// nextKeys makes two keys. An agent makes none for its clients, so its operator must have added them.
func nextKeys(c host.Config, id *host.Identity, now time.Time) (sign, enc gm.PublicKey, err error) {
	if _, agent := host.AgentSocket(c.Keyring); agent {
		present := id.Credentials.Load()
		sign = id.Keys.SignKeys()[0]
		enc = id.Keys.EncKeys()[0]
		if sign == present.Sign.Key || enc == present.Enc.Key {
			err = ErrAgentKeys
		}
		return sign, enc, err
	}
	if sign, err = id.Keys.AddSign(now); err != nil {
		return sign, enc, err
	}
	enc, err = id.Keys.AddEnc(now)
	return sign, enc, err
}

// Confirm notes that a copy of the keyring has the new keys. From then on the node offers the request, and accepts the
// reply. held are the keys of the node's agent, if it has one: the copy must have all that are not in a device.
func Confirm(ctx context.Context, c host.Config, copied, held []keyring.Key) (confirmed *Pending, err error) {
	inCopy := func(want keyring.Key) bool {
		return slices.ContainsFunc(copied, func(k keyring.Key) bool { return k.ID == want.ID })
	}
	err = change(ctx, c, func(p *Pending) error {
		for _, public := range []gm.PublicKey{p.Request.Sign.Key, p.Request.Enc.Key} {
			same := func(k keyring.Key) bool { return k.Public == public }
			if !slices.ContainsFunc(copied, same) && !slices.ContainsFunc(held, same) {
				return ErrOldCopy
			}
		}
		if slices.ContainsFunc(held, func(k keyring.Key) bool { return !k.InDevice && !inCopy(k) }) {
			return ErrOldCopy
		}
		p.Confirmed = true
		confirmed = p
		return p.save(c)
	})
	return confirmed, err
}
