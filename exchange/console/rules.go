package console

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// Rules reads and edits the department's rules.
type Rules interface {
	InForce(ctx context.Context) (governance.RuleBook, error)
	// Draft returns the rule with an ID, or else a new one for an item or a share request.
	Draft(ctx context.Context, id string, item exchange.Item, request string) (approval.RuleDraft, error)
	Replay(ctx context.Context, c approval.Change, pages int) (approval.Replay, error)
}

func (c *console) rulesArea() area {
	if c.cfg.Rules == nil || c.cfg.Approvals == nil || c.cfg.Signatures == nil {
		return area{}
	}
	return area{menu: []menuItem{{"rules.title", "/console/rules", approvers | roleAudit}}, routes: []route{
		{"GET /console/rules", approvers | roleAudit, c.rulesPage},
		{"GET /console/rules/new", approvers, c.editRule},
		{"POST /console/rules/new", approvers, c.editRule},
		{"GET /console/rules/edit/{id}", approvers, c.editRule},
		{"POST /console/rules/edit/{id}", approvers, c.editRule},
	}}
}

// A ruleCard is a rule or a restriction in plain language.
type ruleCard struct {
	ID, Title, State string
	Lines, Limits    []ruleLine
}

// A ruleLine is one statement of a rule. Op is added or removed in a comparison.
type ruleLine struct{ Label, Text, Op string }

func (c *console) rulesPage(w http.ResponseWriter, r *http.Request) error {
	book, err := c.cfg.Rules.InForce(r.Context())
	if err != nil {
		return err
	}
	v := struct {
		Change                      approval.Change
		Rules, Drafts, Restrictions []ruleCard
		Restricted                  bool
		Items                       []option
		Pager                       listPager
	}{Restricted: book.Restrictions.ID != ""}
	if v.Change, err = c.cfg.Approvals.Change(r.Context(), rule.KindRules); err != nil {
		return err
	}
	f := c.frame(r)
	book.Rules, v.Pager = listPage(r, book.Rules)
	for _, each := range book.Rules {
		card := f.ruleCard(each, book.Words)
		if i := slices.IndexFunc(card.Lines, func(l ruleLine) bool { return l.Label == f.T("rules.limit") }); i >= 0 {
			card.Lines, card.Limits = card.Lines[:i], card.Lines[i:] // the list folds them
		}
		v.Rules = append(v.Rules, card)
	}
	for _, limit := range book.Restrictions.Limit {
		v.Restrictions = append(v.Restrictions, f.restrictionCard(limit, book.Words))
	}
	for _, item := range book.Words.Items {
		if item.Holder == c.cfg.Self && item.Sharing != exchange.NotShared {
			v.Items = append(v.Items, option{string(item.Item), f.either(item.Title, item.TitleEN)})
		}
	}
	v.Drafts = f.compareRules(v.Change)
	return c.page(w, r, http.StatusOK, "rules", v)
}

func (f frame) either(zh, en string) string { return lang.Text{ZH: zh, EN: en}.In(f.Lang) }

func (f frame) itemTitle(words rule.Vocabulary, item exchange.Item) string {
	if i := slices.IndexFunc(words.Items, func(c exchange.CatalogueItem) bool { return c.Item == item }); i >= 0 {
		return f.either(words.Items[i].Title, words.Items[i].TitleEN)
	}
	return string(item)
}

// termNames joins the names of codes. A code without a term stands for itself.
func termNames[T ~string](f frame, terms []policy.Term, codes []T) string {
	names := asTexts[string](codes)
	for _, t := range terms {
		if i := slices.Index(codes, T(t.Code)); i >= 0 {
			names[i] = termName(t, f.Lang)
		}
	}
	return strings.Join(names, f.T("comma"))
}

func asTexts[To, From ~string](list []From) (texts []To) {
	for _, text := range list {
		texts = append(texts, To(text))
	}
	return texts
}

