package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"xinqiao/crypto/envelope"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/broker"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/source"
	"xinqiao/ledger"
	"xinqiao/ledger/index"
)

// openBroker opens what the broker works with, and then the broker.
func (n *Node) openBroker(ctx context.Context) error {
	items, drafts, err := governance.ReadCatalogue(n.cfg.Catalogue, n.cfg.Department)
	if err != nil {
		return err
	}
	n.sources.configs, n.sources.inForce = sourceConfigs(n.cfg), items
	opened, err := n.openSources(ctx, slices.Concat(items, drafts))
	if err != nil {
		return err
	}
	n.sources.use(opened)
	n.push("sources", func(context.Context) error { return n.sources.use(nil) })
	key, id, err := n.id.authorityEnc(n.clock())
	if err != nil {
		return err
	}
	if err := n.openRoster(); err != nil {
		n.log.Warn("nobody can ask", "err", err)
	}
	stage, err := source.OpenVault(n.cfg.Vault, n.id.keys, n.id.engine)
	if err != nil {
		return err
	}
	n.people, err = openPersonLists(n.cfg.PersonCRL, n.log, n.clock)
	if err != nil && (len(n.cfg.PersonCRLFrom) == 0 || !errors.Is(err, os.ErrNotExist)) {
		return fmt.Errorf("person_crl: %w", err)
	}
	told, err := readNotices(n.id.engine, n.cfg.Notices)
	if err != nil {
		return err
	}
	n.broker = broker.New(broker.Config{Self: n.cfg.Department, Population: n.cfg.Population, Engine: n.id.engine, Ledger: n.ledger,
		Keys: n.id.keys, Signers: n.id.own.signer, Openers: n.id.own.all,
		Authority: envelope.Recipient{ID: id, Key: key}, SigningCert: n.id.signing, SealingCert: n.id.sealing, PersonRevoked: n.people.revoked,
		Source: &n.sources, Vault: &n.sources, Stage: stage, Peer: n.client, Store: records{n.store}, Roster: n.tickets, Contact: n.cfg.Contact, Notices: told, CallBacks: n.cfg.callBacks(), Clock: n.clock, Log: n.log,
		Observe: n.metrics.observeExchange, Crash: n.crash,
		BodyOpened: func(author exchange.Dept, entry ledger.ID, d broker.Detail) {
			n.index.Open(author, entry.String(), index.Detail{Subject: d.Subject.ID, Item: d.Item, Views: d.Views, Purpose: d.Purpose,
				Case: d.Case, Operator: d.Operator, Unit: d.Unit, Supervisor: d.Supervisor, Authority: d.Authority, Signed: d.Signed, Rule: d.Rule, Reasons: d.Reasons})
		},
		BodyErased: func(author exchange.Dept, entry ledger.ID) { n.index.Forget(author, entry.String()) }, Answers: n.answersAbout,
		MayAsk: n.mayAsk, CatchUp: n.levelWithLeader, KeepFiles: n.cfg.Retention.files(), LogsKept: n.cfg.Retention.logs})
	return nil
}

// readNotices reads the department's own texts for people who are to consent.
func readNotices(e gm.Engine, files []string) (list []broker.ConsentNotice, err error) {
	for _, file := range files {
		raw, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("notices: %w", err)
		}
		if err := exchange.CheckUTF8(raw); err != nil {
			return nil, fmt.Errorf("notices: %s: %w", filepath.Base(file), err)
		}
		n, err := broker.ReadConsentNotice(e, exchange.Typed(raw))
		if err != nil {
			return nil, fmt.Errorf("notices: %s: %w", filepath.Base(file), err)
		}
		list = append(list, n)
	}
	return list, nil
}
