package maintain

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/ledger"
	"xinqiao/ledger/replica"
	"xinqiao/ledger/store"
)

// recoveryWithin is how long after it was signed a recovery can be used: the ledger
// takes the authority's word for the time, and no older one.
const recoveryWithin = ledger.ClockBound - time.Minute

// Recover prepares the stopped node of a configuration to go on alone, by the
// authority's order. It opens the node's ledger and verifies all of it; then the order
// has to be the authority's next one on this ledger, for this node, no older than
// recoveryWithin, the ledger has to be the one that it names, and nobody whom it
// calls lost may answer. Only then is anything written.
func Recover(ctx context.Context, c host.Config, order []byte, o host.Options) (ledger.Recovery, error) {
	unlock, err := host.Lock(ctx, c, o.Log)
	if err != nil {
		return ledger.Recovery{}, err
	}
	defer unlock()
	h := host.New(c, o)
	rec, err := recoverLedger(ctx, h, order)
	if errors.Is(err, store.ErrLocked) {
		err = fmt.Errorf("%w: %w", ErrRuns, err)
	}
	return rec, errors.Join(err, h.Close(context.WithoutCancel(ctx)))
}

func recoverLedger(ctx context.Context, h *host.Host, order []byte) (rec ledger.Recovery, err error) {
	verifyAll := func() error { _, err := scrub(ctx, h); return err }
	for _, open := range []func() error{h.OpenIdentity, h.OpenStore, verifyAll, h.OpenLedger} {
		if err := open(); err != nil {
			return rec, err
		}
	}
	h.OnClose("ledger", func(context.Context) error { return h.Ledger.Close() })
	h.Ledger.Start(nobody{})
	if rec, err = checkRecovery(ctx, h, order); err != nil {
		return rec, err
	}
	if err := h.OpenPeers(); err != nil {
		return rec, err
	}
	if h.Recall(ctx) {
		return rec, fmt.Errorf("%w: its data directory was rolled back", governance.ErrLedgerShort)
	}
	if err := noneAnswers(ctx, h, rec.Lost); err != nil {
		return rec, err
	}
	self := replica.ServerID(h.Config.Department, host.Number(h.Config))
	err = replica.Recover(host.RaftDir(h.Config),
		replica.Recovery{Self: self, Term: rec.Term, Index: rec.Index, Applied: h.Ledger.AppliedIndex(), Order: order})
	switch {
	case err == nil: // the proof of a rollback may have been lost with the other voters
		err = host.MarkRecordsLost(h.Config)
	case errors.Is(err, replica.ErrLocked):
		err = fmt.Errorf("%w: %w", ErrRuns, err)
	case errors.Is(err, replica.ErrLogBehind), errors.Is(err, replica.ErrForgotten), errors.Is(err, replica.ErrNoVoter):
		err = fmt.Errorf("%w: %w", governance.ErrLedgerShort, err)
	}
	return rec, err
}

// checkRecovery holds an order to this node's ledger.
func checkRecovery(ctx context.Context, h *host.Host, order []byte) (ledger.Recovery, error) {
	var rec ledger.Recovery
	var seq uint64
	var last, cert gm.Digest
	var der []byte
	err := h.Ledger.Read(ctx, func(v *ledger.View) error {
		seq, last = v.Chain(exchange.Authority)
		cert = v.SignCert(exchange.Authority)
		certs, err := ledger.DecodeCerts(v.Fact(ledger.FactCert, string(exchange.Authority)).Content)
		der = certs.Sign
		return err
	})
	if h.Ledger.Size() == 0 {
		return rec, fmt.Errorf("%w: its ledger is empty", governance.ErrLedgerShort)
	}
	if err != nil {
		return rec, err
	}
	if frames := ledger.RecoveryFrames(order); len(frames) > 1 {
		next, err := governance.Snapshot{}.AfterRenewal(h.ID.Engine, frames[0])
		if err = cmp.Or(err, h.Ledger.CheckFrame(frames[0])); err != nil {
			return rec, fmt.Errorf("%w: the authority's renewal: %w", governance.ErrRecovery, err)
		}
		renewed, _ := next.Authority() // without one, the next check fails
		hash, _ := hex.DecodeString(next.Last)
		order, seq, last, cert, der = frames[1], seq+1, gm.Digest(hash), renewed.Fingerprint, []byte(renewed.Chain)
	}
	now := h.Clock()
	_, key, err := h.ID.SigningKey(der, now)
	if err != nil {
		return rec, fmt.Errorf("the authority's certificate: %w", err)
	}
	body, entries, err := ledger.OpenFrame(h.ID.Engine, order, key)
	switch {
	case err != nil:
		return rec, fmt.Errorf("%w: %w", governance.ErrRecovery, err)
	case body.Dept != exchange.Authority || body.Cert != cert || body.Origin != h.ID.Anchors.Origin:
		return rec, fmt.Errorf("%w: it is for the ledger %s, "+
			"or signed with a certificate that this ledger does not have", governance.ErrRecovery, body.Origin)
	case entries[0].Fact == nil || entries[0].Fact.Type != ledger.FactRecovery:
		return rec, fmt.Errorf("%w: the file contains another kind of change", governance.ErrRecovery)
	}
	if rec, err = ledger.DecodeRecovery(entries[0].Fact.Content); err != nil {
		return rec, fmt.Errorf("%w: %w", governance.ErrRecovery, err)
	}
	age := now.Sub(time.UnixMilli(entries[0].Origin))
	switch {
	case rec.Node != h.Config.Department:
		return rec, fmt.Errorf("%w: it is for the node of %s", governance.ErrRecovery, rec.Node)
	case body.Seq != seq+1 || body.Prev != last:
		return rec, fmt.Errorf("%w: it is the authority's change %d, and this ledger is at %d",
			governance.ErrRecoveryOld, body.Seq, seq)
	case age > recoveryWithin || age < -time.Minute:
		return rec, fmt.Errorf("%w: it was signed %v ago by this node's clock, and expires after %v",
			governance.ErrRecoveryOld, age.Round(time.Second), recoveryWithin)
	}
	return rec, h.CheckRecoveryHead(rec, true)
}

// noneAnswers asks the voters that are called lost, and takes it for an answer when
// anything listens where they should be: whoever is there could go on beside this node.
func noneAnswers(ctx context.Context, h *host.Host, lost []exchange.Dept) error {
	members := h.Members()
	for _, dept := range lost {
		for _, addr := range governance.HostAddresses(members[dept]) {
			if listening(ctx, addr) {
				return fmt.Errorf("%w: %s is still listening at %s", governance.ErrNotLost, dept, addr)
			}
		}
	}
	return nil
}

// nobody replicates nothing: a ledger that is only read.
type nobody struct{}

func (nobody) Propose(context.Context, []byte) error { return ledger.ErrNotProposed }
