package disclosure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/policy/calendar"
)

// Propose implements citizen.Topics.
func (d *Desk) Propose(ctx context.Context, who citizen.Login, title, text string) (citizen.Topic, error) {
	if err := clean("title", &title, citizen.MaxTopicTitle, false); err != nil {
		return citizen.Topic{}, invalid(err)
	}
	return d.file(ctx, who, topic{Title: title, Text: text}, citizen.TopicWorkdays)
}

// Comment implements citizen.Topics.
func (d *Desk) Comment(ctx context.Context, who citizen.Login, item, text string) (citizen.Topic, error) {
	about, err := d.Disclosure(ctx, item)
	if err != nil {
		return citizen.Topic{}, err
	}
	return d.file(ctx, who, topic{About: item, Title: about.Title, Text: text}, citizen.ReplyWorkdays)
}

func (d *Desk) file(ctx context.Context, who citizen.Login, t topic, workdays int) (_ citizen.Topic, err error) {
	if t.Person, err = d.personTag(who); err != nil {
		return citizen.Topic{}, err
	}
	if err := clean("text", &t.Text, citizen.MaxTopicText, true); err != nil {
		return citizen.Topic{}, invalid(err)
	}
	base, err := d.member.Baseline(ctx)
	if err != nil || base == nil || base.Portal.Centre != d.member.Self {
		return citizen.Topic{}, &exchange.Error{Kind: exchange.Unavailable, Code: exchange.DenyUndetermined,
			Op: "disclosure.File", Msg: "the baseline does not name this department as the service centre", Err: err}
	}
	days, err := calendar.Shipped().With(base.Calendar...)
	if err != nil {
		return citizen.Topic{}, err
	}
	defer d.member.DB.Lock(topicLock("new"))()
	if err := d.checkQuota(ctx, who); err != nil {
		return citizen.Topic{}, err
	}
	now := d.member.Clock()
	t.ID, t.State = newID(), citizen.TopicHeld
	t.Filed, t.Due = now.UnixMilli(), days.After(now, workdays).End.UnixMilli()
	return t.request().Topic, d.store(t)
}

func (d *Desk) checkQuota(ctx context.Context, who citizen.Login) error {
	mine, err := d.Mine(ctx, who)
	if err != nil {
		return err
	}
	if len(mine) >= citizen.MaxTopics ||
		len(slices.DeleteFunc(mine, func(t citizen.Topic) bool {
			return !t.Closed.IsZero()
		})) >= citizen.MaxOpenTopics {
		return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeRate, Op: "disclosure.File",
			Msg: fmt.Sprintf("a person may have %d open requests, and %d in all", citizen.MaxOpenTopics,
				citizen.MaxTopics), Hint: "wait for an answer", Err: citizen.Fault("quota")}
	}
	open, err := d.ids([]byte(byOpen), maxOpen)
	if err == nil && len(open) >= maxOpen {
		err = &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy, Op: "disclosure.File",
			Msg:  fmt.Sprintf("%d requests are waiting at the service centre", maxOpen),
			Hint: "try again on another day", Err: citizen.Fault("backlog")}
	}
	return err
}

func (d *Desk) personTag(who citizen.Login) ([]byte, error) {
	if !d.member.Clock().Before(who.Expires) {
		return nil, &exchange.Error{Kind: exchange.Unauthenticated, Code: exchange.CodeCredentials,
			Op: "disclosure.File", Msg: "the login has expired", Hint: "log in again"}
	}
	tag, err := d.member.Keys.LocalTag("topic-person", []byte(local.SubjectKey(who.Subject)))
	return tag[:], err
}

// invalid explains a refusal by clean to the portal.
func invalid(err error) error {
	r, _ := errors.AsType[Refusal](err)
	msg := "the " + r.Field + " is empty or has control characters"
	if r.Cause == TooLong {
		msg = fmt.Sprintf("the %s is longer than %d characters", r.Field, r.Limit)
	}
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "disclosure.File", Msg: msg,
		Pointer: "/" + r.Field,
		Err:     map[Cause]citizen.Fault{Empty: "no_text", TooLong: "long_text", Unprintable: "characters"}[r.Cause]}
}

// Mine implements citizen.Topics.
func (d *Desk) Mine(_ context.Context, who citizen.Login) ([]citizen.Topic, error) {
	tag, err := d.personTag(who)
	if err != nil {
		return nil, err
	}
	list, err := d.list(append([]byte(byPerson), tag...), citizen.MaxTopics)
	mine := make([]citizen.Topic, len(list))
	for i, r := range list {
		mine[i] = r.Topic
	}
	slices.SortStableFunc(mine, func(a, b citizen.Topic) int { return b.Filed.Compare(a.Filed) })
	return mine, err
}

// Disclosures implements citizen.Topics. The cursor is the ledger index at which the next page begins.
func (d *Desk) Disclosures(_ context.Context, cursor string) (page []citizen.Disclosure, next string, err error) {
	from, err := strconv.ParseUint(cmp.Or(cursor, "0"), 10, 64)
	if err != nil {
		return nil, "", &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "disclosure.Read",
			Msg: "the cursor is malformed", Pointer: "/cursor"}
	}
	items, err := d.register.Items()
	if err != nil {
		return nil, "", err
	}
	page = []citizen.Disclosure{}
	for _, item := range items {
		if cursor != "" && item.Latest().Index > from {
			continue
		}
		one, err := d.disclosure(item)
		switch {
		case exchange.Is(err, exchange.NotFound):
		case err != nil:
			return nil, "", err
		case len(page) == citizen.DisclosuresPage:
			return page, strconv.FormatUint(item.Latest().Index, 10), nil
		default:
			page = append(page, one)
		}
	}
	return page, "", nil
}

// Disclosure implements citizen.Topics.
func (d *Desk) Disclosure(_ context.Context, id string) (citizen.Disclosure, error) {
	item, err := d.register.Item(id)
	if err != nil {
		return citizen.Disclosure{}, err
	}
	return d.disclosure(item)
}

// disclosure reads only this node's copy, so that requests without a login cause no traffic between members.
func (d *Desk) disclosure(item Item) (citizen.Disclosure, error) {
	if item.Topic {
		return citizen.Disclosure{}, notFound()
	}
	t, found, err := d.register.localText(item)
	if err == nil && !found {
		err = notFound()
	}
	return citizen.Disclosure{ID: item.ID, Department: item.Department, Title: t.Title, Content: t.Content,
		Published: item.Latest().Published, Stale: item.Stale(d.member.Clock())}, err
}
