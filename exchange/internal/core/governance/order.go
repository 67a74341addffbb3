// Package governance builds and checks the documents that the sharing authority and department administrators sign
// offline: the genesis, orders, rule bundles, rosters, reviews and share requests. It works from files and from a
// Snapshot, a snapshot of the ledger, and needs no running node.
package governance

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// Snapshot is what the sharing authority, which runs no node, has to know of the
// ledger to sign its next frame. It comes from a node that may lie: a wrong chain
// makes a frame that nobody takes, and memberships are proven.
type Snapshot struct {
	Format string `json:"format"` // "xinqiao-standing/1"
	Origin string `json:"origin"`
	Seq    uint64 `json:"seq"`  // of the authority's last frame
	Last   string `json:"last"` // its hash, hexadecimal
	Cert   string `json:"cert"` // fingerprint of the authority's certificate in force
	// CertVersion is the version of the authority's certificates.
	CertVersion uint64 `json:"certVersion,omitempty"`
	// Recovery is the version of the authority's last recovery, 0 without one.
	Recovery uint64           `json:"recovery,omitempty"`
	Baseline uint64           `json:"baseline"` // its version
	Members  []SnapshotMember `json:"members"`
	// Signed are the authority's own entries about the members in force: it believes
	// nobody else about them. See Proven.
	Signed []ledger.Signed `json:"signed"`
	// Shares, Rules, Emergencies, Corrections and Answers are there only for whoever deals with them.
	Shares      *ShareSnapshot        `json:"shares,omitempty"`
	Rules       *RuleSnapshot         `json:"rules,omitempty"`
	Emergencies []authority.Emergency `json:"emergencies,omitempty"` // oldest first
	Corrections []exchange.Correction `json:"corrections,omitempty"` // oldest first
	Answers     []ConsentAnswer       `json:"answers,omitempty"`     // oldest first
	// Catalogue is there only for whoever reads or reviews catalogues.
	Catalogue *CatalogueSnapshot `json:"catalogue,omitempty"`
	Node      SnapshotNode       `json:"node"` // that gives it
	// Features are the enabled ledger features.
	Features []ledger.Feature `json:"features,omitempty"`
	// Witnesses is there once the sharing authority has named any.
	Witnesses *SnapshotWitnesses `json:"witnesses,omitempty"`
	// Issuers are the chains of the members' CAs. Whoever uses one verifies it against the root.
	Issuers [][]byte `json:"issuers,omitempty"`
	// Uses is what a change could break. It is nil unless it was asked for.
	Uses []impact.Use `json:"uses,omitzero"`
	// Endpoints are the uses of that kind. Uses has all others.
	Endpoints []impact.Use `json:"endpoints,omitempty"`
	// Successions says what has moved between departments.
	Successions ledger.Successions `json:"successions,omitempty"`
	// Estates are there only for whoever signs or follows a succession.
	Estates map[exchange.Dept]Estate `json:"estates,omitempty"`

	ahead   [][]byte            // orders that are signed and not yet recorded: see After
	changed []ledger.FactChange // by those orders
}

// SnapshotMember is one department as the ledger has it.
type SnapshotMember struct {
	Department exchange.Dept `json:"department"`
	ledger.Member
	Active      bool   `json:"active"`
	Version     uint64 `json:"version"` // of its member entry
	Serial      uint64 `json:"serial"`  // of the last membership that the authority signed for it
	CertVersion uint64 `json:"certVersion"`
	CertActive  bool   `json:"certActive"`
	Vote        Vote   `json:"vote"`
	// Pending means that the department does not cosign until its node has run.
	Pending bool `json:"pending,omitempty"`

	// Only the snapshot without further parts has the next four fields.

	SignCert []byte `json:"signCert,omitempty"` // in force, DER
	// Retired are the administrators to whom RetiredHash commits.
	Retired []exchange.Administrator `json:"retired,omitempty"`
	// RetireBefore is when the oldest bundle in force was published, in Unix seconds. Nothing in force needs an
	// administrator who had left by then.
	RetireBefore int64 `json:"retireBefore,omitempty"`
	// SignersReplaced is set if the department has got both a new owner and a new security administrator lately.
	SignersReplaced time.Time `json:"signersReplaced,omitzero"`

	withdrawn bool // by the authority's own word: see Snapshot.Readmit
}

// Vote is how a department stands in Raft, beside what is signed.
type Vote string

