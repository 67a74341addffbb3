package oversight

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/detect"
	"xinqiao/exchange/internal/oversight/review"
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
	// maxFlagTasks is how many open flags of a severity the Today page names.
	maxFlagTasks = 10
	anyState     = "all"
)

// A flagFilter holds the parameters of the list of flags. Its from and to are the first and the last day.
type flagFilter map[string]string

// address returns the list's address with one parameter replaced.
func (f flagFilter) address(name, value string) string {
	return view.Filter(f).With(name, value).At("/console/flags")
}

// decisions lets a template ask for the decisions about a flag's entries.
type decisions struct{ pages *pages }

func (d decisions) DecisionsOn(flag exchange.Flag) ([]review.Decision, error) {
	return d.pages.Decided(review.Scope{Entries: append([]uint64{}, flag.Entries...)})
}

type flagListView struct {
	decisions
	Filter      flagFilter
	Rules       []web.Option
	Departments []web.Option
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

func (c *pages) flagList(r *web.Request) error {
	v := flagListView{decisions: decisions{c}, Filter: flagFilter{},
		Rules: r.Options("flag.rule", web.AsTexts[string](misuse.Rules())...)}
	names, err := c.Audit.Names(r.Context())
	if err != nil {
		return err
	}
	v.Departments = r.Terms(names.Departments, nil)
	r.Form.Default(r.URL.Query())
	for _, name := range []string{"severity", "rule", "department", "operator", "from", "to"} {
		if value := strings.TrimSpace(r.Query(name)); value != "" {
			v.Filter[name], v.Narrowed = value, true
		}
	}
	state := r.Query("state")
	if state == "" { // a link from another page asks for all of somebody's flags
		state = string(exchange.FlagOpen)
		if v.Narrowed {
			state = anyState
		}
	}
	v.Filter["state"] = state
	f := v.Filter
	period, err := view.Query(r, view.Filter{"from": f["from"], "to": f["to"]}, view.Directory{})
	if err != nil {
		return r.Render("flags", v, err)
	}
	q := exchange.FlagQuery{Rule: f["rule"], Severity: f["severity"], Department: exchange.Dept(f["department"]),
		Operator: exchange.Operator(f["operator"]), From: period.From, To: period.To}
	if id, err := view.OperatorOf(r, f["operator"]); err != nil {
		return r.Render("flags", v, err)
	} else if id != "" && cmp.Or(q.Department, r.Self) == r.Self {
		q.Department = r.Self
		q.Operator = exchange.Operator(id)
	}
	counts, err := c.Flags.Count(r.Context(), q)
	if err != nil {
		return err
	}
	v.Tabs = flagTabs(v.Filter, counts)
	if state != anyState {
		q.State = exchange.FlagState(state)
	}
	q.Page.Cursor = r.Query("cursor")
	list, next, err := c.Flags.Flags(r.Context(), q)
	if err != nil {
		return err
	}
	for _, f := range list {
		v.Flags = append(v.Flags, explainFlag(r, f))
	}
	if q.Page.Cursor != "" {
		v.First = v.Filter.address("cursor", "")
	}
	if next != "" {
		v.Next = v.Filter.address("cursor", next)
	}
	return r.Render("flags", v, nil)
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
func (c *pages) aboutOfficer(r *web.Request, f exchange.Flag) bool {
	named := []string{f.Officer + string(f.Operator)}
	if f.Group != nil {
		named = web.AsTexts[string](f.Group.Operators)
	}
	for _, b := range f.Batches {
		named = append(named, string(b.Supervisor))
	}
	return f.Department == r.Self && c.Staff.Is(r.Officer, named...)
}

func (c *pages) flagTasks(r *web.Request) ([]web.Task, error) {
	var tasks []web.Task
	for severity := range misuse.Routine + 1 {
		list, err := c.flagTasksOf(r, severity)
		if tasks = append(tasks, list...); err != nil {
			return tasks, err
		}
	}
	return tasks, nil
}

// flagTasksOf names the newest open flags of a severity. Routine flags take one line for each rule.
func (c *pages) flagTasksOf(r *web.Request, severity misuse.Severity) (tasks []web.Task, err error) {
	name := severity.String()
	add := func(title, address string, since time.Time) {
		tasks = append(tasks,
			web.Task{Kind: r.T("flag.kind." + name), Severity: name, Title: title, Address: address, Since: since})
	}
	open := exchange.FlagQuery{State: exchange.FlagOpen, Severity: name, Page: exchange.Page{Limit: maxFlagTasks}}
	all := flagFilter{"state": string(open.State), "severity": name}
	counts, err := c.Flags.Count(r.Context(), open)
	if severity == misuse.Routine || err != nil {
		for _, rule := range slices.Sorted(maps.Keys(counts.ByRule)) {
			add(r.T("flag.task.group", r.T("flag.rule."+rule), counts.ByRule[rule]), all.address("rule", rule),
				time.Time{})
		}
		return tasks, err
	}
	list, next, err := c.Flags.Flags(r.Context(), open)
	for _, f := range list {
		if v := explainFlag(r, f); !c.aboutOfficer(r, f) {
			add(r.T("flag.task", v.Who, v.gravest().Text), "/console/flags/"+f.ID, f.Raised)
		}
	}
	if next != "" {
		add(r.T("flag.task.more", counts.ByState[open.State]), all.address("rule", ""), time.Time{})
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

func (c *pages) flagFigures(r *web.Request, from, to time.Time) ([]web.FigureGroup, error) {
	counts, err := c.Flags.Count(r.Context(), exchange.FlagQuery{From: from, To: to})
	if err != nil {
		return nil, err
	}
	period := flagPeriod(from, to)
	byRule := web.FigureGroup{Title: r.T("flags.report.rules")}
	for _, rule := range misuse.Rules() {
		if n := counts.ByRule[string(rule)]; n > 0 {
			byRule.Figures = append(byRule.Figures,
				web.Figure{Label: r.T("flag.rule." + string(rule)), Count: n,
					Address: period.address("rule", string(rule))})
		}
	}
	byState := web.FigureGroup{Title: r.T("flags.report.states")}
	for _, state := range detect.States() {
		byState.Figures = append(byState.Figures, web.Figure{Label: r.T("flag.state." + string(state)),
			Count: counts.ByState[state], Address: period.address("state", string(state))})
	}
	return []web.FigureGroup{byRule, byState}, nil
}
