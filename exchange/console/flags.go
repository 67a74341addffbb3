package console

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/detect"
	"xinqiao/policy/misuse"
)

// Flags is the node's misuse detection.
type Flags interface {
	Flags(ctx context.Context, q exchange.FlagQuery) (list []exchange.Flag, next string, err error)
	Count(ctx context.Context, q exchange.FlagQuery) (detect.Counts, error)
	Flag(ctx context.Context, id string) (exchange.Flag, error)
	Mute(ctx context.Context, officer, id, reason string, until time.Time) error
	Unmute(ctx context.Context, officer, id string) error

	WatchList(ctx context.Context, officer string) ([]detect.Watched, error)
	Watch(ctx context.Context, officer, subject, note string) error
	Unwatch(ctx context.Context, officer, id string) error

	Sample(ctx context.Context, day time.Time) (detect.Sample, error)
}

const (
	flagRoles = roleAudit | roleSecurity
	// maxFlagTasks is how many open flags of a severity the Today page names.
	maxFlagTasks = 10
	anyState     = "all"
)

func (c *console) flagsArea() area {
	if c.cfg.Flags == nil || c.cfg.Audit == nil {
		return area{}
	}
	return area{
		menu: []menuItem{
			{"menu.flags", "/console/flags", flagRoles},
			{"menu.sample", "/console/sample", roleAudit},
			{"menu.watchlist", "/console/watchlist", roleSecurity},
		},
		routes: []route{
			{"GET /console/flags", flagRoles, c.flagList},
			{"GET /console/flags/{id}", flagRoles, c.flagPage},
			{"POST /console/flags/{id}/mute", flagRoles, c.muteFlag},
			{"POST /console/flags/{id}/unmute", flagRoles, c.unmuteFlag},
			{"GET /console/sample", roleAudit, c.samplePage},
			{"GET /console/watchlist", roleSecurity, c.watchListPage},
			{"POST /console/watchlist", roleSecurity, c.watchSubject},
			{"POST /console/watchlist/{id}/remove", roleSecurity, c.unwatchSubject},
		},
		tasks:   c.flagTasks,
		figures: c.flagFigures,
	}
}

// A flagFilter holds the parameters of the list of flags. Its from and to are the first and the last day.
type flagFilter map[string]string

// address returns the list's address with one parameter replaced.
func (f flagFilter) address(name, value string) string {
	return filter(f).with(name, value).at("/console/flags")
}

type flagListView struct {
	Filter      flagFilter
	Rules       []misuse.Rule
	Departments []exchange.Dept
	Refused     string
	Narrowed    bool
	Tabs        []flagTab
	Flags       []flagView
	First, Next string
}

type flagTab struct {
	State, Address string
	Count          int
	Current        bool
}

func (c *console) flagList(w http.ResponseWriter, r *http.Request) error {
	view := flagListView{Filter: flagFilter{}, Rules: misuse.Rules()}
	names, err := c.cfg.Audit.Names(r.Context())
	if err != nil {
		return err
	}
	for _, term := range names.Departments {
		view.Departments = append(view.Departments, exchange.Dept(term.Code))
	}
	visitOf(r).form = r.URL.Query()
	for _, name := range []string{"severity", "rule", "department", "operator", "from", "to"} {
		if value := strings.TrimSpace(r.URL.Query().Get(name)); value != "" {
			view.Filter[name], view.Narrowed = value, true
		}
	}
	state := r.URL.Query().Get("state")
	if state == "" { // a link from another page asks for all of somebody's flags
		if state = string(exchange.FlagOpen); view.Narrowed {
			state = anyState
		}
	}
	view.Filter["state"] = state
	f := view.Filter
	period, why := c.query(r, filter{"from": f["from"], "to": f["to"]}, directory{})
	if view.Refused = string(why); why != "" {
		return c.page(w, r, http.StatusBadRequest, "flags", view)
	}
	q := exchange.FlagQuery{Rule: f["rule"], Severity: f["severity"], Department: exchange.Dept(f["department"]),
		Operator: exchange.Operator(f["operator"]), From: period.From, To: period.To}
	counts, err := c.cfg.Flags.Count(r.Context(), q)
	if err != nil {
		return err
	}
	view.Tabs = flagTabs(view.Filter, counts)
	if state != anyState {
		q.State = exchange.FlagState(state)
	}
	q.Page.Cursor = r.URL.Query().Get("cursor")
	list, next, err := c.cfg.Flags.Flags(r.Context(), q)
	if err != nil {
		return err
	}
	for _, f := range list {
		view.Flags = append(view.Flags, explainFlag(c.frame(r), f))
	}
	if q.Page.Cursor != "" {
		view.First = view.Filter.address("cursor", "")
	}
	if next != "" {
		view.Next = view.Filter.address("cursor", next)
	}
	return c.page(w, r, http.StatusOK, "flags", view)
}

