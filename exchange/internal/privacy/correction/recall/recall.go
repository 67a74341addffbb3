// Package recall handles a holder's recall of all responses of an item in a period.
//
// A recall and its confirmations are facts on the ledger, and each node finds the affected responses in its own
// replica. So a node that was down or restored misses nothing.
package recall

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// A Service handles one department's recalls, as holder and as recipient. It is safe for concurrent use.
type Service struct {
	member  *local.Member
	index   Index
	tallies records.Table[tally] // by recall ID

	recent recent
}

// New returns a Service and declares its table.
func New(p *local.Member, index Index) *Service {
	return &Service{member: p, index: index,
		tallies: records.NewTable[tally](p.DB, "recall", records.Indefinite, records.Kept)}
}

// recall is a verified recall on the ledger.
type recall struct {
	exchange.RecallForm
	id        string
	holder    exchange.Dept
	published time.Time
	version   uint64      // of its fact
	settled   atomic.Bool // its tally is final
}

// confirmation is the content of the fact by which a recipient confirms its re-examination.
type confirmation struct {
	Recall string `cbor:"1,keyasint"`
	By     string `cbor:"2,keyasint"`
}

// open returns the recall in a fact, or nil if it lacks the signatures that it needs.
func (s *Service) open(ctx context.Context, f *ledger.Fact) (r *recall, err error) {
	if f.Author != f.Provider {
		return nil, nil
	}
	signed, err := s.verify(ctx, f.Content, f.Author, f.Time)
	if err != nil && !exchange.Is(err, exchange.Invalid) {
		return nil, err
	} else if s.isByNode(f) {
		err = nil
	} else if err != nil && signed.Manifest.Publisher == f.Author {
		if _, verifiedEarlier, _ := s.tallies.Get([]byte(signed.ID)); verifiedEarlier { // its signers have left since
			err = nil
		}
	}
	if err != nil {
		s.member.Log.Warn("ignoring an invalid recall", "holder", f.Author, "entry", f.Version-1, "err", err)
		return nil, nil
	}
	return &recall{RecallForm: signed.Form, id: signed.ID, holder: f.Author, published: f.Time, version: f.Version}, nil
}

// verify returns an error of kind Invalid unless content is the holder's signed recall.
func (s *Service) verify(
	ctx context.Context, content []byte, holder exchange.Dept, at time.Time,
) (signed governance.Recall, err error) {
	f, err := s.member.Fact(ctx, ledger.FactMember, string(holder))
	if err == nil {
		f, err = s.member.Ledger.MemberFor(f, at)
	}
	if err != nil {
		return signed, local.LedgerError("recall.Verify", err)
	}
	var member ledger.Member // without one, nobody's signature counts
	if f != nil {
		member, _ = ledger.DecodeMember(f.Content)
	}
	if signed, err = governance.ReadRecall(s.member.Engine, content); err == nil {
		err = signed.Verify(s.member.Engine, s.member.Ledger.Origin(), holder, member, at)
	}
	if err != nil {
		err = invalidRecall(err.Error(), "the owner and the security administrator each run xinqiao recall sign")
	}
	return signed, err
}

func invalidRecall(msg, hint string) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "recall", Msg: msg, Hint: hint}
}

// Publish puts this department's signed recall on the ledger. It is idempotent.
func (s *Service) Publish(ctx context.Context, content []byte) (none exchange.Recall, err error) {
	signed, err := s.verify(ctx, content, s.member.Self, s.member.Clock())
	if err != nil {
		return none, err
	}
	return s.publish(ctx, signed, content)
}

func (s *Service) publish(ctx context.Context, signed governance.Recall, content []byte) (exchange.Recall, error) {
	if _, status, err := s.find(ctx, signed.ID); !exchange.Is(err, exchange.NotFound) {
		return status, err
	}
	if err := s.CheckResponses(ctx, signed.Form); err != nil {
		return exchange.Recall{}, err
	}
	return s.record(ctx, signed.ID, s.member.Self, exchange.Authority, content)
}

// CheckResponses returns an error of kind Invalid if there is nothing to recall.
func (s *Service) CheckResponses(ctx context.Context, f exchange.RecallForm) error {
	r := &recall{RecallForm: f, holder: s.member.Self}
	some, _, err := s.exchanges(ctx, r, exchange.Page{})
	if err == nil && len(some) == 0 && !s.incomplete(r) {
		return invalidRecall("this department gave no response of this item in the period",
			"check the item and the period with xinqiao ledger search")
	}
	return err
}