// ruleCard lays out the text that xinqiao policy sign prints, without its codes.
func (f frame) ruleCard(r policy.Rule, words rule.Vocabulary) ruleCard {
	card := ruleCard{ID: r.ID, Title: f.itemTitle(words, r.Item), State: "active"}
	if now := f.console.cfg.Clock(); now.Before(r.NotBefore) {
		card.State = "future"
	} else if !now.Before(r.NotAfter) {
		card.State = "expired"
	}
	text := rule.Paraphrase(r, words, string(f.Lang))
	text = strings.ReplaceAll(text, "\n    ", f.either("；", ". ")) // an indented line continues the previous one
	for _, to := range r.To {
		text = strings.ReplaceAll(text, " ("+string(to.Dept)+f.either(") ", ")"), "")
	}
	for _, views := range r.Fields {
		for _, v := range views {
			if v.Mode == exchange.Predicate { // the paraphrase already has totals in words
				text = strings.ReplaceAll(text, "("+v.Predicate+")", "("+f.ModeTitle(&exchange.CatalogueItem{}, v)+")")
			}
		}
	}
	for _, line := range strings.Split(strings.TrimSpace(text), "\n")[1:] {
		label, rest, labelled := strings.Cut(line, f.either("：", ": "))
		if !labelled {
			label, rest = f.T("rules.limit"), line
		}
		card.Lines = append(card.Lines, ruleLine{Label: label, Text: rest})
	}
	return card
}

// compareRules returns the rules that a change adds, changes or removes, with the differing lines marked.
func (f frame) compareRules(change approval.Change) (cards []ruleCard) {
	for _, r := range change.Rules {
		cards = append(cards, f.ruleCard(r, change.Words))
		cards[len(cards)-1].State = "added"
	}
	for _, r := range change.Before {
		old := f.ruleCard(r, change.Words)
		i := slices.IndexFunc(cards, func(c ruleCard) bool { return c.ID == r.ID })
		if old.State = "removed"; i < 0 {
			cards = append(cards, old)
			continue
		}
		var lines []ruleLine
		rest := old.Lines
		for _, line := range cards[i].Lines {
			for ; len(rest) > 0 && !slices.Contains(cards[i].Lines, rest[0]); rest = rest[1:] {
				lines = append(lines, ruleLine{rest[0].Label, rest[0].Text, "removed"})
			}
			if at := slices.Index(rest, line); at < 0 {
				line.Op = "added"
			} else {
				rest = slices.Delete(rest, at, at+1)
			}
			lines = append(lines, line)
		}
		cards[i].State, cards[i].Lines = "changed", lines
	}
	return cards
}

func (f frame) restrictionCard(r policy.Restriction, words rule.Vocabulary) ruleCard {
	card := ruleCard{Title: f.T("rules.own.scope", cmp.Or(string(r.Unit), f.T("rules.own.everybody")),
		cmp.Or(f.itemTitle(words, r.Item), f.T("rules.own.everything")))}
	add := func(applies bool, key string, args ...any) {
		if applies {
			card.Lines = append(card.Lines, ruleLine{Text: f.T("rules.own."+key, args...)})
		}
	}
	var fields []policy.Term
	for _, item := range words.Items {
		for _, field := range item.Fields {
			if slices.Contains(r.Never, field.Name) && cmp.Or(r.Item, item.Item) == item.Item {
				fields = append(fields, policy.Term{Code: string(field.Name), ZH: field.Title, EN: field.TitleEN})
			}
		}
	}
	add(r.Units != nil, "units", termNames(f, nil, r.Units))
	add(r.Roles != nil, "roles", termNames(f, words.Roles, r.Roles))
	add(r.Purposes != nil, "purposes", termNames(f, words.Purposes, r.Purposes))
	add(r.Never != nil, "never", termNames(f, fields, r.Never))
	add(r.PerDay > 0, "per_day", r.PerDay)
	add(r.Signed, "signed")
	if h := r.Hours; h != nil {
		add(true, "hours", fmt.Sprintf("%02d:%02d–%02d:%02d", h.From/60, h.From%60, h.To/60, h.To%60))
	}
	return card
}
