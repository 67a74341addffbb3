package console

import (
	"context"
	"net/http"
	"net/url"
	"slices"

	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/disclosure"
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

func (c *console) topicList(w http.ResponseWriter, r *http.Request) error {
	open, err := c.cfg.Topics.Open()
	if err != nil {
		return err
	}
	closed, err := c.cfg.Topics.Closed()
	if err != nil {
		return err
	}
	var v struct {
		Rows  []topicRow
		Pager listPager
	}
	for _, t := range append(open, closed...) {
		v.Rows = append(v.Rows, topicRow{t, t.Overdue(c.cfg.Clock())})
	}
	v.Rows, v.Pager = listPage(r, v.Rows)
	return c.page(w, r, http.StatusOK, "topics", v)
}

func (c *console) topicPage(w http.ResponseWriter, r *http.Request) error {
	return c.showTopic(w, r, http.StatusOK, "")
}

func (c *console) showTopic(w http.ResponseWriter, r *http.Request, status int, refused string) error {
	t, err := c.cfg.Topics.Request(r.PathValue("id"))
	if err != nil {
		return err
	}
	v := struct {
		Row      topicRow
		Answers  []disclosureRow
		Articles []disclosure.Article
		Refused  string
		Typed    url.Values
	}{Row: topicRow{t, t.Overdue(c.cfg.Clock())}, Articles: disclosure.Articles(), Refused: refused, Typed: r.PostForm}
	if t.State == citizen.TopicAccepted {
		items, err := c.cfg.Disclosures.Items()
		if err != nil {
			return err
		}
		items = slices.DeleteFunc(items, func(i disclosure.Item) bool {
			return i.Topic || !i.Live() || i.Stale(c.cfg.Clock())
		})
		if v.Answers, err = c.disclosureRows(r, items[:min(len(items), maxAnswers)]); err != nil {
			return err
		}
	}
	return c.page(w, r, status, "topic", v)
}

func (c *console) handleTopic(w http.ResponseWriter, r *http.Request) error {
	err := form(w, r)
	if err != nil {
		return err
	}
	officer, id, get := visitOf(r).officer, r.PathValue("id"), r.PostForm.Get
	switch get("action") {
	case "accept":
		err = c.cfg.Topics.Accept(officer, id, get("title"))
	case "answer":
		err = c.cfg.Topics.Answer(r.Context(), officer, id, get("answer"))
	case "refuse":
		err = c.cfg.Topics.Refuse(r.Context(), officer, id, disclosure.Article(get("article")), get("reply"))
	case "reply":
		err = c.cfg.Topics.Reply(officer, id, get("reply"))
	default:
		return unknownAction()
	}
	return c.finishForm(w, r, err, topicsAddress+"/"+id, c.showTopic)
}

func (c *console) topicTasks(r *http.Request) (tasks []task, err error) {
	open, err := c.cfg.Topics.Open()
	for _, t := range open {
		kind, title := "topic.kind", "topic.task."+string(t.State)
		if t.About != "" {
			kind, title = "topic.kind.feedback", "topic.task.feedback"
		}
		tasks = append(tasks, task{Kind: c.text(r, kind), Title: c.text(r, title, t.Title),
			Address: topicsAddress + "/" + t.ID, Since: t.Filed, Due: t.Due})
	}
	return tasks, err
}
