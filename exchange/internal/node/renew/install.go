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
	if err != nil || p == nil || !p.Confirmed || p.Reply != nil {
		return nil, err
	}
	held, _ := in.Host.Ledger.AppliedCerts(in.Host.Config.Department)
	if !bytes.Equal(held.Sign, p.Request.PresentSign) {
		return nil, nil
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
		return renewal.AlreadyInstalled, in.record(ctx)
	}
	isolated := expired(h.ID, h.Clock())
	if h.Mode == host.Passive && !isolated {
		return "", &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeStandby,
			Msg: "this host is not the active one", Hint: "run the command on the active host; see xinqiao standby status"}
	}
	outcome := renewal.WaitingForStandby
	err = change(ctx, h.Config, func(p *Pending) error {
		if err := in.check(p, reply); err != nil {
			return err
		}
		if err := p.keep(h.Config, reply); err != nil || !in.mayReplace(p) {
			return err
		}
		outcome = renewal.Installed
		return in.use(p)
	})
	switch {
	case errors.Is(err, ErrNoRequest):
		return "", refusal(err)
	case err != nil:
		return "", err
	case outcome == renewal.Installed && !isolated: // otherwise the ledger may have no leader for days
		return outcome, in.record(ctx)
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

// mayReplace reports whether the standby, if there is one, has the new keys and the reply. Without them it could not
// take over once the ledger has the new certificates.
func (in Installer) mayReplace(p *Pending) bool {
	h := in.Host
	if p.Begun(h.Config) || expired(h.ID, h.Clock()) {
		return true
	}
	err := h.RequireStandby()
	if err != nil {
		h.Log.Debug("the new certificates wait for the standby", "err", err)
	}
	return err == nil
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

// record puts the certificates in use on the ledger, unless they are there, and then closes the renewal.
func (in Installer) record(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, recordWithin)
	defer cancel()
	if !in.recorded() {
		if err := in.Cluster.RecordCertificates(ctx); err != nil {
			return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeNoQuorum, Err: err,
				Msg:  "the new certificates are installed, but the ledger has not recorded them yet",
				Hint: "the node keeps trying; see xinqiao doctor on its host"}
		}
	}
	err := change(ctx, in.Host.Config, func(p *Pending) error {
		if !in.finished(p) {
			return nil
		}
		return os.Remove(host.RenewalFile(in.Host.Config))
	})
	if errors.Is(err, ErrNoRequest) {
		return nil
	}
	return err
}

func (in Installer) recorded() bool {
	held, _ := in.Host.Ledger.AppliedCerts(in.Host.Config.Department)
	return bytes.Equal(held.Sign, in.Host.ID.Credentials.Load().Pair.Sign)
}

// finished reports whether the ledger has the certificates in use, and nothing of p is left to install.
func (in Installer) finished(p *Pending) bool { return in.recorded() && !in.awaitsInstallation(p) }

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
		return in.record(ctx)
	case p.Reply == nil:
		return nil
	}
	err = change(ctx, h.Config, func(p *Pending) error {
		if p.Reply == nil || !in.awaitsInstallation(p) {
			return nil
		}
		if !p.Begun(h.Config) {
			if err := in.check(p, *p.Reply); err != nil {
				return err
			}
		}
		if !in.mayReplace(p) {
			return nil
		}
		return in.use(p)
	})
	if errors.Is(err, ErrNoRequest) {
		return nil
	}
	return err
}
