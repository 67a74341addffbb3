package service

import (
	"context"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/query"
	"xinqiao/policy/authority"
)

// within is the node as the systems of one unit (单位) of its department meet it. They ask for
// that unit's people, and find what these have asked and what the unit has registered. What is
// not theirs is not there: nobody learns from an answer that another unit has it.
type within struct {
	service *Service
	unit    exchange.Unit
}

// Ask conducts one exchange. Whom the question names has to be of the unit, or is denied.
func (w within) Ask(ctx context.Context, system, key string, q exchange.Question) (exchange.Answer, error) {
	q.Unit = w.unit
	return answers{w.service}.Ask(ctx, system, key, q)
}

// AskLater is Ask for a system that does not wait.
func (w within) AskLater(ctx context.Context, system, key string, q exchange.Question) (exchange.Answer, error) {
	q.Unit = w.unit
	return answers{w.service}.AskLater(ctx, system, key, q)
}

// Answered returns an earlier answer, to the system that asked.
func (w within) Answered(ctx context.Context, system, id string) (exchange.Answer, error) {
	return answers{w.service}.Answered(ctx, system, id)
}

// Cancel takes back a question of the system's that is still open.
func (w within) Cancel(ctx context.Context, system, id string) error {
	return answers{w.service}.Cancel(ctx, system, id)
}

// registered returns what was registered for the unit: a consent that a person has signed
// themselves may have come from another part of the department before.
func (w within) registered(a exchange.AuthorityInfo, err error) (exchange.AuthorityInfo, error) {
	if err == nil {
		err = w.service.services.Consents.CheckUnit(a.ID, w.unit)
	}
	if err != nil {
		return exchange.AuthorityInfo{}, err
	}
	return a, nil
}

// ours refuses what another unit's people are said to have witnessed or approved.
func (w within) ours(pointer string, people []exchange.Operator, also exchange.Unit) error {
	for _, o := range people {
		if !slices.ContainsFunc(w.service.publisher.Tickets(), func(t authority.Ticket) bool { return t.Operator == o && (t.Unit == w.unit || t.Unit == also) }) {
			return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "node.within", Pointer: pointer,
				Msg: "an operator is not on the roster of this unit",
				Hint: "name this unit's operators; " +
					"the department's administrators add them with xinqiao roster sign"}
		}
	}
	return nil
}

// Register records a consent that only this unit, and its department, ask on.
func (w within) Register(ctx context.Context, system, key string, f exchange.ConsentForm) (exchange.AuthorityInfo, error) {
	f.Unit = w.unit
	if err := w.ours("/officers", f.Officers, w.unit); err != nil {
		return exchange.AuthorityInfo{}, err
	}
	return w.registered(w.service.services.Consents.Register(ctx, system, key, f))
}

// RegisterDuty is Register for a statutory duty.
func (w within) RegisterDuty(ctx context.Context, system, key string, f exchange.DutyForm) (exchange.AuthorityInfo, error) {
	f.Unit = w.unit
	return w.registered(w.service.services.Consents.RegisterDuty(ctx, system, key, f))
}

// RegisterDeceased is Register for a near relative's request.
func (w within) RegisterDeceased(ctx context.Context, system, key string, f exchange.DeceasedForm) (exchange.AuthorityInfo, error) {
	f.Unit = w.unit
	if err := w.ours("/officers", f.Officers, w.unit); err != nil {
		return exchange.AuthorityInfo{}, err
	}
	return w.registered(w.service.services.Consents.RegisterDeceased(ctx, system, key, f))
}

// departmental refuses what only the whole department does.
func departmental(what string) error {
	return &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope, Op: "node.within",
		Msg:  what + " is not available to a unit's system",
		Hint: "use one of the department's own systems"}
}

// DeclareEmergency is not a unit's: an emergency suspends everybody's rights when it turns out unjustified.
func (w within) DeclareEmergency(context.Context, string, string, exchange.EmergencyForm) (exchange.AuthorityInfo,
	error) {
	return exchange.AuthorityInfo{}, departmental("an emergency")
}

// Notice returns what to show a person before they consent: it names the unit.
func (w within) Notice(ctx context.Context, system string, c exchange.Covered, template, lang string) (exchange.Notice, string, error) {
	c.Unit = w.unit
	return w.service.services.Consents.Notice(ctx, system, c, template, lang)
}

