package console

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/review/emergency"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/lang"
	"xinqiao/policy/authority"
)

// Emergencies is the review of emergency accesses.
type Emergencies interface {
	List(context.Context) ([]emergency.Status, error)
	View(ctx context.Context, officer, id string) (emergency.View, error)
	Statement(context.Context, emergency.Act) (signing.Statement, error)
	Sign(context.Context, emergency.Act, signing.Signed) error
}

const (
	emergenciesAddress = "/console/emergencies"
	emergencyRoles     = roleAudit | roleSecurity
)

func emergencyStateNames() []string {
	return []string{"open", "due", "overdue", "doubted", "justified", "unjustified", "lifted"}
}

func (c *console) emergenciesArea() area {
	if c.cfg.Emergencies == nil {
		return area{}
	}
	return area{
		routes: []route{
			{"GET /console/emergencies", emergencyRoles, c.emergencyList},
			{"GET /console/emergencies/{id}", emergencyRoles, c.emergencyPage},
			{"POST /console/emergencies/{id}", emergencyRoles, c.reviewEmergency},
		},
		menu:    []menuItem{{"menu.emergencies", emergenciesAddress, emergencyRoles}},
		tasks:   c.emergencyTasks,
		figures: c.emergencyFigures,
	}
}

// emergencyStates returns the state of each emergency by its ID, as authority.Emergency.State names it.
func (c *console) emergencyStates(r *http.Request) (map[string]string, error) {
	if c.cfg.Emergencies == nil {
		return nil, nil
	}
	list, err := c.cfg.Emergencies.List(r.Context())
	states := make(map[string]string, len(list))
	for _, e := range list {
		states[e.ID] = e.State(c.cfg.Clock())
	}
	return states, err
}

type emergencyItem struct {
	emergency.Status
	State string
	Mine  bool // it waits for this department's review
}

func (c *console) emergencyItem(s emergency.Status) emergencyItem {
	return emergencyItem{s, s.State(c.cfg.Clock()), s.Verdict == "" && s.NoUnjustified == ""}
}

type emergenciesView struct {
	State       string
	Period      listPeriod
	Blocked     bool // this department may not declare another
	Emergencies []emergencyItem
	Pager       listPager
}

func (c *console) emergencyList(w http.ResponseWriter, r *http.Request) error {
	list, err := c.cfg.Emergencies.List(r.Context())
	if err != nil {
		return err
	}
	v := emergenciesView{State: r.URL.Query().Get("state")}
	if v.Period, err = listPeriodOf(r.URL.Query()); err != nil {
		return err
	}
	if v.State != "" && !slices.Contains(emergencyStateNames(), v.State) {
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Msg: "unknown state"}
	}
	var waiting, settled []emergencyItem
	for _, s := range list {
		item := c.emergencyItem(s)
		v.Blocked = v.Blocked || len(authority.Suspended([]authority.Emergency{s.Emergency}, c.cfg.Self,
			c.cfg.Clock())) > 0
		switch {
		case v.State != "" && (item.State != v.State || !c.partyTo(s)) || !v.Period.has(s.At):
		case s.Verdict == "":
			waiting = append(waiting, item)
		default:
			settled = append(settled, item)
		}
	}
	slices.SortStableFunc(waiting, func(a, b emergencyItem) int { return a.Due.End.Compare(b.Due.End) })
	slices.Reverse(settled)
	v.Emergencies, v.Pager = listPage(r, append(waiting, settled...))
	return c.page(w, r, http.StatusOK, "emergencies", v)
}

func (c *console) partyTo(s emergency.Status) bool {
	return s.Grantee == c.cfg.Self || s.Provider == c.cfg.Self
}

type emergencyView struct {
	emergencyItem
	Detail   emergency.View
	Matter   string    // its name, or else its code
	Declared []rowView // the declared fields, by item
	Reads    []rowView
	Answered uint32 // how many of Reads were not denied
	Refused  string
	Typed    url.Values
}

