package complaint

import (
	"bytes"
	"cmp"
	"context"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/records"
)

// Rate rates one of the person's closed cases. A bad rating opens a follow-up.
func (d *Desk) Rate(ctx context.Context, who citizen.Login, caseID string, level citizen.Level,
	comment string) (citizen.Rating, error) {
	if level < citizen.VeryDissatisfied || level > citizen.VerySatisfied {
		return citizen.Rating{}, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: "/level",
			Msg: "the level is not a number from 1 to 5", Hint: "1 is very dissatisfied, and 5 very satisfied",
			Err: citizen.Fault("level")}
	}
	kind, days := plainRating, 0
	if level <= citizen.Dissatisfied {
		kind, days = FollowUp, citizen.FollowUpDays
	}
	r, err := d.newRecord(ctx, kind, who, days)
	if err == nil && strings.TrimSpace(comment) != "" {
		r.Content.Text, err = cleanText(comment)
	}
	if err != nil {
		return citizen.Rating{}, err
	}
	c, err := d.cfg.Case(ctx, who, caseID)
	if err != nil {
		return citizen.Rating{}, err
	}
	if !c.Closed {
		return citizen.Rating{}, conflict("case_open", "the case is still open", "rate it once it is closed")
	}
	r.Department, r.Content.Level = c.Lead, level
	if kind == FollowUp { // nobody needs these otherwise
		r.Content.Subject, r.Content.Matter, r.Content.Number = who.Subject, c.Matter, c.Number
	}
	if r.About, err = d.aboutTag([]byte(c.ID)); err != nil {
		return citizen.Rating{}, err
	}
	return r.rating(c.ID), d.saveRating(r)
}

// saveRating stores and counts a rating, unless its case has one.
func (d *Desk) saveRating(r record) error {
	defer d.member.DB.Lock("satisfaction")()
	if _, rated, err := d.index.Get(prefixed(casePrefix, r.About)); err != nil || rated {
		return cmp.Or(err, conflict("rated", "the case has been rated", "a case has one rating"))
	}
	key := append(append(monthKey(time.UnixMilli(r.Filed)), byte(r.Content.Level)), r.Department...)
	count, _, err := d.totals.Get(key)
	if err != nil {
		return err
	}
	return d.save(r, d.totals.Set(key, count+1))
}

// Rating returns the rating of one of the person's cases.
func (d *Desk) Rating(ctx context.Context, who citizen.Login, caseID string) (citizen.Rating, bool, error) {
	person, err := d.personTag(who)
	if err != nil {
		return citizen.Rating{}, false, err
	}
	about, err := d.aboutTag([]byte(caseID))
	if err != nil {
		return citizen.Rating{}, false, err
	}
	found, err := d.find(prefixed(casePrefix, about), 1)
	if err != nil {
		return citizen.Rating{}, false, err
	}
	if len(found) > 0 && found[0].Person == person {
		return found[0].rating(caseID), true, nil
	}
	if _, err := d.cfg.Case(ctx, who, caseID); err != nil || len(found) == 0 {
		return citizen.Rating{}, false, err
	}
	return citizen.Rating{Case: caseID}, true, nil
}

func (r record) rating(caseID string) citizen.Rating {
	return citizen.Rating{Case: caseID, Level: r.Content.Level, Comment: r.Content.Text,
		Time: local.FromMillis(r.Filed), Due: r.due(), Answer: r.Answer.public()}
}

// monthKey starts the key of a total, which continues with the level as one byte and the department.
func monthKey(t time.Time) []byte { return []byte(t.In(exchange.Zone()).Format("200601")) }

// Totals counts the ratings of a month by the lead department of the case.
func (d *Desk) Totals(month time.Time) (map[exchange.Dept]citizen.Totals, error) {
	all, prefix := map[exchange.Dept]citizen.Totals{}, monthKey(month)
	return all, d.totals.EachFrom(prefix, func(key []byte, count uint64) error {
		rest, ours := bytes.CutPrefix(key, prefix)
		if !ours {
			return records.ErrStop
		}
		if len(rest) > 1 && rest[0] >= 1 && int(rest[0]) <= len(citizen.Totals{}) {
			totals := all[exchange.Dept(rest[1:])]
			totals[rest[0]-1] = int(count)
			all[exchange.Dept(rest[1:])] = totals
		}
		return nil
	})
}
