package complaint

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/ledger"
)

const (
	// OpQuestion is the member operation that carries a question or its answer.
	OpQuestion   = "complaint-question"
	questionDays = 3 // working days to answer; fewer than a follow-up has
	resendAfter  = 15 * time.Second
)

// A message is a question, or its answer. It has nothing that the person wrote.
type message struct {
	ID    ledger.ID `cbor:"1,keyasint"`
	Text  string    `cbor:"2,keyasint"`
	Entry uint64    `cbor:"3,keyasint,omitempty"`
	By    string    `cbor:"4,keyasint,omitempty"` // set in an answer
}

// askable lists the other departments that an open complaint or follow-up concerns.
func (d *Desk) askable(r record) []exchange.Dept {
	if r.Answer != nil || r.Sealed != nil || r.Kind != Complaint && r.Kind != FollowUp {
		return nil
	}
	list := []exchange.Dept{r.Department}
	if row, err := d.cfg.Row(r.Content.Entry); err == nil && r.Kind == Complaint {
		list = append(list, row.Holder)
	}
	return slices.DeleteFunc(list, func(dept exchange.Dept) bool { return dept == d.member.Self })
}

// Ask queues an officer's question about a complaint or follow-up. Asking the same again only sends it again.
func (d *Desk) Ask(id string, to exchange.Dept, text string) error {
	about, err := d.byID(id)
	if err != nil {
		return err
	}
	if !slices.Contains(d.askable(about), to) {
		return conflict("department", "it is closed, or does not concern that department", "load it again")
	}
	r := record{Kind: asked, Department: to, Filed: d.member.Clock().UnixMilli(), Expires: about.Expires}
	if r.Content.Text, err = cleanText(text); err != nil {
		return err
	}
	if to != about.Department { // the entry would tell the accused who has complained
		r.Content.Entry = about.Content.Entry
	}
	tag, err := d.aboutTag(about.ID[:], []byte(to+"\x00"), []byte(r.Content.Text))
	if err != nil {
		return err
	}
	r.ID, r.About = ledger.ID(tag[:]), d.member.Engine.Sum(about.ID[:])
	return d.merge(r, nil)
}

// merge stores a question unless it is known, adds its first answer, and queues what the other side has to get.
func (d *Desk) merge(next record, a *answer) error {
	defer d.member.DB.Lock(lockName(next.ID[:]))()
	r, found, err := d.records.Get(next.ID[:])
	switch {
	case err != nil, !found && a != nil: // the question has expired, or a restore has lost it
		return err
	case !found:
		r = next
		r.Recorded = 2 // a question has no statements on the ledger
	case r.Kind != next.Kind || r.Department != next.Department:
		return errNotFound()
	}
	r.Answer = cmp.Or(r.Answer, a)
	return d.save(r)
}

// Receive handles OpQuestion. Only the service centre may ask, and only the department that it asked may answer.
func (d *Desk) Receive(ctx context.Context, from exchange.Dept, request []byte) ([]byte, error) {
	var m message
	if err := canon.Unmarshal(request, &m); err != nil {
		return nil, err
	}
	text, err := cleanText(m.Text)
	if err != nil {
		return nil, err
	}
	if a := (answer{At: d.member.Clock().UnixMilli(), By: m.By, Text: text}); a.By != "" {
		return nil, d.merge(record{ID: m.ID, Kind: asked, Department: from}, &a)
	}
	if base, err := d.member.Baseline(ctx); err != nil || base == nil || base.Portal.Centre != from {
		return nil, cmp.Or(err, errNotFound())
	}
	r, err := d.newRecord(ctx, Question, citizen.Login{}, questionDays)
	if err != nil {
		return nil, err
	}
	r.ID, r.Department, r.Content = m.ID, from, content{Text: text, Entry: m.Entry}
	return nil, d.merge(r, nil)
}

// send delivers a question or its answer. A node that is down or too old gets it later.
func (d *Desk) send(ctx context.Context, r record) error {
	m := message{ID: r.ID, Text: r.Content.Text, Entry: r.Content.Entry}
	if r.Kind == Question {
		m = message{ID: r.ID, Text: r.Answer.Text, By: r.Answer.By}
	}
	if _, err := d.cfg.Send(ctx, r.Department, OpQuestion, canon.MustMarshal(m)); err != nil {
		return errors.Join(err, d.member.DB.Commit(d.statements.Enqueue(r.ID[:], d.member.Clock().Add(resendAfter))))
	}
	return d.member.DB.Commit(d.statements.Done(r.ID[:]))
}
