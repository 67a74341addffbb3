package renew

import (
	"bytes"
	"context"
	"errors"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/renewal"
	"xinqiao/exchange/internal/node/host"
)

// AtStart is the outcome for a reply that a stopped node installs once it runs.
const AtStart renewal.Outcome = "installs-at-start"

// refusal returns the error for a reply that changes nothing. Whoever has brought the reply may read it.
func refusal(cause error) error {
	key, _ := errors.AsType[*exchange.Message](cause)
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Msg: cause.Error(), Key: key,
		Hint: "nothing was changed; see xinqiao manual operate/renewal"}
}

// check decides whether a reply may replace the certificates that id has. Every reason against it is a refusal.
func (p *Pending) check(c host.Config, id *host.Identity, reply renewal.Reply, now time.Time) error {
	present := id.Credentials.Load()
	trust := renewal.Trust{Now: now, Root: id.Anchors.ParsedRoot(), Revoked: id.Revocations.Check,
		WebCA: readWebCA(c), Web: id.Web.Load().Leaf}
	if err := reply.Check(p.Request, trust); err != nil {
		return refusal(err)
	}
	if !p.Confirmed {
		return refusal(exchange.Errorf("%s has not yet checked a copy of its keyring with xinqiao renew --confirm",
			c.Department))
	}
	// After a restore, the node may have taken the reply's signing certificate from the ledger.
	if !bytes.Equal(present.Pair.Sign, p.Request.PresentSign) && !bytes.Equal(present.Pair.Sign, reply.Sign) {
		return refusal(exchange.Errorf("%s has installed other certificates since the request", c.Department))
	}
	if err := id.Keys.Reload(); err != nil {
		return err
	}
	if !p.keysIn(id.Keys) {
		return refusal(exchange.Errorf("the keyring of %s no longer has the requested keys", c.Department))
	}
	return nil
}

// keep stores a reply that check has accepted. One whose installation has begun is not replaced.
func (p *Pending) keep(c host.Config, reply renewal.Reply) error {
	var web []byte
	if reply.Web != nil {
		web = cert.EncodePEM(reply.Web.Raw)
	}
	file, err := p.Request.Reply(reply.Sign, reply.Enc, web)
	if err != nil || string(file) == p.ReplyFile {
		return err
	}
	if p.Begun(c) {
		return refusal(exchange.Errorf("%s is installing another reply", c.Department))
	}
	p.Reply = &reply
	p.ReplyFile = string(file)
	return p.save(c)
}

// uses reports whether id has all certificates of a reply.
func uses(id *host.Identity, reply renewal.Reply) bool {
	pair := id.Credentials.Load().Pair
	return bytes.Equal(pair.Sign, reply.Sign) && bytes.Equal(pair.Enc, reply.Enc) &&
		(reply.Web == nil || reply.Web.Equal(id.Web.Load().Leaf))
}

// expired reports whether the other members and the standby refuse this host. It then cannot wait for any of them.
func expired(id *host.Identity, now time.Time) bool {
	present := id.Credentials.Load()
	for _, chain := range [][]byte{present.Pair.Sign, present.Pair.Enc} {
		if _, end, err := id.Anchors.ParsedRoot().Validity(chain); err == nil && now.After(end) {
			return true
		}
	}
	return false
}

// InstallStopped takes a reply for a node that is not running. Only a running node can ask its standby and the ledger,
// so the files are replaced at once only if the present certificates have expired.
func InstallStopped(ctx context.Context, c host.Config, id *host.Identity, file []byte, now time.Time) (
	outcome renewal.Outcome, err error) {
	reply, err := renewal.ReadReply(file)
	if err != nil {
		return "", err
	}
	if uses(id, reply) {
		return renewal.AlreadyInstalled, nil
	}
	err = change(ctx, c, func(p *Pending) error {
		if err := p.check(c, id, reply, now); err != nil {
			return err
		}
		if err := p.keep(c, reply); err != nil {
			return err
		}
		if !expired(id, now) {
			outcome = AtStart
			return nil
		}
		outcome = renewal.Installed
		return replace(p.files(c), func(string) {})
	})
	return outcome, err
}
