package complaint

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/local"
)

// Complain files a complaint against the requester of one of the person's accesses.
func (d *Desk) Complain(ctx context.Context, who citizen.Login, access, text string) (citizen.Complaint, error) {
	r, err := d.newRecord(ctx, Complaint, who, citizen.ComplaintDays)
	if err != nil {
		return citizen.Complaint{}, err
	}
	if text, err = cleanText(text); err != nil {
		return citizen.Complaint{}, err
	}
	a, err := d.cfg.Access(ctx, who, access)
	if err != nil {
		return citizen.Complaint{}, err
	}
	if r.About, err = d.aboutTag(r.Person[:], []byte(a.ID)); err != nil {
		return citizen.Complaint{}, err
	}
	r.Department, r.Salt = a.Requester, local.Nonce()
	r.Content = content{Subject: who.Subject, Text: text, Access: a.ID, Entry: a.Index}
	if r.Department == d.member.Self {
		if err := d.seal(&r); err != nil {
			return citizen.Complaint{}, err
		}
	}
	defer d.member.DB.Lock(lockName(r.Person[:]))()
	if err := d.checkQuota(r); err != nil {
		return citizen.Complaint{}, err
	}
	return d.complaint(r), d.save(r)
}

func (d *Desk) checkQuota(next record) error {
	all, err := d.find(prefixed(personPrefix, next.Person), citizen.MaxComplaints)
	if err != nil {
		return err
	}
	total := len(all)
	open := slices.DeleteFunc(all, func(r record) bool { return r.Answer != nil })
	if slices.ContainsFunc(open, func(r record) bool { return r.About == next.About }) {
		return conflict("complained", "a complaint about this access is still open", "wait for its answer")
	}
	if len(open) >= citizen.MaxOpenComplaints || total >= citizen.MaxComplaints {
		return &exchange.Error{Kind: exchange.Denied, Code: exchange.CodeScope, Err: citizen.Fault("quota"),
			Msg: fmt.Sprintf("a person may have %d open complaints, and %d in all", citizen.MaxOpenComplaints,
				citizen.MaxComplaints), Hint: "wait for an answer, or write to the sharing authority"}
	}
	return nil
}

// Complaints lists the person's complaints, newest first.
func (d *Desk) Complaints(_ context.Context, who citizen.Login) ([]citizen.Complaint, error) {
	person, err := d.personTag(who)
	if err != nil {
		return nil, err
	}
	all, err := d.find(prefixed(personPrefix, person), citizen.MaxComplaints)
	slices.SortStableFunc(all, func(a, b record) int { return cmp.Compare(b.Filed, a.Filed) })
	list := []citizen.Complaint{}
	for _, r := range all {
		list = append(list, d.complaint(r))
	}
	return list, err
}

func (d *Desk) complaint(r record) citizen.Complaint {
	return citizen.Complaint{ID: r.ID.String(), Department: r.Department, ToAuthority: r.Sealed != nil,
		Access: r.Content.Access, Text: r.Content.Text, Filed: local.FromMillis(r.Filed), Due: r.due(),
		Overdue: r.state(d.member.Clock()) == stateOverdue, Answer: r.Answer.public()}
}
