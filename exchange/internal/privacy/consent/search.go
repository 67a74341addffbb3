package consent

import (
	"context"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
)

// given leads from a person to a consent of theirs. Those of one person lie together under a tag,
// which does not name them.
type given struct {
	ID       ledger.ID `cbor:"1,keyasint"`
	NotAfter int64     `cbor:"2,keyasint"` // Unix seconds
}

func (m *Manager) givenKey(s exchange.Subject) ([]byte, error) {
	d, err := m.member.Keys.LocalTag("given", []byte(local.SubjectKey(s)))
	return d[:], err
}

// maxGiven is how many consents of one person are found: more than anybody gives one department.
const maxGiven = 1000

// keepGiven makes a consent findable by its subject and its scans, in one transaction with the other changes. Those
// that have ended make room.
func (m *Manager) keepGiven(id ledger.ID, r authority.Record, with ...records.Change) error {
	key, err := m.givenKey(r.Subject)
	if err != nil {
		return err
	}
	links, err := m.LinkScans(r.Subject, Scans(r), r.ID)
	if err != nil {
		return err
	}
	defer m.member.DB.Lock(string(key))()
	list, _, err := m.bySubject.Get(key)
	if err != nil {
		return err
	}
	past := m.member.Ledger.Past().Unix()
	list = slices.DeleteFunc(list, func(g given) bool { return g.ID == id || g.NotAfter <= past })
	list = append(list, given{ID: id, NotAfter: r.NotAfter})
	return m.bySubject.Put(key, list[max(0, len(list)-maxGiven):], append(links, with...)...)
}

// SearchConsents lists the consents of a person that this department has registered and that can still be
// withdrawn, the newest first. That somebody has looked for them is recorded before anything is
// shown.
func (m *Manager) SearchConsents(ctx context.Context, system string, q exchange.GivenSearch) ([]exchange.Given, error) {
	by, err := m.seeker(ctx, q)
	if err != nil {
		return nil, err
	}
	if err := m.cfg.AwaitRecovery(ctx, ""); err != nil {
		return nil, err
	}
	key, err := m.givenKey(q.Subject)
	if err != nil {
		return nil, err
	}
	known, _, err := m.bySubject.Get(key)
	if err != nil {
		return nil, err
	}
	list := []exchange.Given{}
	for _, g := range slices.Backward(known) {
		of, err := m.unitOf(g.ID.String())
		if err != nil {
			return nil, err
		}
		if q.Unit != "" && q.Unit != of {
			continue
		}
		one, standing, err := m.givenNow(ctx, g.ID.String())
		if err != nil {
			return nil, err
		}
		if standing {
			list = append(list, one)
		}
	}
	if err := m.cfg.Views.Record(ctx, exchange.Viewing{Action: "search", Entries: len(list), Sight: exchange.BySystem,
		By: system, For: by}, q.Subject.Key()); err != nil {
		return nil, err
	}
	return list, nil
}

// seeker returns what a viewing keeps of who looks for a person's consents. A system alone has no
// reason to: it says which officer has, or what shows that the person does so themselves.
func (m *Manager) seeker(ctx context.Context, q exchange.GivenSearch) (map[string]string, error) {
	bad := func(pointer, msg, hint string) error {
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Given", Pointer: pointer, Msg: msg, Hint: hint}
	}
	switch q.Channel {
	case "window":
		return map[string]string{"consents": q.Channel, exchange.LookedBy: string(q.Officer)}, m.member.RequireOfficer(ctx, "broker.Given", q.Officer)
	case "authenticated":
		if len(q.Evidence) == 0 {
			return nil, bad("/evidence", "evidence of the person's login is missing",
				"send the SM3 hash of the login evidence and keep the original; at a service counter, name the officer")
		}
		return map[string]string{"consents": q.Channel, "evidence": strings.Join(q.Evidence, " ")}, nil
	}
	return nil, bad("/channel", "neither window nor authenticated", "set channel to window or authenticated")
}

// givenNow returns a consent as it stands, and whether there is anything left to withdraw.
func (m *Manager) givenNow(ctx context.Context, id string) (g exchange.Given, standing bool, err error) {
	info, err := m.ledgerStatus(ctx, id)
	if exchange.Is(err, exchange.NotFound) { // its registration did not come to an end
		return g, false, nil
	}
	if err != nil || ended(info) || info.State == string(policy.StateExpired) {
		return g, false, err
	}
	f, err := m.fact(ctx, id)
	if err != nil {
		return g, false, err
	}
	if lost, _ := m.lost(ctx, id, f); lost { // it stays listed, so that the person can withdraw it
		info.State = string(policy.StateInvalid)
	}
	r, known, err := m.Record(ctx, id)
	return exchange.Given{AuthorityInfo: info, Matter: r.Matter, Case: r.Case, Purposes: r.Purposes, Views: r.Views}, known, err
}