// ToSign returns what a subject signs to give a consent.
func (w within) ToSign(ctx context.Context, system string, f exchange.ConsentForm) (exchange.ToSign, error) {
	return w.service.services.Consents.ToSign(ctx, system, f)
}

// Refuse records a person's no, which binds the whole department.
func (w within) Refuse(ctx context.Context, system string, f exchange.Refusal) (time.Time, error) {
	return w.service.services.Consents.Refuse(ctx, system, f)
}

// Refused returns until when a person may not be asked again, by whatever part of the department.
func (w within) Refused(ctx context.Context, system string, f exchange.Refusal) (time.Time, error) {
	return w.service.services.Consents.Refused(ctx, system, f)
}

// Reconsider ends a refusal for the whole department, on the word of an officer of the unit.
func (w within) Reconsider(ctx context.Context, system string, officer exchange.Operator, f exchange.Refusal) error {
	if err := w.ours("/officer", []exchange.Operator{officer}, w.unit); err != nil {
		return err
	}
	return w.service.services.Consents.Reconsider(ctx, system, officer, f)
}

// Status returns the state of a record of the unit's.
func (w within) Status(ctx context.Context, id string) (exchange.AuthorityInfo, error) {
	return w.registered(w.service.services.Consents.Status(ctx, id))
}

// SearchConsents lists a person's consents that were registered for the unit.
func (w within) SearchConsents(ctx context.Context, system string, q exchange.GivenSearch) ([]exchange.Given, error) {
	q.Unit = w.unit
	if q.Channel == "window" {
		if err := w.ours("/officer", []exchange.Operator{q.Officer}, w.unit); err != nil {
			return nil, err
		}
	}
	return w.service.services.Consents.SearchConsents(ctx, system, q)
}

// PrintedReceipt returns what a person takes home.
func (w within) PrintedReceipt(ctx context.Context, id string) (string, error) {
	if err := w.owns(ctx, id); err != nil {
		return "", err
	}
	return w.service.services.Consents.PrintedReceipt(ctx, id)
}

// Narrow has a consent of the unit's cover less.
func (w within) Narrow(ctx context.Context, system, id string, from exchange.Heard, to exchange.Narrowing) (exchange.AuthorityInfo, error) {
	if err := w.checkWitness(ctx, id, from); err != nil {
		return exchange.AuthorityInfo{}, err
	}
	return w.service.services.Consents.Narrow(ctx, system, id, from, to)
}

// owns refuses a legal basis that is not the unit's. A restored node first recovers those that it lacks.
func (w within) owns(ctx context.Context, id string) error {
	if err := w.service.services.Recovery.Await(ctx, ""); err != nil {
		return err
	}
	return w.service.services.Consents.CheckUnit(id, w.unit)
}

// checkWitness refuses another's record, and another unit's people as those who have heard the person.
func (w within) checkWitness(ctx context.Context, id string, from exchange.Heard) error {
	err := w.owns(ctx, id)
	if err == nil && from.By != "" {
		err = w.ours("/officer", []exchange.Operator{from.By}, w.unit)
	}
	return err
}

// Withdraw takes back a record of the unit's.
func (w within) Withdraw(ctx context.Context, system, id string, from exchange.Heard, reason string) (exchange.AuthorityInfo, error) {
	if err := w.checkWitness(ctx, id, from); err != nil {
		return exchange.AuthorityInfo{}, err
	}
	return w.service.services.Consents.Withdraw(ctx, system, id, from, reason)
}

// WithdrawSigned is Withdraw with the subject's signature, who may hand it in anywhere.
func (w within) WithdrawSigned(ctx context.Context, system, id string, s exchange.OwnSignature) (exchange.AuthorityInfo, error) {
	return w.service.services.Consents.WithdrawSigned(ctx, system, id, s)
}

// asked reports whether a row is of an access for which the unit's people have asked.
func (w within) asked(r exchange.LedgerRow) bool {
	return r.Open && r.Requester == w.service.host.Config.Department && r.Unit == w.unit
}

