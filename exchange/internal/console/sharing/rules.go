package sharing

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/oversight/approval"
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

// A ruleCard is a rule or a restriction in plain language.
type ruleCard struct {
	ID, Title, State string
	Lines, Limits    []ruleLine
}

// A ruleLine is one statement of a rule. Op is added or removed in a comparison.
type ruleLine struct{ Label, Text, Op string }

func (c *pages) rulesPage(r *web.Request) error {
	book, err := c.Rules.InForce(r.Context())
	if err != nil {
		return err
	}
	v := struct {
		Change                      approval.Change
		Rules, Drafts, Restrictions []ruleCard
		Restricted                  bool
		Items                       []web.Option
		Pager                       web.Pager
	}{Restricted: book.Restrictions.ID != ""}
	if v.Change, err = c.Approvals.Change(r.Context(), rule.KindRules); err != nil {
		return err
	}
	book.Rules, v.Pager = web.Paginate(r, book.Rules)
	for _, each := range book.Rules {
		card := newRuleCard(r, each, book.Vocabulary)
		if i := slices.IndexFunc(card.Lines, func(l ruleLine) bool { return l.Label == r.T("rules.limit") }); i >= 0 {
			card.Lines, card.Limits = card.Lines[:i], card.Lines[i:] // the list folds them
		}
		v.Rules = append(v.Rules, card)
	}
	for _, limit := range book.Restrictions.Limit {
		v.Restrictions = append(v.Restrictions, restrictionCard(r, limit, book.Vocabulary))
	}
	for _, item := range book.Restrictions.Rolls {
		card := restrictionCard(r, policy.Restriction{Item: item}, book.Vocabulary)
		card.Lines = []ruleLine{{Text: r.T("rules.own.rolls")}}
		v.Restrictions = append(v.Restrictions, card)
	}
	for _, item := range book.Vocabulary.Items {
		if item.Holder == r.Self && item.Sharing != exchange.NotShared {
			v.Items = append(v.Items, web.Option{Value: string(item.Item), Label: r.Either(item.Title, item.TitleEN)})
		}
	}
	v.Drafts = compareRules(r, v.Change)
	return r.Render("rules", v, nil)
}

func titleIn(r *web.Request, vocabulary rule.Vocabulary, item exchange.Item) string {
	if i := slices.IndexFunc(vocabulary.Items, func(c exchange.CatalogueItem) bool { return c.Item == item }); i >= 0 {
		return r.Either(vocabulary.Items[i].Title, vocabulary.Items[i].TitleEN)
	}
	return string(item)
}

// termNames joins the names of codes. A code without a term stands for itself.
func termNames[T ~string](r *web.Request, terms []policy.Term, codes []T) string {
	names := web.AsTexts[string](codes)
	for _, t := range terms {
		if i := slices.Index(codes, T(t.Code)); i >= 0 {
			names[i] = r.Term(t)
		}
	}
	return strings.Join(names, r.T("comma"))
}

// newRuleCard lays out the text that xinqiao policy sign prints, without its codes.
func newRuleCard(r *web.Request, p policy.Rule, vocabulary rule.Vocabulary) ruleCard {
	card := ruleCard{ID: p.ID, Title: titleIn(r, vocabulary, p.Item), State: "active"}
	if now := r.Clock(); now.Before(p.NotBefore) {
		card.State = "future"
	} else if !now.Before(p.NotAfter) {
		card.State = "expired"
	}
	text := r.WithoutCodes(rule.Paraphrase(p, vocabulary, string(r.Lang)), p)
	text = strings.ReplaceAll(text, "\n    ", r.Either("；", ". ")) // an indented line continues the previous one
	for _, line := range strings.Split(strings.TrimSpace(text), "\n")[1:] {
		label, rest, labelled := strings.Cut(line, r.Either("：", ": "))
		if !labelled {
			label, rest = r.T("rules.limit"), line
		}
		card.Lines = append(card.Lines, ruleLine{Label: label, Text: rest})
	}
	return card
}

// compareRules returns the rules that a change adds, changes or removes, with the differing lines marked.
func compareRules(r *web.Request, change approval.Change) (cards []ruleCard) {
	for _, p := range change.Rules {
		cards = append(cards, newRuleCard(r, p, change.Vocabulary))
		cards[len(cards)-1].State = "added"
	}
	for _, p := range change.Before {
		old := newRuleCard(r, p, change.Vocabulary)
		i := slices.IndexFunc(cards, func(c ruleCard) bool { return c.ID == p.ID })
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

func restrictionCard(r *web.Request, p policy.Restriction, vocabulary rule.Vocabulary) ruleCard {
	card := ruleCard{Title: r.T("rules.own.scope", cmp.Or(string(p.Unit), r.T("rules.own.everybody")),
		cmp.Or(titleIn(r, vocabulary, p.Item), r.T("rules.own.everything")))}
	add := func(applies bool, key string, args ...any) {
		if applies {
			card.Lines = append(card.Lines, ruleLine{Text: r.T("rules.own."+key, args...)})
		}
	}
	var fields []policy.Term
	for _, item := range vocabulary.Items {
		for _, field := range item.Fields {
			if slices.Contains(p.Never, field.Name) && cmp.Or(p.Item, item.Item) == item.Item {
				fields = append(fields, policy.Term{Code: string(field.Name), ZH: field.Title, EN: field.TitleEN})
			}
		}
	}
	add(p.Units != nil, "units", termNames(r, nil, p.Units))
	add(p.Roles != nil, "roles", termNames(r, vocabulary.Roles, p.Roles))
	add(p.Purposes != nil, "purposes", termNames(r, vocabulary.Purposes, p.Purposes))
	add(p.Never != nil, "never", termNames(r, fields, p.Never))
	add(p.PerDay > 0, "per_day", p.PerDay)
	add(p.Signed, "signed")
	if h := p.Hours; h != nil {
		add(true, "hours", fmt.Sprintf("%02d:%02d–%02d:%02d", h.From/60, h.From%60, h.To/60, h.To%60))
	}
	return card
}
