package citizen

import (
	"context"
	"slices"

	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/disclosure"
	"xinqiao/exchange/internal/console/web"
)

// Topics holds the topic requests and the feedback on the register. *disclosure.Desk implements it.
type Topics interface {
	IsCentre(context.Context) (bool, error)
	Open() ([]disclosure.Request, error)
	Closed() ([]disclosure.Request, error)
	Request(id string) (disclosure.Request, error)

	Accept(officer, id, title string) error
	Answer(ctx context.Context, officer, id, item string) error
	Refuse(ctx context.Context, officer, id string, article disclosure.Article, reason string) error
	Reply(officer, id, reply string) error
}

const (
	topicsAddress = disclosuresAddress + "/topics"
	// maxAnswers bounds the register items that are offered as an answer: the most recently published.
	maxAnswers = 200
)

type topicRow struct {
	disclosure.Request
	Late bool
}

func (c *pages) topicList(r *web.Request) error {
	open, err := c.Topics.Open()
	if err != nil {
		return err
	}
	closed, err := c.Topics.Closed()
	if err != nil {
		return err
	}
	var v struct {
		Rows  []topicRow
		Pager web.Pager
	}
	for _, t := range append(open, closed...) {
		v.Rows = append(v.Rows, topicRow{t, t.Overdue(r.Clock())})
	}
	v.Rows, v.Pager = web.Paginate(r, v.Rows)
	return r.Render("topics", v, nil)
}

func (c *pages) topicPage(r *web.Request) error {
	t, err := c.Topics.Request(r.PathValue("id"))
	if err != nil {
		return err
	}
	v := struct {
		Row               topicRow
		Answers, Articles []web.Option
	}{Row: topicRow{t, t.Overdue(r.Clock())}}
	for _, a := range disclosure.Articles() {
		v.Articles = append(v.Articles, web.Option{Value: string(a), Label: a.Citation(r.Lang)})
	}
	if t.State == citizen.TopicAccepted {
		items, err := c.Disclosures.Items()
		if err != nil {
			return err
		}
		items = slices.DeleteFunc(items, func(i disclosure.Item) bool {
			return i.Topic || !i.Live() || i.Stale(r.Clock())
		})
		rows, err := c.disclosureRows(r, items[:min(len(items), maxAnswers)])
		if err != nil {
			return err
		}
		for _, row := range rows {
			v.Answers = append(v.Answers, web.Option{Value: row.ID, Label: row.Title + " · " + r.Name(row.Department)})
		}
	}
	return r.Render("topic", v, nil)
}

func (c *pages) handleTopic(r *web.Request) error {
	var err error
	officer, id, get := r.Officer, r.PathValue("id"), r.Form.Get
	switch get("action") {
	case "accept":
		r.Form.Uses("action", "title")
		err = c.Topics.Accept(officer, id, get("title"))
	case "answer":
		err = c.Topics.Answer(r.Context(), officer, id, get("answer"))
	case "refuse":
		err = c.Topics.Refuse(r.Context(), officer, id, disclosure.Article(get("article")), get("reply"))
	case "reply":
		err = c.Topics.Reply(officer, id, get("reply"))
	default:
		return web.Malformed("the form names no action")
	}
	return r.Done(r.URL.Path, err)
}

func (c *pages) topicTasks(r *web.Request) (tasks []web.Task, err error) {
	open, err := c.Topics.Open()
	for _, t := range open {
		kind, title := "topic.kind", "topic.task."+string(t.State)
		if t.About != "" {
			kind, title = "topic.kind.feedback", "topic.task.feedback"
		}
		tasks = append(tasks, web.Task{Kind: r.T(kind), Title: r.T(title, t.Title),
			Address: topicsAddress + "/" + t.ID, Since: t.Filed, Due: t.Due})
	}
	return tasks, err
}