// The votes.
const (
	Votes      Vote = "votes"
	Replicates Vote = "replicates"
	Promised   Vote = "promised" // signed as a voter, and not caught up yet
	Unsigned   Vote = "unsigned" // votes, and is not signed as a voter
	Absent     Vote = "absent"   // not in Raft's configuration
)

// SnapshotFormat is the value of Snapshot.Format.
const SnapshotFormat = "xinqiao-standing/1"

// ErrUnproven: the snapshot tells of a member what the authority has not signed.
var ErrUnproven = errors.New("the snapshot contains member data that the authority has not signed")

// Proven refuses changes of memberships that build on what the authority, whose keys these
// are, never signed: a node that lies could have its own administrators appointed, or
// another's node moved. What the authority has signed since, the snapshot may hide: then
// the ledger has had the serial of the change, and refuses it. The same holds for what a
// succession has moved.
func (s Snapshot) Proven(e gm.Engine, keys []gm.PublicKey, changes []ledger.FactChange) error {
	for _, c := range changes {
		if s.Changes(c.Type, c.Key) { // the authority has just signed it, and Order refuses to change it again
			continue
		}
		if told, builds := s.movedSoFar(c); builds && !s.signedBefore(e, keys, c, told) {
			return fmt.Errorf("%w: %s", ErrUnproven, c.Key)
		}
		if c.Type != ledger.FactMember || c.Action != ledger.Set {
			continue
		}
		m := s.Member(exchange.Dept(c.Key))
		if m.admits() {
			continue
		}
		if !m.Active || !s.signedBefore(e, keys, c, canon.MustMarshal(m.Member)) {
			return fmt.Errorf("%w: %s", ErrUnproven, c.Key)
		}
	}
	return nil
}

// signedBefore reports whether one of the keys has signed told as the content that c replaces.
func (s Snapshot) signedBefore(e gm.Engine, keys []gm.PublicKey, c ledger.FactChange, told []byte) bool {
	return slices.ContainsFunc(s.Signed, func(proof ledger.Signed) bool {
		return slices.ContainsFunc(keys, func(key gm.PublicKey) bool {
			body, entry, err := proof.Open(e, key)
			f := entry.Fact
			return err == nil && body.Origin == s.Origin && f != nil && f.Type == c.Type && f.Key == c.Key &&
				f.Action == ledger.Set && f.Serial+1 == c.Serial && bytes.Equal(f.Content, told)
		})
	})
}

// admits reports whether the department's next membership begins with nothing that a node
// has told. That it was no member a node can say of everybody: where it was one, the ledger
// refuses a change that replaces no version.
func (m SnapshotMember) admits() bool {
	return !m.Active && (m.Version == 0 || m.withdrawn) && reflect.DeepEqual(m.Member, ledger.Member{})
}

// Readmit has a department begin anew, as at its first admission, because the authority
// says that it has withdrawn the membership: the word of the node that gives the snapshot
// is not enough.
func (s *Snapshot) Readmit(dept exchange.Dept) error {
	at := slices.IndexFunc(s.Members, func(m SnapshotMember) bool { return m.Department == dept })
	if at < 0 || s.Members[at].Active || s.Members[at].Version == 0 {
		return fmt.Errorf("%w: the snapshot does not list %s as withdrawn", ErrUnproven, dept)
	}
	s.Members = slices.Clone(s.Members)
	s.Members[at].Member, s.Members[at].withdrawn = ledger.Member{}, true
	return nil
}

// ReadSnapshot decodes a snapshot.
func ReadSnapshot(b []byte) (s Snapshot, err error) {
	if err := json.Unmarshal(b, &s); err != nil {
		return s, fmt.Errorf("standing: %w", err)
	}
	if s.Format != SnapshotFormat {
		return s, fmt.Errorf("standing: format is not %q", SnapshotFormat)
	}
	return s, nil
}

// Member returns a department's standing, or a new one's: without a version.
func (s Snapshot) Member(dept exchange.Dept) SnapshotMember {
	m := SnapshotMember{Department: dept, Vote: Absent}
	if i := slices.IndexFunc(s.Members, func(m SnapshotMember) bool { return m.Department == dept }); i >= 0 {
		m = s.Members[i]
	}
	m.Pending = m.Pending || !m.Active
	return m
}

// Describe returns a sentence for each use, with the names that the snapshot has.
func (s Snapshot) Describe(uses []impact.Use) []lang.Text {
	if len(uses) == 0 {
		return nil
	}
	var book RuleBook
	_ = book.LoadBaseline(s.Node.Department, s) // without it, the sentences have codes alone
	return impact.Describe(uses, impact.Names{Baseline: book.Baseline, Department: func(dept exchange.Dept) lang.Text {
		m := s.Member(dept)
		return lang.Text{ZH: m.Name, EN: m.NameEN}
	}})
}