// Search returns a page of the unit's own rows. It may be short while there is a next one.
func (w within) Search(ctx context.Context, system string, q exchange.LedgerQuery) ([]exchange.LedgerRow, string, error) {
	if q.Unit != "" && q.Unit != w.unit {
		return nil, "", nil
	}
	q.Unit = w.unit
	rows, next, err := w.ledger().Search(ctx, system, q)
	return slices.DeleteFunc(rows, func(r exchange.LedgerRow) bool { return !w.asked(r) }), next, err
}

// Missing names the members whose accesses a search of the unit's rows may lack.
func (w within) Missing(ctx context.Context, q exchange.LedgerQuery) (exchange.Missing, error) {
	q.Unit = w.unit
	return w.ledger().Missing(ctx, q)
}

// Unsearched says what no search finds here.
func (w within) Unsearched() exchange.Unsearched { return w.ledger().Unsearched() }

// Feed is for the log platform of the department.
func (w within) Feed(context.Context, int64, int) ([]exchange.LedgerRow, error) {
	return nil, departmental("the ledger feed")
}

// ledger is the department's, which notes that a system reads it.
func (w within) ledger() query.Reader { return w.service.query.Reader(exchange.BySystem) }

// has refuses entries that are not the unit's own.
func (w within) has(at uint64) error {
	row, err := w.ledger().Peek(at)
	if err == nil && !w.asked(row) {
		err = query.NoEntry(nil)
	}
	return err
}

// Row returns one of the unit's own entries.
func (w within) Row(ctx context.Context, system string, at uint64) (exchange.LedgerRow, error) {
	if err := w.has(at); err != nil {
		return exchange.LedgerRow{}, err
	}
	return w.ledger().Row(ctx, system, at)
}

// Proof returns what proves one of the unit's own entries.
func (w within) Proof(ctx context.Context, at uint64) (exchange.LedgerProof, error) {
	if err := w.has(at); err != nil {
		return exchange.LedgerProof{}, err
	}
	return w.ledger().Proof(ctx, at)
}

// Checkpoint returns the newest cosigned checkpoint.
func (w within) Checkpoint(ctx context.Context) (string, error) { return w.ledger().Checkpoint(ctx) }

// Evidence packs entries of the unit's own.
func (w within) Evidence(ctx context.Context, system string, indices []uint64) ([]byte, error) {
	for _, at := range indices {
		if err := w.has(at); err != nil {
			return nil, err
		}
	}
	return w.ledger().Evidence(ctx, system, indices)
}

// DueNotices returns a page of what the unit has to tell people, for what its own have asked.
// It may be short while there is a next one.
func (w within) DueNotices(ctx context.Context, system string, p exchange.Page) ([]exchange.OwedNotice, string, error) {
	return notices{w.service}.due(ctx, system, p, func(n exchange.OwedNotice) bool { return n.Unit != w.unit })
}

// DeliverNotice records that the person was told.
func (w within) DeliverNotice(ctx context.Context, system, id string, d exchange.Delivery) (exchange.OwedNotice, error) {
	if err := w.service.services.Notices.CheckUnit(id, w.unit); err != nil {
		return exchange.OwedNotice{}, err
	}
	return notices{w.service}.DeliverNotice(ctx, system, id, d)
}

// DeferNotice withholds a notice until a date, with the word of a supervisor of the unit or of
// the department.
func (w within) DeferNotice(ctx context.Context, system, id string, d exchange.Deferral) (exchange.OwedNotice, error) {
	err := w.service.services.Notices.CheckUnit(id, w.unit)
	if err == nil {
		err = w.ours("/supervisor", []exchange.Operator{d.Supervisor}, "")
	}
	if err != nil {
		return exchange.OwedNotice{}, err
	}
	return notices{w.service}.DeferNotice(ctx, system, id, d)
}

// Inquiries has nothing for a unit: the department asks people about the consents on which it
// has given its own data.
func (w within) Inquiries(context.Context, string, exchange.Page) ([]exchange.Inquiry, string, error) {
	return nil, "", nil
}

// Confirm records what a person has said to the department.
func (w within) Confirm(context.Context, string, string, exchange.Reply) (exchange.AuthorityInfo, error) {
	return exchange.AuthorityInfo{}, departmental("confirming a consent")
}
