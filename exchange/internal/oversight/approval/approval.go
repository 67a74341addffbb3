// Package approval lists what waits for a department's owner and security administrator, and carries out their signed
// decisions: answers to share requests, and new versions of the rules, restrictions, roster and matters.
package approval

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"log/slog"
	"sync"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy"
	"xinqiao/policy/matter"
	"xinqiao/policy/matter/matterfile"
	"xinqiao/policy/rule"
)

// A refusal is the key of the console's text for it.
type refusal string

// The errors that an officer can act on.
const (
	ErrChanged     refusal = "approvals.error.changed"     // something is no longer as the officer saw it
	ErrUnpublished refusal = "approvals.error.unpublished" // the bundle is signed but not published
	ErrDuplicate   refusal = "apply.error.duplicate"       // the same application is pending
	ErrUnchanged   refusal = "edit.error.unchanged"
	ErrRevives     refusal = "approvals.error.revives" // the signer has not confirmed what the change brings back
	ErrTooLarge    refusal = "edit.error.too-large"
	ErrOverlap     refusal = "rules.error.overlap"      // another rule has the same item, department and purpose
	ErrUnitInUse   refusal = "roster.error.unit-in-use" // a calling system's unit would have no operators
)

func (r refusal) Error() string { return string(r) }

func (r refusal) Refusal() (kind exchange.Kind, field, key string, args []any) {
	if r == ErrChanged || r == ErrUnpublished {
		return exchange.Conflict, "", string(r), nil
	}
	return exchange.Invalid, map[refusal]string{ErrOverlap: "purposes", ErrUnitInUse: "unit"}[r], string(r), nil
}

// Publisher reads and writes the department's facts on the ledger.
type Publisher interface {
	RulesOf(ctx context.Context, dept exchange.Dept) ([]policy.Rule, error)
	OwnShares(ctx context.Context) (governance.ShareSnapshot, error)
	Share(ctx context.Context, a governance.ShareAct) (governance.ShareInfo, error)
	RuleSnapshot(ctx context.Context) (governance.Snapshot, error)
	KeptRules(s governance.Snapshot, files map[string][]byte) map[string]policy.Rule
	PublishKind(ctx context.Context, kind rule.Kind) error
}

// Drafts reads the texts that the node's administrator edits.
type Drafts interface {
	// RuleBook returns the vocabulary of the rules and restrictions, and none of them.
	RuleBook(s governance.Snapshot) (governance.RuleBook, error)
	// Roster returns nil if the operators match the signed roster.
	Roster(s governance.Snapshot, now, until time.Time) (*governance.RosterSigning, error)
	// Fingerprint changes with every file that a bundle of the kind is made from.
	Fingerprint(kind rule.Kind) (gm.Digest, error)
}

// Config is what a Service needs. Every field is required.
type Config struct {
	Self      exchange.Dept
	Engine    gm.Engine
	Clock     func() time.Time
	Log       *slog.Logger
	Records   *records.DB
	Publisher Publisher
	Matters   func(context.Context) ([]matter.Definition, error) // those in force
	Drafts    Drafts
	RulesDir  string
	Replicate func() error // returns once the standby has the files in RulesDir

	ReviewMatters func(context.Context, map[string][]byte) ([]matterfile.Finding, error)
	ParseMatters  func(lead exchange.Dept, version uint32, texts map[string][]byte) ([]matterfile.File, error)
	Uses          func(ctx context.Context, all bool) ([]impact.Use, error)
	CountOpen     func(context.Context, []impact.Use) error
	Catalogue     func(context.Context) ([]exchange.CatalogueItem, error)
	OperatorName  func(exchange.Operator) string
	// Restore undoes an unsigned change in the files.
	Restore func(*governance.Signing, governance.RosterChange, Staff) error
}

// Service is safe for concurrent use.
type Service struct {
	cfg Config
	// answers holds the signed answers to share requests. They are about departments, and name no subject.
	answers records.Table[signing.Signed]
	returns records.Table[Return] // the latest of each kind
	before  records.Table[staffBefore]

	sharing sync.Mutex // held from checking a share request until it is answered
	files   sync.Mutex // held while the rules directory is read or written; protects recent
	recent  map[rule.Kind]recentChange
}

// New returns a Service, and declares its tables.
func New(cfg Config) *Service {
	return &Service{cfg: cfg, recent: map[rule.Kind]recentChange{},
		before:  records.NewTable[staffBefore](cfg.Records, "statement", records.Indefinite, records.Kept),
		returns: records.NewTable[Return](cfg.Records, "statement", records.Indefinite, records.Kept),
		answers: records.NewTable[signing.Signed](cfg.Records, "statement", records.Indefinite, records.Kept)}
}

// revision returns a digest that changes with any of the values.
func (s *Service) revision(values ...any) (string, error) {
	encoded, err := json.Marshal(values)
	sum := s.cfg.Engine.Sum(encoded)
	return hex.EncodeToString(sum[:]), err
}
