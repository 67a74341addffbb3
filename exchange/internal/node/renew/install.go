package renew

import (
	"bytes"
	"context"
	"errors"
	"os"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/jobs"
	"xinqiao/exchange/internal/core/renewal"
	"xinqiao/exchange/internal/node/cluster"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
)

const (
	retryEvery   = 2 * time.Second
	recordWithin = 20 * time.Second // less than the other node waits
)

// An Installer puts a reply's certificates to use in a running node. It is safe for concurrent use.
type Installer struct {
	Host    *host.Host
	Cluster *cluster.Cluster
}

// Offer returns the request for the authority's inbox, or nil.
func (in Installer) Offer() ([]byte, error) {
	p, err := Read(in.Host.Config)
	if err != nil || p == nil || !p.Confirmed || p.Reply != nil || !in.inForce(p.Request.PresentSign) {
		return nil, err
	}
	return []byte(p.RequestFile), nil
}

// Install checks a reply from anybody, keeps it, and goes as far with it as it can. Run does the rest.
func (in Installer) Install(ctx context.Context, file []byte) (renewal.Outcome, error) {
	h := in.Host
	reply, err := renewal.ReadReply(file)
	if err != nil {
		return "", refusal(err)
	}
	if uses(h.ID, reply) {
		return renewal.AlreadyInstalled, in.close(ctx)
	}
	isolated := expired(h.ID, h.Clock())
	if h.Mode == host.Passive && !isolated {
		return "", &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeStandby,
			Msg:  "this host is not the active one",
			Hint: "run the command on the active host; see xinqiao standby status"}
	}
	var outcome renewal.Outcome
	err = change(ctx, h.Config, func(p *Pending) (err error) {
		if err := in.check(p, reply); err != nil {
			return err
		}
		if err := p.keep(h.Config, reply); err != nil {
			return err
		}
		outcome, err = in.install(ctx, p)
		return err
	})
	switch {
	case errors.Is(err, ErrNoRequest):
		return "", refusal(err)
	case err != nil:
		return "", err
	case outcome == renewal.Installed && !isolated:
		return outcome, in.close(ctx)
	}
	return outcome, nil
}

// check also asks whether the ledger would take the certificates, unless this host is cut off from it.
func (in Installer) check(p *Pending, reply renewal.Reply) error {
	h := in.Host
	if err := p.check(h.Config, h.ID, reply, h.Clock()); err != nil || expired(h.ID, h.Clock()) {
		return err
	}
	if err := h.CheckRenewal(ledger.CertPair{Sign: reply.Sign, Enc: reply.Enc}); err != nil {
		return refusal(err)
	}
	return nil
}

// install puts a checked reply to use: first at the standby, which could otherwise not take over; then on the ledger,
// from which the other members learn of a new issuing CA; and last in this node. A node with expired certificates
// reaches neither, so it must begin with itself.
func (in Installer) install(ctx context.Context, p *Pending) (renewal.Outcome, error) {
	h := in.Host
	if p.Begun(h.Config) || expired(h.ID, h.Clock()) || in.inForce(p.Reply.Sign) {
		return renewal.Installed, in.use(p)
	}
	if err := h.RequireStandby(); err != nil {
		h.Log.Debug("the new certificates wait for the standby", "err", err)
		return renewal.WaitingForStandby, nil
	}
	ctx, cancel := context.WithTimeout(ctx, recordWithin)
	defer cancel()
	if err := in.Cluster.SyncWithLeader(ctx); err != nil {
		return "", notRecorded(err)
	}
	if err := h.RecordNext(ctx, ledger.CertPair{Sign: p.Reply.Sign, Enc: p.Reply.Enc}); err != nil {
		return "", notRecorded(err)
	}
	h.Crash("renewal-after-ledger")
	return renewal.Installed, in.use(p)
}

func notRecorded(cause error) error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Err: cause,
		Msg:  "the node has accepted the new certificates, but the ledger has not recorded them yet",
		Hint: "the node keeps trying; see xinqiao doctor on its host"}
}

// use replaces the files, and shows the new certificates to whoever connects.
func (in Installer) use(p *Pending) error {
	h := in.Host
	h.CredentialFiles.Lock()
	err := replace(p.files(h.Config), h.Crash)
	h.CredentialFiles.Unlock()
	if err != nil {
		return err
	}
	if err := h.ReloadCredentials(); err != nil {
		return err
	}
	h.Log.Info("installed new certificates", "serial", h.ID.Credentials.Load().Sign.Serial, "request", p.Request.Hash)
	return nil
}

// close puts the certificates in use on the ledger, unless they are there, and then deletes the renewal's file.
func (in Installer) close(ctx context.Context) error {
	h := in.Host
	ctx, cancel := context.WithTimeout(ctx, recordWithin)
	defer cancel()
	recorded := func() bool { return in.inForce(h.ID.Credentials.Load().Pair.Sign) }
	if !recorded() {
		if err := in.Cluster.RecordCertificates(ctx); err != nil {
			return notRecorded(err)
		}
	}
	err := change(ctx, h.Config, func(p *Pending) error {
		if !recorded() || in.awaitsInstallation(p) {
			return nil
		}
		if err := h.ReplicateFiles(); err != nil { // a standby needs the renewal's file until it has all others
			return err
		}
		return os.Remove(host.RenewalFile(h.Config))
	})
	if errors.Is(err, ErrNoRequest) {
		return nil
	}
	return err
}

// inForce reports whether the ledger has a signing chain for this department.
func (in Installer) inForce(sign []byte) bool {
	held, _ := in.Host.Ledger.AppliedCerts(in.Host.Config.Department)
	return bytes.Equal(held.Sign, sign)
}

// awaitsInstallation is false after the installation, and after the operator has renewed in another way. A node that
// was restored has the ledger's certificates, and may still lack the one for HTTPS.
func (in Installer) awaitsInstallation(p *Pending) bool {
	id := in.Host.ID
	present := id.Credentials.Load()
	return bytes.Equal(present.Pair.Sign, p.Request.PresentSign) ||
		bytes.Equal(readSign(in.Host.Config), p.Request.PresentSign) || // the node has not loaded that file yet
		present.Sign.Key == p.Request.Sign.Key && bytes.Equal(id.Web.Load().Leaf.Raw, p.Request.PresentWeb)
}

// Run finishes a renewal that has waited for the standby, the ledger or a start. It returns when ctx ends.
func (in Installer) Run(ctx context.Context) {
	jobs.Every(ctx, in.Host.Log, retryEvery, "failed to finish the renewal of the certificates", in.advance)
}

func (in Installer) advance(ctx context.Context) error {
	h := in.Host
	p, err := Read(h.Config)
	switch {
	case err != nil || p == nil:
		return err
	case !in.awaitsInstallation(p):
		return in.close(ctx)
	case p.Reply == nil:
		return nil
	}
	err = change(ctx, h.Config, func(p *Pending) error {
		if p.Reply == nil || !in.awaitsInstallation(p) {
			return nil
		}
		if !p.Begun(h.Config) { // the reply may have waited for long
			if err := in.check(p, *p.Reply); err != nil {
				return err
			}
		}
		_, err := in.install(ctx, p)
		return err
	})
	if errors.Is(err, ErrNoRequest) {
		return nil
	}
	return err
}