func (c *console) emergencyPage(w http.ResponseWriter, r *http.Request) error {
	return c.showEmergency(w, r, http.StatusOK, "")
}

func (c *console) showEmergency(w http.ResponseWriter, r *http.Request, status int, refused string) error {
	detail, err := c.cfg.Emergencies.View(r.Context(), visitOf(r).officer, r.PathValue("id"))
	if err != nil {
		return err
	}
	titles, err := c.titles(r.Context(), visitOf(r).lang)
	if err != nil {
		return err
	}
	v := emergencyView{emergencyItem: c.emergencyItem(detail.Status), Detail: detail, Refused: refused,
		Typed: c.typedForm(r, emergenciesAddress+"/"+detail.Status.ID)}
	for _, a := range detail.Accesses {
		v.Reads = append(v.Reads, titles.row(exchange.LedgerRow{Open: true, Index: a.Index, Time: a.Time,
			Outcome: a.Outcome, Item: a.Item, Views: a.Views, Purpose: a.Purpose, Operator: a.Operator}))
		if a.Outcome != exchange.Refused {
			v.Answered++
		}
	}
	if d := detail.Declared; d != nil {
		v.Matter = cmp.Or(lang.Text{ZH: detail.MatterZH, EN: detail.MatterEN}.In(visitOf(r).lang), string(d.Matter))
		byItem := map[exchange.Item][]exchange.View{}
		for _, declared := range d.Views {
			byItem[declared.Item] = append(byItem[declared.Item], declared.View)
		}
		for item, views := range byItem {
			v.Declared = append(v.Declared, titles.row(exchange.LedgerRow{Open: true, Item: item, Views: views}))
		}
		slices.SortFunc(v.Declared, func(a, b rowView) int { return cmp.Compare(a.Item, b.Item) })
	}
	return c.page(w, r, status, "emergency", v)
}

func (c *console) reviewEmergency(w http.ResponseWriter, r *http.Request) error {
	if err := form(w, r); err != nil {
		return err
	}
	act := emergency.Act{Emergency: r.PathValue("id"), Verdict: authority.Verdict(r.PostForm.Get("verdict")),
		Text: r.PostForm.Get("text")}
	statement, err := c.cfg.Emergencies.Statement(r.Context(), act)
	if status, text := c.refusal(r, err); status != 0 {
		return c.showEmergency(w, r, status, text)
	} else if err != nil {
		return err
	}
	address := emergenciesAddress + "/" + act.Emergency
	return c.requestSignature(w, r, statement, address, signedStep(address,
		func(ctx context.Context, s signing.Signed) error { return c.cfg.Emergencies.Sign(ctx, act, s) }))
}

func (c *console) emergencyTasks(r *http.Request) (tasks []task, err error) {
	if !emergencyRoles.has(visitOf(r).role) {
		return nil, nil
	}
	list, err := c.cfg.Emergencies.List(r.Context())
	name := func(d exchange.Dept) string { return c.cfg.Name(d, string(visitOf(r).lang)) }
	for _, s := range list {
		if c.emergencyItem(s).Mine {
			tasks = append(tasks, task{Kind: c.text(r, "emergency.kind"), Address: emergenciesAddress + "/" + s.ID,
				Title: c.text(r, "emergency.task", name(s.Grantee), name(s.Provider)), Since: s.At, Due: s.Due.End})
		}
	}
	return tasks, err
}

func (c *console) emergencyFigures(r *http.Request, from, to time.Time) ([]figureGroup, error) {
	list, err := c.cfg.Emergencies.List(r.Context())
	within := listPeriod{from, to}
	counts := map[string]int{}
	for _, s := range list {
		if c.partyTo(s) && within.has(s.At) {
			counts[s.State(c.cfg.Clock())]++
		}
	}
	group := figureGroup{Title: c.text(r, "emergency.figures")}
	for _, state := range emergencyStateNames() {
		group.Figures = append(group.Figures, figure{c.text(r, "emergency.state."+state), counts[state],
			emergenciesAddress + "?state=" + state + "&" + within.query()})
	}
	return []figureGroup{group}, err
}
