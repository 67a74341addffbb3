package governance

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
)

const outboxFormat = "xinqiao-outbox/1"

// MaxOutbox limits the file of an outbox, in bytes.
const MaxOutbox = 64 << 20

// An Outbox is what the sharing authority has signed for one submission. It contains no secret.
type Outbox struct {
	Format string `json:"format"`
	// Orders are signed changes. Each follows the one before it in the authority's chain of frames.
	Orders  [][]byte       `json:"orders,omitempty"`
	Replies []RenewalReply `json:"replies,omitempty"`
}

// A RenewalReply carries a department's new certificates to its node.
type RenewalReply struct {
	Department exchange.Dept `json:"department"`
	SignCert   []byte        `json:"signCert"` // the new one, DER
	File       []byte        `json:"file"`
}

// Encode returns the outbox as JSON.
func (o Outbox) Encode() ([]byte, error) {
	o.Format = outboxFormat
	b, err := json.MarshalIndent(o, "", "  ")
	return append(b, '\n'), err
}

// ReadOutbox decodes what Encode returned, or a single order. It verifies no signature: the nodes do that.
func ReadOutbox(file []byte) (Outbox, error) {
	if _, err := OrderEntries(file); err == nil {
		return Outbox{Orders: [][]byte{file}}, nil
	}
	var o Outbox
	err := json.Unmarshal(exchange.Typed(file), &o)
	if err != nil || o.Format != outboxFormat || len(o.Orders)+len(o.Replies) == 0 {
		return Outbox{}, fmt.Errorf("%w: the file is of another kind, or damaged", ErrOrder)
	}
	for _, order := range o.Orders {
		if _, err := OrderEntries(order); err != nil {
			return Outbox{}, err
		}
	}
	return o, nil
}

// ErrOtherLedger reports a change that was signed for another ledger than the snapshot's.
var ErrOtherLedger = errors.New("the change belongs to another ledger")

// Unsubmitted returns the part of an outbox that can still take effect after the snapshot. It leaves out what the
// ledger has, and what a newer change or renewal has overtaken.
func (s Snapshot) Unsubmitted(o Outbox) (rest Outbox, err error) {
	for _, order := range o.Orders {
		_, body, err := decodeOrder(order)
		switch {
		case err != nil:
			return Outbox{}, err
		case body.Origin != s.Origin:
			return Outbox{}, ErrOtherLedger
		case body.Seq > s.Seq:
			rest.Orders = append(rest.Orders, order)
		}
	}
	for _, r := range o.Replies {
		issued, _ := cert.Inspect(r.SignCert) // a damaged one has the zero time, and could not be installed
		inForce, err := cert.Inspect(s.Member(r.Department).SignCert)
		installed := issued.Fingerprint == inForce.Fingerprint
		if err != nil || !installed && !issued.NotBefore.Before(inForce.NotBefore) {
			rest.Replies = append(rest.Replies, r)
		}
	}
	return rest, nil
}

// ErrNotNext reports a change that was signed from another snapshot than the one that it should follow.
var ErrNotNext = errors.New("the change was signed from another snapshot")

// After returns the snapshot as it will be once an order has been recorded, so that a further change can follow it in
// the same outbox. It does not verify the order.
//
// The ledger assigns the versions of facts, so they stay as they were. That is why Order refuses to change a fact
// twice.
func (s Snapshot) After(e gm.Engine, order []byte) (Snapshot, error) {
	frame, body, err := decodeOrder(order)
	if err != nil {
		return s, err
	}
	if body.Seq != s.Seq+1 || fmt.Sprintf("%x", body.Prev[:]) != s.Last {
		return s, ErrNotNext
	}
	entries, err := OrderEntries(order)
	if err != nil {
		return s, err
	}
	s = s.afterFrame(e, frame)
	s.ahead = append(slices.Clip(s.ahead), order)
	s.Members = slices.Clone(s.Members)
	for _, entry := range entries {
		if entry.Fact == nil {
			continue
		}
		if err := s.apply(*entry.Fact); err != nil {
			return s, fmt.Errorf("%w: %w", ErrOrder, err)
		}
	}
	return s, nil
}

// afterFrame moves the authority's chain past a frame.
func (s Snapshot) afterFrame(e gm.Engine, frame ledger.Frame) Snapshot {
	signed := frame.Signed(e)
	if certs, _ := authorityCerts(signed); certs.Sign != nil {
		s.Cert = fmt.Sprintf("%x", e.Sum(certs.Sign))
	}
	s.Signed = slices.Concat(signed, s.Signed)
	s.Seq++
	s.Last = fmt.Sprintf("%x", ledger.FrameHash(e, frame.Body, frame.Sig))
	return s
}

// apply notes a change in the parts of the snapshot that later changes are checked against.
func (s *Snapshot) apply(c ledger.FactChange) (err error) {
	s.changed = append(slices.Clip(s.changed), c)
	set := c.Action == ledger.Set
	switch {
	case c.Type == ledger.FactFeature:
		s.Features = append(slices.Clip(s.Features), ledger.FeatureOf(c.Key))
	case c.Type == ledger.FactWitnesses:
		s.Witnesses = &SnapshotWitnesses{}
		if set {
			s.Witnesses.Named, err = ledger.DecodeWitnesses(c.Content)
		}
	case c.Type == ledger.FactCert && c.Key != string(exchange.Authority):
		s.listed(exchange.Dept(c.Key)).CertActive = set
	case c.Type == ledger.FactMember:
		m := s.listed(exchange.Dept(c.Key))
		m.Active = set
		if set {
			m.Member, err = ledger.DecodeMember(c.Content)
		}
	}
	return err
}

// listed returns a department's place in s.Members, and adds it if it has none.
func (s *Snapshot) listed(dept exchange.Dept) *SnapshotMember {
	at := slices.IndexFunc(s.Members, func(m SnapshotMember) bool { return m.Department == dept })
	if at < 0 {
		at = len(s.Members)
		s.Members = append(s.Members, SnapshotMember{Department: dept, Vote: Absent})
	}
	return &s.Members[at]
}

// Ahead returns the orders that After has added to the snapshot.
func (s Snapshot) Ahead() [][]byte { return s.ahead }

// Changes reports whether one of those orders changes a fact.
func (s Snapshot) Changes(t ledger.FactType, key string) bool {
	return slices.ContainsFunc(s.changed, func(c ledger.FactChange) bool { return c.Type == t && c.Key == key })
}

// Membership returns the snapshot with only what a joining node needs.
func (s Snapshot) Membership() Snapshot {
	return Snapshot{Format: s.Format, Origin: s.Origin, Seq: s.Seq, Last: s.Last, Cert: s.Cert,
		CertVersion: s.CertVersion, Recovery: s.Recovery, Baseline: s.Baseline, Members: s.Members, Signed: s.Signed,
		Node: s.Node, Features: s.Features, Witnesses: s.Witnesses, Issuers: s.Issuers, Successions: s.Successions}
}

func decodeOrder(order []byte) (frame ledger.Frame, body ledger.FrameBody, err error) {
	raw, _, err := SplitOrder(order)
	if err != nil {
		return frame, body, err
	}
	if err := errors.Join(canon.Unmarshal(raw, &frame), canon.Unmarshal(frame.Body, &body)); err != nil {
		return frame, body, fmt.Errorf("%w: %w", ErrOrder, err)
	}
	return frame, body, nil
}