// terms are the members' names, as rules use them.
func (s Snapshot) terms() []policy.Term {
	depts := make([]policy.Term, len(s.Members))
	for i, m := range s.Members {
		depts[i] = policy.Term{Code: string(m.Department), ZH: m.Name, EN: m.NameEN}
	}
	return depts
}

// Become is the authority's change that makes a department the member next.
func (m SnapshotMember) Become(next ledger.Member) ledger.FactChange {
	if gone := m.retiring(next.Administrators); len(gone) > 0 {
		next.RetiredHash = retiredHash(append(gone, m.Retired...))
	}
	return ledger.FactChange{Type: ledger.FactMember, Key: string(m.Department), Action: ledger.Set, Replaces: m.Version, Serial: m.Serial + 1,
		Content: canon.MustMarshal(next)}
}

// Certify is the authority's change that puts a department's certificates in force,
// in the place of those on the ledger.
func (m SnapshotMember) Certify(c ledger.Certs) ledger.FactChange {
	c.Pending = m.Pending
	return ledger.FactChange{Type: ledger.FactCert, Key: string(m.Department), Action: ledger.Set, Replaces: m.CertVersion, Content: canon.MustMarshal(c)}
}

// NewBaseline is the authority's change that puts a baseline in the place of the one in
// force. It is read by the members of the snapshot.
func (s Snapshot) NewBaseline(text []byte) (ledger.FactChange, error) {
	content, err := baselineBundle(text, s.terms())
	return ledger.FactChange{Type: ledger.FactBaseline, Key: string(exchange.Authority), Action: ledger.Set, Replaces: s.Baseline, Content: content}, err
}

// ErrChangedTwice reports a second change of the same fact in one outbox.
var ErrChangedTwice = errors.New("the outbox already changes this")

// Order signs the authority's next frame: all of changes or, when another frame of
// the authority comes first, none. The parts of a large baseline follow the frame: see SplitOrder.
func (s Snapshot) Order(e gm.Engine, key ledger.Signer, now time.Time, changes ...ledger.FactChange) ([]byte, error) {
	last, err := digest(s.Last)
	if err != nil {
		return nil, err
	}
	cert, err := digest(s.Cert)
	if err != nil {
		return nil, err
	}
	var entries, attached [][]byte
	for _, change := range changes {
		if s.Changes(change.Type, change.Key) {
			return nil, exchange.Errorf("%w: %s %s", ErrChangedTwice, change.Type, change.Key)
		}
		change, own := splitBaseline(e, change)
		attached = append(attached, own...)
		id := ledger.NewID()
		b, err := ledger.Entry{Suite: gm.Suite, Kind: ledger.KindFact, ID: id, Author: exchange.Authority,
			Origin: now.UnixMilli(), Fact: &change}.Encode()
		if err != nil {
			return nil, err
		}
		entries = append(entries, b)
	}
	frame, err := ledger.NewFrame(e, key, s.Origin, exchange.Authority, cert, s.Seq+1, last, entries)
	if err != nil || len(attached) == 0 {
		return frame, err
	}
	return append(frame, canon.MustMarshal(attached)...), nil
}

func digest(text string) (gm.Digest, error) {
	b, err := hex.DecodeString(text)
	if err != nil || len(b) != gm.HashSize {
		return gm.Digest{}, errors.New("standing: a digest is malformed")
	}
	return gm.Digest(b), nil
}

// ErrOrder: this is not an order of the authority.
var ErrOrder = errors.New("not a change signed by the sharing authority")

// OrderEntries returns an order's entries, or ErrOrder. It does not verify the signature.
func OrderEntries(order []byte) ([]ledger.Entry, error) {
	f, body, err := decodeOrder(order)
	if err != nil {
		return nil, err
	}
	var entries []ledger.Entry
	for _, raw := range f.Entries {
		e, err := ledger.DecodeEntry(raw)
		if err != nil || e.Author != exchange.Authority {
			return nil, fmt.Errorf("%w: an entry is malformed or has another author", ErrOrder)
		}
		entries = append(entries, e)
	}
	if body.Dept != exchange.Authority || len(entries) == 0 {
		return nil, fmt.Errorf("%w: it is signed by another department, or empty", ErrOrder)
	}
	return entries, nil
}
