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
	"xinqiao/exchange/node/internal/host"
	"xinqiao/exchange/node/internal/publish"
	"xinqiao/exchange/node/internal/query"
	"xinqiao/exchange/node/internal/service"
	"xinqiao/exchange/node/internal/sources"
	"xinqiao/exchange/source"
	"xinqiao/ledger"
	"xinqiao/ledger/index"
	"xinqiao/ledger/store"
	"xinqiao/policy/authority"
)

// openBroker opens what the broker works with, and then the broker.
func (n *Node) openBroker(ctx context.Context) error {
	n.metrics, n.index = newMetrics(n), query.NewIndex(n.host.ID.Engine)
	items, drafts, err := governance.ReadCatalogue(n.host.Config.Catalogue, n.host.Config.Department)
	if err != nil {
		return err
	}
	n.sources = sources.New(n.host)
	opened, err := n.sources.Open(ctx, slices.Concat(items, drafts))
	if err != nil {
		return err
	}
	n.sources.Use(opened)
	n.host.OnClose("sources", func(context.Context) error { return n.sources.Use(nil) })
	key, id, err := n.host.ID.AuthorityKey(n.host.Clock())
	if err != nil {
		return err
	}
	stage, err := source.OpenVault(n.host.Config.Vault, n.host.ID.Keys, n.host.ID.Engine)
	if err != nil {
		return err
	}
	n.people, err = host.OpenPersonLists(n.host.Config.PersonCRL, n.host.Log, n.host.Clock)
	if err != nil && (len(n.host.Config.PersonCRLFrom) == 0 || !errors.Is(err, os.ErrNotExist)) {
		return fmt.Errorf("person_crl: %w", err)
	}
	told, err := readNotices(n.host.ID.Engine, n.host.Config.Notices)
	if err != nil {
		return err
	}
	n.broker = broker.New(broker.Config{Self: n.host.Config.Department, Population: n.host.Config.Population, Engine: n.host.ID.Engine, Ledger: n.host.Ledger,
		Keys: n.host.ID.Keys, Signers: n.host.ID.Own.Signer, Openers: n.host.ID.Own.Openers,
		Authority: envelope.Recipient{ID: id, Key: key}, SigningCert: n.host.ID.SigningKey, SealingCert: n.host.ID.SealingKey, PersonRevoked: n.people.Check,
		Source: n.sources, Vault: n.sources, Stage: stage, Peer: n.host.Peers, Store: records{n.host.Store}, Roster: func() []authority.Ticket { return n.publisher.Tickets() }, Contact: n.host.Config.Contact, Notices: told, CallBacks: host.CallBackPercent(n.host.Config), Clock: n.host.Clock, Log: n.host.Log,
		Observe: n.metrics.observeExchange, Crash: n.host.Crash,
		BodyOpened: func(author exchange.Dept, entry ledger.ID, d broker.Detail) {
			n.index.Open(author, entry.String(), index.Detail{Subject: d.Subject.ID, Item: d.Item, Views: d.Views, Purpose: d.Purpose,
				Case: d.Case, Operator: d.Operator, Unit: d.Unit, Supervisor: d.Supervisor, Authority: d.Authority, Signed: d.Signed, Rule: d.Rule, Reasons: d.Reasons})
		},
		BodyErased: func(author exchange.Dept, entry ledger.ID) { n.index.Forget(author, entry.String()) },
		Answers: func(s exchange.Subject, item exchange.Item, upTo ledger.ID) ([]ledger.ID, error) {
			return n.query.AnswersAbout(s, item, upTo)
		},
		MayAsk: n.mayAsk, CatchUp: n.cluster.SyncWithLeader, KeepFiles: n.host.Config.Retention.FilesKept(), LogsKept: n.host.Config.Retention.LogsUntil})
	n.query = query.New(n.host, n.cluster, n.broker, n.index)
	n.publisher = publish.New(n.host, n.cluster, n.broker, n.sources, items)
	n.service = service.New(n.host, n.cluster, n.broker, n.query, n.publisher)
	n.backlog = newBacklog(n.host, n.broker, n.publisher)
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

// records is the store as the broker writes to it.
type records struct{ *store.Store }

// Update makes several changes in one durable transaction.
func (r records) Update(changes []broker.Change) error {
	list := make([]store.Record, len(changes))
	for i, c := range changes {
		list[i] = store.Record(c)
	}
	return r.Store.Update(list)
}