func flagTabs(f flagFilter, counts detect.Counts) (tabs []flagTab) {
	add := func(state string, count int) {
		tabs = append(tabs, flagTab{state, f.address("state", state), count, state == f["state"]})
	}
	all := 0
	for _, state := range detect.States() {
		add(string(state), counts.ByState[state])
		all += counts.ByState[state]
	}
	add(anyState, all)
	return tabs
}

// aboutOfficer reports whether a flag is about the request's officer, who then cannot handle it.
func (c *console) aboutOfficer(r *http.Request, f exchange.Flag) bool {
	named := []string{f.Officer + string(f.Operator)}
	if f.Group != nil {
		named = asTexts[string](f.Group.Operators)
	}
	for _, b := range f.Batches {
		named = append(named, string(b.Supervisor))
	}
	return f.Department == c.cfg.Self && c.cfg.Staff.Is(visitOf(r).officer, named...)
}

func (c *console) flagTasks(r *http.Request) ([]task, error) {
	if !flagRoles.has(visitOf(r).role) {
		return nil, nil
	}
	var tasks []task
	for severity := range misuse.Routine + 1 {
		list, err := c.flagTasksOf(r, severity)
		if tasks = append(tasks, list...); err != nil {
			return tasks, err
		}
	}
	sample, err := c.sampleTasks(r)
	return append(tasks, sample...), err
}

// flagTasksOf names the newest open flags of a severity. Routine flags take one line for each rule.
func (c *console) flagTasksOf(r *http.Request, severity misuse.Severity) (tasks []task, err error) {
	page, name := c.frame(r), severity.String()
	add := func(title, address string, since time.Time) {
		tasks = append(tasks,
			task{Kind: page.T("flag.kind." + name), Severity: name, Title: title, Address: address, Since: since})
	}
	open := exchange.FlagQuery{State: exchange.FlagOpen, Severity: name, Page: exchange.Page{Limit: maxFlagTasks}}
	all := flagFilter{"state": string(open.State), "severity": name}
	counts, err := c.cfg.Flags.Count(r.Context(), open)
	if severity == misuse.Routine || err != nil {
		for _, rule := range slices.Sorted(maps.Keys(counts.ByRule)) {
			add(page.T("flag.task.group", page.T("flag.rule."+rule), counts.ByRule[rule]), all.address("rule", rule),
				time.Time{})
		}
		return tasks, err
	}
	list, next, err := c.cfg.Flags.Flags(r.Context(), open)
	for _, f := range list {
		if view := explainFlag(page, f); !c.aboutOfficer(r, f) {
			add(page.T("flag.task", view.Who, view.gravest().Text), "/console/flags/"+f.ID, f.Raised)
		}
	}
	if next != "" {
		add(page.T("flag.task.more", counts.ByState[open.State]), all.address("rule", ""), time.Time{})
	}
	return tasks, err
}

func (f flagView) gravest() flagReasonView {
	return slices.MinFunc(f.Reasons,
		func(a, b flagReasonView) int {
			return int(misuse.Rule(a.Rule).Severity() - misuse.Rule(b.Rule).Severity())
		})
}

// Severity returns that of the flag's gravest reason.
func (f flagView) Severity() misuse.Severity { return misuse.Rule(f.gravest().Rule).Severity() }

func (c *console) flagFigures(r *http.Request, from, to time.Time) ([]figureGroup, error) {
	counts, err := c.cfg.Flags.Count(r.Context(), exchange.FlagQuery{From: from, To: to})
	if err != nil {
		return nil, err
	}
	period := flagFilter{"from": when(from).Date(), "to": when(to.Add(-time.Second)).Date()}
	byRule := figureGroup{Title: c.text(r, "flags.report.rules")}
	for _, rule := range misuse.Rules() {
		if n := counts.ByRule[string(rule)]; n > 0 {
			byRule.Figures = append(byRule.Figures,
				figure{c.text(r, "flag.rule."+string(rule)), n, period.address("rule", string(rule))})
		}
	}
	byState := figureGroup{Title: c.text(r, "flags.report.states")}
	for _, state := range detect.States() {
		byState.Figures = append(byState.Figures, figure{c.text(r, "flag.state."+string(state)),
			counts.ByState[state], period.address("state", string(state))})
	}
	return []figureGroup{byRule, byState}, nil
}
