package survey

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/overview"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/node/expiry"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/maintain"
	"xinqiao/exchange/internal/node/sources"
	"xinqiao/exchange/internal/oversight/review"
	"xinqiao/exchange/internal/privacy/consent"
	"xinqiao/exchange/lang"
	"xinqiao/ledger/buildinfo"
)

const (
	// partTimeout is how long a report waits for its parts. A part that takes longer is reported as unknown.
	partTimeout = 1200 * time.Millisecond
	// partsFresh is how long a part is reused.
	partsFresh = 2 * time.Second
)

// ReporterConfig names what a node reports on.
type ReporterConfig struct {
	Host      *host.Host
	Member    *local.Member
	Publisher *publish.Publisher
	Sources   *sources.Set
	Consents  *consent.Manager
	Reviews   *review.Cases
	Expiries  func() *expiry.Inventory
	NotReady  func() []string // the names of the readiness checks that fail
	Calls     func() overview.Calls
}

// A Reporter describes this node, and what its ledger says about the other members.
type Reporter struct {
	cfg      ReporterConfig
	notReady *cache[[]string]
	backup   *cache[time.Time]
	items    *cache[[]overview.Item]
	expiries *cache[[]overview.Dated]
	cases    *cache[[]overview.Dated]
	overdue  *cache[map[exchange.Dept][]overview.Dated]
	dates    *cache[map[exchange.Dept][]overview.Dated]
}

// NewReporter returns a reporter. It calls nothing in cfg before the first report.
func NewReporter(cfg ReporterConfig) *Reporter {
	r, h := &Reporter{cfg: cfg}, cfg.Host
	r.notReady = newPart(h, func(context.Context) ([]string, error) { return cfg.NotReady(), nil })
	r.backup = newPart(h, func(context.Context) (time.Time, error) { return maintain.LastBackup(h.Config) })
	r.items = newPart(h, r.readItems)
	r.expiries = newPart(h, func(ctx context.Context) ([]overview.Dated, error) { return cfg.Expiries().Reported(ctx) })
	r.cases = newPart(h, r.overdueCases)
	// These two read the whole network's facts, which may take longer than a report waits.
	r.overdue = &cache[map[exchange.Dept][]overview.Dated]{compute: r.overdueOnLedger, clock: h.Clock,
		fresh: 10 * time.Second, usable: 10 * time.Minute}
	r.dates = &cache[map[exchange.Dept][]overview.Dated]{compute: r.expiriesOnLedger, clock: h.Clock,
		fresh: partsFresh, usable: 10 * time.Minute}
	return r
}

func newPart[T any](h *host.Host, compute func(context.Context) (T, error)) *cache[T] {
	return &cache[T]{compute: compute, clock: h.Clock, fresh: partsFresh}
}

// Answer returns this node's signed report for a challenge, as JSON. It serves peer.ServerConfig.Report.
func (r *Reporter) Answer(ctx context.Context, _ exchange.Dept, challenge []byte) ([]byte, error) {
	if err := overview.CheckChallenge(string(challenge)); err != nil {
		return nil, err
	}
	report := r.report(ctx)
	report.Challenge = string(challenge)
	h := r.cfg.Host
	// Use the certificate that the other members' ledgers have, which during a renewal is not the newest.
	own := h.ID.Credentials.Load()
	certs, _ := h.Ledger.AppliedCerts(h.Config.Department)
	chain := certs.Sign
	key, ok := h.ID.Own.Signer(h.ID.Engine.Sum(chain))
	if !ok {
		chain = own.Pair.Sign
		key.Signer = own.SignKey
	}
	signed, err := overview.Sign(report, key, chain)
	if err != nil {
		return nil, err
	}
	return json.Marshal(signed)
}

func (r *Reporter) report(ctx context.Context) overview.Report {
	ctx, cancel := context.WithTimeout(ctx, partTimeout)
	defer cancel()
	h := r.cfg.Host
	self := h.Config.Department
	report := overview.Report{Origin: h.Ledger.Origin(), Department: self, Version: buildinfo.Version,
		Calls: r.cfg.Calls()}
	var errReady, errBackup, errItems, errExpiries, errOverdue error
	var wg sync.WaitGroup
	wg.Go(func() { report.NotReady, errReady = r.notReady.get(ctx) })
	wg.Go(func() { report.LastBackup, errBackup = r.backup.get(ctx) })
	wg.Go(func() { report.Items, errItems = r.items.get(ctx) })
	wg.Go(func() { report.Expiries, errExpiries = r.expiries.get(ctx) })
	wg.Go(func() { report.Overdue, errOverdue = r.ownOverdue(ctx) })
	wg.Wait()
	if errReady != nil {
		report.NotReady = []string{"health"}
	}
	for part, err := range map[overview.Part]error{overview.PartBackup: errBackup, overview.PartItems: errItems,
		overview.PartExpiries: errExpiries, overview.PartOverdue: errOverdue} {
		if err != nil {
			h.Log.Debug("failed to determine a part of the report", "part", part, "err", err)
			continue
		}
		report.Determined = append(report.Determined, part)
	}
	slices.Sort(report.Determined)
	members := h.Members()
	report.Name = lang.Text{ZH: members[self].Name, EN: members[self].NameEN}
	report.Members = map[exchange.Dept]string{self: ""}
	for dept := range members {
		report.Members[dept] = fingerprint(h, dept)
	}
	report.At = h.Clock()
	return report
}

// fingerprint identifies a member's signing certificate in force. It is empty if the ledger has none.
func fingerprint(h *host.Host, dept exchange.Dept) string {
	certs, ok := h.Ledger.AppliedCerts(dept)
	if !ok {
		return ""
	}
	sum := h.ID.Engine.Sum(certs.Sign)
	return hex.EncodeToString(sum[:])
}

// Ledger returns the deadlines of all members and of the authority, as far as this node's ledger shows them in time.
// What is missing hides nothing, because each member also reports its own.
func (r *Reporter) Ledger(ctx context.Context) map[exchange.Dept]overview.Deadlines {
	r.overdue.refresh(ctx) // so that both are computed at once
	expiries, _ := r.dates.get(ctx)
	overdue, _ := r.overdue.get(ctx)
	all := map[exchange.Dept]overview.Deadlines{exchange.Authority: {Expiries: expiries[exchange.Authority]}}
	for dept := range r.cfg.Host.Members() {
		all[dept] = overview.Deadlines{Expiries: expiries[dept], Overdue: overdue[dept]}
	}
	return all
}

func (r *Reporter) expiriesOnLedger(ctx context.Context) (all map[exchange.Dept][]overview.Dated, err error) {
	all = map[exchange.Dept][]overview.Dated{}
	depts := []exchange.Dept{exchange.Authority}
	for dept := range r.cfg.Host.Members() {
		depts = append(depts, dept)
	}
	for _, dept := range depts {
		all[dept], err = r.cfg.Expiries().OnLedger(ctx, dept)
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}
