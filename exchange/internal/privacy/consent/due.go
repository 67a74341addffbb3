package consent

import (
	"context"
	"errors"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/event"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
)

// Owner returns the unit that registered a legal basis, or "" for the department itself.
func (m *Manager) Owner(id string) (exchange.Unit, error) { return m.unitOf(id) }

// inquiryStates lets a node count its inquiries without reading the follow-up checks, which can be a share of all
// exchanges. A follow-up check stays open whatever happens to its consent, so it is read only at its deadlines and
// when its subject answers. Every other inquiry is active, and is read by each survey.
type inquiryStates struct {
	active   *records.Timers               // always due
	wake     *records.Timers               // when a follow-up check becomes active again
	announce *records.Timers               // follow-up checks that need their event
	late     records.Unencrypted[struct{}] // follow-up checks that are past their deadline, and not active
}

func newInquiryStates(db *records.DB, inquiries records.Table[inquiry]) inquiryStates {
	return inquiryStates{
		active: records.NewTimers("inquiry-active", inquiries, func(key, _ []byte) ([]records.Timer, error) {
			return []records.Timer{{Key: key}}, nil
		}),
		wake:     records.NewTimers("inquiry-wake", inquiries, nil),
		announce: records.NewTimers("inquiry-event", inquiries, nil),
		late:     records.NewPlain(db, "inquirylate", records.Empty(), records.UntilDone, records.Kept),
	}
}

// activate returns the changes that have the next survey read an inquiry.
func (s inquiryStates) activate(id ledger.ID) []records.Change {
	return []records.Change{s.active.Set(records.Timer{Key: id[:]}), s.late.Unset(id[:])}
}

func inquiryLock(id ledger.ID) string { return "inquiry\x00" + id.String() }

func idOf(key []byte) (id ledger.ID) {
	copy(id[:], key)
	return id
}

// dropInquiry returns the changes that delete an inquiry.
func (m *Manager) dropInquiry(id ledger.ID) []records.Change {
	return []records.Change{m.inquiries.Unset(id[:]), m.states.late.Unset(id[:]),
		m.states.active.Unset(records.Timer{Key: id[:]})}
}

// survey reads the active inquiries. It deletes those that are over, sets the follow-up checks aside, and calls open
// for the others that await their subject. It returns how many stay active.
func (m *Manager) survey(ctx context.Context, open func(id ledger.ID, asks inquiry)) (active uint64, err error) {
	defer m.member.DB.Lock("\x00survey")()
	now, lock := m.member.Clock(), func(key []byte) string { return inquiryLock(idOf(key)) }
	errWake := m.states.wake.Fire(ctx, now, lock, func(t records.Timer) ([]records.Change, error) {
		return m.states.activate(idOf(t.Key)), nil
	})
	err = m.states.active.Fire(ctx, now, lock, func(t records.Timer) ([]records.Change, error) {
		changes, err := m.review(ctx, idOf(t.Key), open)
		if err != nil {
			active++
		}
		return changes, err
	})
	return active, errors.Join(errWake, err)
}

// review returns the changes that end an inquiry or set it aside, or records.ErrLater if it stays active.
func (m *Manager) review(ctx context.Context, id ledger.ID, open func(ledger.ID, inquiry)) ([]records.Change, error) {
	asks, known, err := m.loadInquiry(id)
	if err != nil || !known {
		return nil, err
	}
	law, err := m.member.Law(ctx)
	if err != nil {
		return nil, err
	}
	var waiting, over bool
	var basis *ledger.Fact
	if err := m.member.Ledger.Read(ctx, func(v *ledger.View) error {
		waiting, over = waits(v, law, id, asks.given)
		basis = v.Fact(ledger.FactAuthority, id.String())
		return nil
	}); err != nil {
		return nil, err
	}
	switch {
	case basis == nil: // this node's ledger is behind
		return nil, records.ErrLater
	case over && !m.member.ClockAgreed(ctx):
		return nil, records.ErrLater
	case over:
		return m.dropInquiry(id), nil
	}
	// While the subject's reply is on its way to the ledger, the inquiry stays active.
	_, replied, err := m.confirmations.Raw().Get(confirmationKey(id.String()))
	if err != nil {
		return nil, err
	}
	if asks.given && !replied {
		return m.setAside(id, asks, law.RefusalRests.From(basisEnd(basis))), nil
	}
	refused, err := m.refusedUnder(asks.No)
	if err != nil {
		return nil, err
	}
	if waiting && (asks.given || refused.IsZero()) {
		open(id, asks)
	}
	return nil, records.ErrLater
}

func (m *Manager) setAside(id ledger.ID, asks inquiry, over time.Time) []records.Change {
	changes := []records.Change{m.states.announce.Set(records.Timer{At: asks.since(), Key: id[:]})}
	next := local.FromMillis(asks.AskBy)
	if now := m.member.Clock(); !next.After(now) {
		// The ledger's time decides when it is over, and lags the clock while nothing is appended.
		next = local.Later(over, now.Add(time.Hour))
		changes = append(changes, m.states.late.Set(id[:], struct{}{}))
	}
	return append(changes, m.states.wake.Set(records.Timer{At: next, Key: id[:]}))
}

// since returns since when the subject has to be asked.
func (asks inquiry) since() time.Time { return local.FromMillis(asks.AskBy).Add(-askWithin) }

// CountUnconfirmed counts the consents that await confirmation by their subject.
func (m *Manager) CountUnconfirmed(ctx context.Context) (n Unconfirmed, err error) {
	before, errBefore := m.inquiries.Count() // one that is added during the survey is not a follow-up check yet
	active, err := m.survey(ctx, func(_ ledger.ID, asks inquiry) { n.add(asks, m.member.Clock()) })
	after, errAfter := m.inquiries.Count()
	late, errLate := m.states.late.Count()
	all := uint64(min(before, after))
	n.All, n.Late = n.All+all-min(all, active), n.Late+uint64(late)
	return n, errors.Join(errBefore, err, errAfter, errLate)
}

// DueEvents returns the scanners that report each consent about which this department must ask its subject.
func (m *Manager) DueEvents() []event.Scanner {
	draft := func(id ledger.ID) event.Draft {
		return event.Draft{Type: exchange.EventConfirmationDue, Ref: id.String(), Key: "due",
			Audience: event.Audience{Scope: "notice"}}
	}
	return []event.Scanner{
		{Name: "confirmations", List: func(ctx context.Context, found func(event.Cause)) error {
			_, err := m.survey(ctx, func(id ledger.ID, asks inquiry) {
				found(event.Cause{Key: id.String(), At: asks.since(),
					Describe: func() (event.Draft, error) { return draft(id), nil }})
			})
			return err
		}},
		{Name: "follow-up checks", Step: func(ctx context.Context, j *event.Journal) error {
			return j.Announce(ctx, m.states.announce, func(t records.Timer) (event.Draft, bool, error) {
				_, known, err := m.inquiries.Raw().Get(t.Key)
				return draft(idOf(t.Key)), known, err
			})
		}},
	}
}
