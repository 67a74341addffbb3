// Package emergency lets a department's officers review emergency accesses (应急访问). The reviewing department is not
// a party and holds no detail, so it fetches a summary without the subject from a party.
package emergency

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/oversight/review"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// maxReason limits the reason of a review, in characters, to what fits the ledger in any script.
const maxReason = 500

const publishWithin = 15 * time.Second

// Why a department cannot give a verdict.
const (
	ErrGrantee  review.Refusal = "grantee"
	ErrProvider review.Refusal = "provider"
	ErrReviewed review.Refusal = "reviewed"
	ErrRunning  review.Refusal = "running" // it can be found unjustified already, but not justified
	ErrReason   review.Refusal = "long_reason"
)

// Config connects a Desk to its node. Every field is required.
type Config struct {
	Member   *local.Member
	Consents *consent.Manager
	DB       *records.DB
	// Search searches the ledger and audits the read.
	Search func(context.Context, exchange.Sight, string, exchange.LedgerQuery) ([]exchange.LedgerRow, string, error)
	// Row reads a ledger row without an audit record.
	Row func(index uint64) (exchange.LedgerRow, error)
	// Audit records a read.
	Audit func(context.Context, exchange.Viewing) error
	// Ask calls Serve at another department.
	Ask func(ctx context.Context, dept exchange.Dept, request []byte) ([]byte, error)
	// Publish puts this department's review on the ledger.
	Publish func(context.Context, Act, gm.Digest) error
}

// A Desk serves one department's officers and answers other departments. It is safe for concurrent use.
type Desk struct {
	cfg      Config
	member   *local.Member
	openings records.Table[review.Opening] // by openingKey
}

// New returns a Desk and declares its table. A signed review has no personal data, and lasts as long as the ledger.
func New(cfg Config) *Desk {
	return &Desk{cfg: cfg, member: cfg.Member,
		openings: records.NewTable[review.Opening](cfg.DB, "statement", records.Indefinite, records.Kept)}
}

func openingKey(commitment gm.Digest) []byte { return append([]byte("emergency "), commitment[:]...) }

// A Status is an emergency as this department sees it.
type Status struct {
	authority.Emergency
	// NoJustified and NoUnjustified say why this department cannot give that verdict now; "" if it can.
	NoJustified, NoUnjustified review.Refusal
}

// List returns all emergencies, oldest first. It reads only what is public on the ledger.
func (d *Desk) List(ctx context.Context) ([]Status, error) {
	all, err := d.cfg.Consents.Emergencies(ctx)
	if err != nil {
		return nil, err
	}
	members, err := d.members(ctx)
	list := make([]Status, len(all))
	for i, e := range all {
		list[i] = Status{e, d.refusal(e, authority.Justified, members), d.refusal(e, authority.Unjustified, members)}
	}
	return list, err
}

func (d *Desk) members(ctx context.Context) (members []exchange.Dept, err error) {
	err = d.member.Ledger.Read(ctx, func(v *ledger.View) error {
		members = nil
		for _, f := range v.All(ledger.FactMember) {
			if f.Active {
				members = append(members, exchange.Dept(f.Key))
			}
		}
		return nil
	})
	return members, err
}

// refusal names the reason for which Emergency.Take would not count a verdict of this department.
func (d *Desk) refusal(e authority.Emergency, verdict authority.Verdict, members []exchange.Dept) review.Refusal {
	self := d.member.Self
	counts := func(e authority.Emergency, at time.Time) bool {
		r := authority.Review{Emergency: e.ID, Verdict: verdict}
		_, err := e.Take(authority.Reviewed{Review: r, By: self, At: at}, members)
		return err == nil
	}
	switch {
	case verdict == authority.Unjustified && slices.Contains(e.Doubts, self):
		return ErrReviewed
	case counts(e, d.member.Clock()):
		return ""
	case self == e.Grantee:
		return ErrGrantee
	case !counts(authority.Emergency{ID: e.ID, Provider: e.Provider, Grantee: e.Grantee}, e.Ends):
		return ErrProvider
	case counts(e, e.Ends):
		return ErrRunning
	}
	return ErrReviewed
}

func (d *Desk) status(ctx context.Context, id string) (Status, error) {
	list, err := d.List(ctx)
	if err != nil {
		return Status{}, err
	}
	if i := slices.IndexFunc(list, func(s Status) bool { return s.ID == id }); i >= 0 {
		return list[i], nil
	}
	return Status{}, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "read an emergency",
		Msg: "the ledger has no such emergency", Hint: "take the ID from the list of emergencies"}
}

// An Act is the review that an officer wants to give.
type Act struct {
	Emergency string
	Verdict   authority.Verdict
	Text      string
}

// Statement returns what an officer signs to give a review. It changes nothing.
func (d *Desk) Statement(ctx context.Context, a Act) (signing.Statement, error) {
	s, a, err := d.check(ctx, a)
	return d.statement(s.Emergency, a), err
}

// check refuses a review that would not count, and returns the act with its text cleaned.
func (d *Desk) check(ctx context.Context, a Act) (Status, Act, error) {
	s, err := d.status(ctx, a.Emergency)
	if err != nil {
		return s, a, err
	}
	refusal := review.ErrVerdict
	switch a.Verdict {
	case authority.Justified:
		refusal = s.NoJustified
	case authority.Unjustified:
		refusal = s.NoUnjustified
	}
	if refusal != "" {
		return s, a, refusal
	}
	if a.Text, err = review.CleanText(a.Text, maxReason); errors.Is(err, review.ErrLongText) {
		err = ErrReason
	}
	return s, a, err
}

func (d *Desk) statement(e authority.Emergency, a Act) signing.Statement {
	return review.NewStatement(d.member, "emergency-review",
		signing.Field{Name: "emergency", Value: e.ID},
		signing.Field{Name: "requester", Value: string(e.Grantee)},
		signing.Field{Name: "holder", Value: string(e.Provider)},
		signing.Field{Name: "verdict", Value: string(a.Verdict)},
		signing.Field{Name: "reason", Value: a.Text})
}

// Sign publishes a review with a commitment to its signed Statement. The caller has verified the signature and its
// signer.
func (d *Desk) Sign(ctx context.Context, a Act, signed signing.Signed) error {
	if signed.Role != exchange.AuditAdmin && signed.Role != exchange.SecurityAdmin {
		return review.ErrRole
	}
	defer d.cfg.DB.Lock("emergency-review " + a.Emergency)()
	s, a, err := d.check(ctx, a)
	if err != nil {
		return err
	}
	if !bytes.Equal(signed.Statement, d.statement(s.Emergency, a).Encode()) {
		return review.ErrStale
	}
	// The opening is stored first, so that the ledger never commits to something that nobody can open.
	opening := review.Opening{Salt: local.Nonce(), Signed: []signing.Signed{signed}}
	commitment := opening.Commitment(d.member.Engine)
	if err := d.openings.Put(openingKey(commitment), opening); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, publishWithin)
	defer cancel()
	if err = d.cfg.Publish(ctx, a, commitment); errors.Is(err, authority.ErrReview) {
		return ErrReviewed
	}
	return local.LedgerError("review an emergency", err)
}
