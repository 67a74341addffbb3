package complaint

import (
	"context"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
)

// MaxListed is the most complaints and follow-ups in one list.
const MaxListed = 500

// A Summary is a complaint or follow-up in an officer's list.
type Summary struct {
	ID         string
	Kind       Kind
	Department exchange.Dept
	Sealed     bool // only the sharing authority can read and answer it
	Filed, Due time.Time
	Overdue    bool
	Closed     time.Time // zero while it is open
	Upheld     bool
}

// A View is what an officer reads. It never has the person. Of a sealed complaint it has only the Summary.
type View struct {
	Summary
	Text   string
	Entry  uint64 // the ledger index of a complaint's access
	Level  citizen.Level
	Matter exchange.Matter
	Number exchange.Case

	Answer, AnsweredBy string

	Inquiry *Inquiry // may be nil; a pointer keeps View comparable
	Unsent  bool     // a question or its answer has not reached the other department yet
}

// An Inquiry is what the centre has asked about a complaint or a rating, and whom it can ask.
type Inquiry struct {
	Questions []View // oldest first
	Askable   []exchange.Dept
}

// IsCentre reports whether this department takes complaints, or has some, or questions about them.
func (d *Desk) IsCentre(ctx context.Context) bool {
	if n, err := d.records.Count(); err == nil && n > 0 {
		return true
	}
	base, err := d.member.Baseline(ctx)
	return err == nil && base != nil && base.Portal.Centre == d.member.Self
}

// List returns the open complaints and follow-ups by deadline, or the closed ones, newest first.
func (d *Desk) List(closed bool) (list []Summary, err error) {
	prefix := openPrefix
	if closed {
		prefix = closedPrefix
	}
	all, err := d.find([]byte(prefix), MaxListed)
	for _, r := range all {
		list = append(list, d.summary(r))
	}
	return list, err
}

func (d *Desk) summary(r record) Summary {
	s := Summary{ID: r.ID.String(), Kind: r.Kind, Department: r.Department, Sealed: r.Sealed != nil,
		Filed: local.FromMillis(r.Filed), Due: r.due(), Overdue: r.state(d.member.Clock()) == stateOverdue}
	if r.Answer != nil {
		s.Closed, s.Upheld = local.FromMillis(r.Answer.At), r.Answer.Upheld
	}
	return s
}

// View returns a complaint or follow-up, and audits the read.
func (d *Desk) View(ctx context.Context, officer, id string) (View, error) {
	r, err := d.byID(id)
	if err == nil && (r.Kind == plainRating || r.Kind == asked) {
		err = errNotFound()
	}
	if err != nil || r.Sealed != nil {
		return View{Summary: d.summary(r)}, err
	}
	read := exchange.Viewing{Action: "show", Entries: 1, Sight: exchange.ByOfficer, By: officer,
		For: map[string]string{"complaint": id}}
	if err := d.cfg.Audit(ctx, read, ""); err != nil {
		return View{}, err
	}
	v := d.view(r)
	v.Inquiry = &Inquiry{Askable: d.askable(r)}
	questions, err := d.find(prefixed(askedPrefix, d.member.Engine.Sum(r.ID[:])), MaxListed)
	for _, q := range questions {
		v.Inquiry.Questions = append(v.Inquiry.Questions, d.view(q))
	}
	return v, err
}

func (d *Desk) view(r record) View {
	c := r.Content
	v := View{Summary: d.summary(r), Text: c.Text, Entry: c.Entry, Level: c.Level, Matter: c.Matter, Number: c.Number}
	if r.Answer != nil {
		v.Answer, v.AnsweredBy = r.Answer.Text, r.Answer.By
	}
	_, queued, err := d.due.Get(r.ID[:])
	v.Unsent = r.Kind != Complaint && (queued || err != nil)
	return v
}

// Answer closes a complaint or follow-up with a text for the person, or a question with one for the centre.
// An answer is final.
func (d *Desk) Answer(officer, id string, upheld bool, text string) error {
	return d.close(id, answer{By: officer, Upheld: upheld, Text: text})
}

func (d *Desk) close(id string, a answer) error {
	r, err := d.byID(id)
	if err != nil {
		return err
	}
	defer d.member.DB.Lock(lockName(r.ID[:]))()
	switch r, err = d.load(r.ID[:]); {
	case err != nil:
		return err
	case r.Kind == plainRating, r.Kind == asked:
		return errNotFound()
	case (r.Sealed != nil) != (a.Signed != nil):
		return &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope,
			Msg:  "the sharing authority answers the complaints about the centre, and the centre all others",
			Hint: "see xinqiao manual privacy/complaints"}
	case r.Answer != nil:
		return conflict("answered", "it has already been answered", "an answer is final")
	}
	if a.Text, err = cleanText(a.Text); err != nil {
		return err
	}
	a.At, a.Upheld = d.member.Clock().UnixMilli(), a.Upheld && r.Kind == Complaint
	stale := d.unindex(r)
	r.Answer = &a
	return d.save(r, stale...)
}

func (d *Desk) unindex(r record) (changes []records.Change) {
	for _, key := range r.indexKeys() {
		changes = append(changes, d.index.Unset(key))
	}
	return changes
}

// Notice tells a calling system whom an event's reference concerns, and audits the read.
func (d *Desk) Notice(ctx context.Context, system, id string) (exchange.FeedbackNotice, error) {
	r, err := d.byID(id)
	if err == nil && !r.notifies() {
		err = errNotFound()
	}
	if err == nil {
		err = d.cfg.AuditList(ctx, system, "feedback", 1)
	}
	if err != nil {
		return exchange.FeedbackNotice{}, err
	}
	return exchange.FeedbackNotice{ID: id, Kind: string(r.Kind), State: r.state(d.member.Clock()),
		Subject: r.Content.Subject, Due: r.due()}, nil
}
