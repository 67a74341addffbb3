package sharing

import (
	"context"
	"regexp"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/impact"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
)

// maxBroken is how many broken uses a page lists.
const maxBroken = 100

// impactFinder is an optional part of Approvals.
type impactFinder interface {
	Broken(ctx context.Context) ([]impact.Use, error)
	Breaks(ctx context.Context, c approval.Change) ([]impact.Use, error)
}

// breakage is what a change would break.
type breakage struct {
	Lines []string
	More  int
}

// Shown returns the lines for a page. A signed statement has them with their codes.
func (b *breakage) Shown() (lines []string) {
	for _, line := range b.Lines {
		lines = append(lines, withoutCodes(line))
	}
	return lines
}

var codeAfterTitle = regexp.MustCompile(`(["”])(?:（[\w./-]+）| \([\w./-]+\))`)

// withoutCodes drops the code that follows each quoted title.
func withoutCodes(line string) string { return codeAfterTitle.ReplaceAllString(line, "$1") }

func (c *pages) breakageOf(r *web.Request, change approval.Change) (*breakage, error) {
	finder, ok := c.Approvals.(impactFinder)
	if !ok {
		return nil, nil
	}
	uses, err := finder.Breaks(r.Context(), change)
	if err != nil {
		return nil, err
	}
	return c.describeBreakage(r, uses)
}

// itemBreakage returns what breaks if an item's entry is replaced by next, or if the item is withdrawn.
func (c *pages) itemBreakage(r *web.Request, item exchange.Item, next ...exchange.CatalogueItem) (*breakage, error) {
	finder, ok := c.Items.(itemWithdrawer)
	if !ok {
		return nil, web.NotFound()
	}
	uses, err := finder.Breaks(r.Context(), item, next...)
	if err != nil {
		return nil, err
	}
	return c.describeBreakage(r, uses)
}

// statementFields returns pairs for itemStatement. b may be nil.
func (b *breakage) statementFields(r *web.Request) (pairs []string) {
	if b == nil {
		return nil
	}
	for _, line := range b.Lines {
		pairs = append(pairs, "breaks", line)
	}
	if b.More > 0 {
		pairs = append(pairs, "breaks", r.T("approvals.breaks.more", b.More))
	}
	return pairs
}

// describeBreakage returns nil if nothing breaks.
func (c *pages) describeBreakage(r *web.Request, uses []impact.Use) (*breakage, error) {
	if len(uses) == 0 {
		return nil, nil
	}
	shown := uses[:min(len(uses), maxBroken)]
	lines, err := c.describeUses(r, shown)
	return &breakage{Lines: lines, More: len(uses) - len(shown)}, err
}

// brokenTasks has a task for each rule, grant and matter that no longer works.
func (c *pages) brokenTasks(r *web.Request) (tasks []web.Task, err error) {
	finder, ok := c.Approvals.(impactFinder)
	if !ok {
		return nil, nil
	}
	uses, err := finder.Broken(r.Context())
	if err != nil {
		return nil, err
	}
	lines, err := c.describeUses(r, uses)
	for i, line := range lines {
		tasks = append(tasks, web.Task{Kind: r.T("approvals.task.broken"), Title: withoutCodes(line),
			Address: useAddress(uses[i])})
	}
	return tasks, err
}

func (c *pages) describeUses(r *web.Request, uses []impact.Use) (lines []string, err error) {
	if len(uses) == 0 {
		return nil, nil
	}
	directory, err := c.Directory(r)
	if err != nil {
		return nil, err
	}
	texts := impact.Describe(uses, impact.Names{
		Department: func(d exchange.Dept) lang.Text { return lang.Text{ZH: r.Name(d), EN: r.Name(d)} },
		Baseline:   policy.Baseline{Purposes: directory.Purposes},
		Items:      directory.Catalogue,
	})
	for _, text := range texts {
		lines = append(lines, text.In(r.Lang))
	}
	return lines, nil
}

// useAddress returns the page on which a use is repaired.
func useAddress(u impact.Use) string {
	switch u.Kind {
	case impact.Rule:
		return "/console/rules/edit/" + u.ID
	case impact.Matter:
		return "/console/matters"
	case impact.Grant, impact.Endpoint: // an endpoint has no page, and requests what a grant covers
		return "/console/grants"
	case impact.Role:
		return "/console/roster"
	}
	return "/console/rules"
}