// Confirm records that this department has re-examined its recalled responses. It is idempotent.
func (s *Service) Confirm(ctx context.Context, by, id string) (exchange.Recall, error) {
	r, status, err := s.find(ctx, id)
	switch {
	case err != nil:
		return status, err
	case r.holder == s.member.Self:
		return status, invalidRecall("only a recipient confirms a recall", "see xinqiao recall show for the recipients")
	case !status.Recipients[0].Confirmed.IsZero():
		return status, nil
	}
	return s.record(ctx, id, r.holder, s.member.Self, canon.MustMarshal(confirmation{id, by}))
}

// record appends a fact about a recall, and returns the recall.
func (s *Service) record(
	ctx context.Context, id string, provider, grantee exchange.Dept, content []byte,
) (status exchange.Recall, err error) {
	change := ledger.FactChange{Type: ledger.FactRecall, Action: ledger.Set, Provider: provider, Grantee: grantee,
		Content: content}
	entry := s.member.FactEntry(change)
	entry.Fact.Key = entry.ID.String()
	if err := s.member.Append(ctx, "recall.Record", entry); err != nil {
		return status, err
	}
	_, status, err = s.find(ctx, id)
	return status, err
}

// List returns the recalls that this department has made or is affected by, among each holder's latest.
func (s *Service) List(ctx context.Context) (exchange.RecallList, error) {
	list := exchange.RecallList{Recalls: []exchange.Recall{}}
	all, err := s.all(ctx)
	for i := len(all) - 1; i >= 0 && err == nil; i-- {
		var status exchange.Recall
		if status, err = s.status(ctx, all[i]); s.concerns(status) {
			list.Recalls = append(list.Recalls, status)
		}
	}
	return list, err
}

// Get returns one of them, with a page of its exchanges.
func (s *Service) Get(ctx context.Context, id string, p exchange.Page) (d exchange.RecallDetail, err error) {
	var r *recall
	if r, d.Recall, err = s.find(ctx, id); err == nil {
		d.Exchanges, d.Next, err = s.exchanges(ctx, r, p)
	}
	return d, err
}

func (s *Service) concerns(r exchange.Recall) bool {
	return r.Holder == s.member.Self || len(r.Recipients) > 0
}

func (s *Service) find(ctx context.Context, id string) (r *recall, status exchange.Recall, err error) {
	r, err = s.first(ctx, func(dropped) bool { return true }, func(r *recall) (bool, error) { return r.id == id, nil })
	if r != nil && err == nil {
		status, err = s.status(ctx, r)
	}
	if err == nil && !s.concerns(status) {
		err = &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "recall.Get",
			Msg: "no such recall concerns this department", Hint: "see xinqiao recall list or GET /api/v1/recalls"}
	}
	return r, status, err
}

func (s *Service) status(ctx context.Context, r *recall) (exchange.Recall, error) {
	t, known, err := s.tallies.Get([]byte(r.id))
	if err == nil && !known {
		t, err = s.search(ctx, r)
	}
	status := exchange.Recall{ID: r.id, Holder: r.holder, RecallForm: r.RecallForm, Published: r.published,
		Recipients: []exchange.RecallRecipient{}, Incomplete: t.Incomplete,
		Missing: exchange.Missing{Awaited: t.Awaited, Removed: t.Removed}}
	for _, dept := range slices.Sorted(maps.Keys(t.Recipients)) {
		got := t.Recipients[dept]
		recipient := exchange.RecallRecipient{Department: dept, Responses: got.Responses}
		pair := ledger.Selection{Type: ledger.FactRecall, Provider: r.holder, Grantee: dept}
		// A confirmation does not cover a response that was recorded after it.
		for f, err := range s.member.Ledger.After(ctx, pair, max(got.Last, r.version)) {
			if err != nil {
				return status, local.LedgerError("recall.Read", err)
			}
			var c confirmation
			if canon.Unmarshal(f.Content, &c) == nil && c.Recall == r.id {
				recipient.Confirmed, recipient.ConfirmedBy = f.Time, c.By
				break
			}
		}
		status.Recipients = append(status.Recipients, recipient)
	}
	return status, err
}
