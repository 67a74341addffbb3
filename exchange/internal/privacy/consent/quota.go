package consent

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/ledger"
)

// work is a kind of registration. All kinds share the department's daily records on the ledger, and each stops while
// there is still room for the more urgent ones. The count is the ledger's, so it survives a restart or a takeover.
type work uint8

const (
	bulkWork    work = iota // statutory duties outside cases, which need no person at a counter
	counterWork             // consents, relatives' requests and cases
	emergencyWork
)

// caseDuty is the statutory duty of a case. It has the same encoding as its form.
type caseDuty exchange.DutyForm

func workOf(form any) work {
	switch form := form.(type) {
	case ownForm:
		if form.Request.Login != "" { // the portal must leave room for the counters
			return bulkWork
		}
	case exchange.DutyForm:
		return bulkWork
	case exchange.EmergencyForm:
		return emergencyWork
	}
	return counterWork
}

// The records that stay free of each kind of work.
const (
	// lastReserve keeps the node clear of the ledger's own limit: what the ledger has refused stays refused under its
	// id, and the case would never be opened.
	lastReserve = 100
	// emergencyReserve is four times the records of as many emergencies as the ledger takes in a day.
	emergencyReserve = 16_384
)

// How many legal bases one unit registers in a day. Each can take two records, with its case.
const (
	maxUnitCounter = 491_520 // after all bulk work, it still leaves room for other units
	maxUnitBulk    = 131_072
)

// share returns the part of the department's records up to which a kind of work is admitted.
func (w work) share(records ledger.Quota) ledger.Quota {
	q := records
	q.Name = [...]string{"bulk-records", "case-records", "emergency-records"}[w]
	switch w {
	case emergencyWork:
		q.Limit -= lastReserve
	case bulkWork:
		q.Limit /= 2
	default:
		q.Limit -= emergencyReserve
	}
	return q
}

// unitQuota returns the counter of a kind of work by units, and the quota of each.
func (m *Manager) unitQuota(w work) (*local.DailyQuota, ledger.Quota) {
	counter, q := &m.UnitQuota, ledger.Quota{Name: "unit-case-bases", Limit: maxUnitCounter}
	if w == bulkWork {
		counter, q = &m.unitBulk, ledger.Quota{Name: "unit-bulk-bases", Limit: maxUnitBulk}
	}
	return counter, q
}

// admit refuses a new registration if one of its quotas is used up, and otherwise counts it for its unit.
func (m *Manager) admit(ctx context.Context, op string, w work, c exchange.Covered) error {
	var records, emergencies ledger.Quota
	var noEmergency bool
	err := m.member.Ledger.Read(ctx, func(v *ledger.View) error {
		records = v.Records(m.member.Self)
		if w == emergencyWork {
			emergencies, noEmergency = v.Exceeded(m.member.Self,
				&ledger.FactChange{Type: ledger.FactEmergency, Provider: c.Provider, Grantee: m.member.Self})
		}
		return nil
	})
	switch {
	case err != nil:
		return local.LedgerError(op, err)
	case noEmergency:
		return quotaError(op, emergencies)
	}
	return m.take(op, w, c.Unit, records)
}

func (m *Manager) take(op string, w work, unit exchange.Unit, records ledger.Quota) error {
	if q := w.share(records); q.Full() {
		return quotaError(op, q)
	}
	if unit == "" || w == emergencyWork {
		return nil
	}
	counter, q := m.unitQuota(w)
	if !counter.TakeUpTo(q.Limit, string(unit), m.member.Clock()) {
		q.Of = string(unit)
		q.Used = q.Limit
		return quotaError(op, q)
	}
	return nil
}

// mayRecord refuses the case of a registration that was admitted, if even an emergency's would not fit.
func (m *Manager) mayRecord(ctx context.Context, op string) error {
	var records ledger.Quota
	err := m.member.Ledger.Read(ctx, func(v *ledger.View) error { records = v.Records(m.member.Self); return nil })
	if err != nil {
		return local.LedgerError(op, err)
	}
	return m.take(op, emergencyWork, "", records)
}

func quotaError(op string, q ledger.Quota) error {
	const tomorrow = "retry with the same key after midnight UTC (08:00 in Beijing)"
	cause := "this department has reached today's limit of consents and cases"
	hint := "find the system that causes this; " + tomorrow
	switch q.Name {
	case "bulk-records":
		cause = "today's remaining records are kept for counters, cases and emergencies, " +
			"not for statutory duties in bulk"
		hint = "pause the batch; " + tomorrow
	case "unit-case-bases", "unit-bulk-bases":
		cause = "this unit has reached today's limit of legal bases"
	case "daily-emergency":
		cause = "this department has reached today's limit of emergencies"
	case "unreviewed-emergencies":
		cause = "too many emergencies at this holder have had no review"
		hint = "have another department review them: xinqiao emergency list"
	}
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeRecords, Op: op,
		Msg: cause + "; quota " + q.String(), Hint: hint}
}

// Quotas returns the department's use of each of its quotas. Of one for each unit or pair it returns the fullest.
func (m *Manager) Quotas(ctx context.Context) (list []ledger.Quota, err error) {
	var records ledger.Quota
	err = m.member.Ledger.Read(ctx, func(v *ledger.View) error {
		records = v.Records(m.member.Self)
		list = v.Quotas(m.member.Self)
		return nil
	})
	if err != nil {
		return nil, local.LedgerError("consent.Quotas", err)
	}
	for _, w := range []work{bulkWork, counterWork} {
		counter, unit := m.unitQuota(w)
		unit.Of, unit.Used = counter.Most(m.member.Clock())
		list = append(list, w.share(records), unit)
	}
	return list, nil
}
