// Package policydraft edits a department's rules, matters and list of operators, for the console and for trials.
package policydraft

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/editing/publish"
	"xinqiao/exchange/internal/node/editing/rulefile"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/query"
	"xinqiao/exchange/internal/oversight/approval"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/rule"
)

// Editor implements console.Rules and console.Roster. Every field is required.
type Editor struct {
	Host      *host.Host
	Member    *local.Member
	Publisher *publish.Publisher
	Query     *query.Ledger
	Approvals *approval.Service

	names atomic.Pointer[names]
}

// published returns the vocabulary and the files of each bundle in force.
func (e *Editor) published(ctx context.Context) (rule.Vocabulary, map[rule.Kind]map[string][]byte, error) {
	snapshot, err := e.Publisher.RuleSnapshot(ctx)
	if err != nil {
		return rule.Vocabulary{}, nil, err
	}
	files := map[rule.Kind]map[string][]byte{}
	for kind, held := range snapshot.Rules.Bundles {
		signed, _, _ := rule.DecodeSigned(held.Content) // empty unless it is valid
		files[kind] = signed.Files
	}
	vocabulary, err := e.Member.RuleVocabulary(ctx)
	return vocabulary, files, err
}

// InForce reads the rules and restrictions from the ledger.
func (e *Editor) InForce(ctx context.Context) (governance.RuleBook, error) {
	vocabulary, err := e.Member.RuleVocabulary(ctx)
	if err != nil {
		return governance.RuleBook{}, err
	}
	book := governance.RuleBook{Vocabulary: vocabulary}
	reader, self := e.Member.Reader, string(e.Host.Config.Department)
	err = e.Host.Ledger.Read(ctx, func(v *ledger.View) error {
		published, err := reader.Vocabulary(v)
		// A bundle that is missing or invalid stays empty: it permits nothing.
		rules, _ := reader.Bundle(v, v.Fact(ledger.FactRules, self), published)
		own, _ := reader.Bundle(v, v.Fact(ledger.FactRestrictions, self), published)
		book.Rules = rules.Rules
		book.Restrictions = *cmp.Or(own.Restrictions, &policy.Restrictions{})
		return err
	})
	return book, err
}

// Draft returns the rule with an ID as its file has it, or else a new one for an item or a share request.
func (e *Editor) Draft(ctx context.Context, id string, item exchange.Item, request string) (d approval.RuleDraft,
	err error) {
	vocabulary, files, err := e.published(ctx)
	if err != nil {
		return d, err
	}
	b, err := readBook(e.Host.Config, vocabulary, e.Member.Reader.Rule)
	if err != nil {
		return d, fmt.Errorf("%w: %w", approval.ErrBroken, err)
	}
	if id != "" && b.file(id) == "" { // its removal is pending, or its file is invalid: start from the ledger's
		for name, r := range b.parse(files[rule.KindRules]) {
			if r.ID == id && b.rules[name].ID == "" {
				b.rules[name], b.texts[name] = r, files[rule.KindRules][name]
			}
		}
	}
	d = approval.RuleDraft{Rule: b.rules[b.file(id)], Vocabulary: b.vocabulary, Revision: e.revision(b.saved)}
	if id == "" {
		d.Rule, err = e.suggest(ctx, b, item, request)
	}
	if err != nil || d.Rule.Item == "" {
		return d, cmp.Or[error](err,
			&exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Msg: "no such rule or item"})
	}
	d.Item = b.item(d.Rule.Item)
	d.Propose = func(r *policy.Rule) (approval.Change, error) {
		if r == nil {
			delete(b.texts, b.file(d.Rule.ID))
		} else if b.overlap(*r) != "" {
			return approval.Change{}, approval.ErrOverlap
		} else if err := b.put(*r); err != nil {
			return approval.Change{}, fmt.Errorf("%w: %w", approval.ErrBroken, err)
		}
		return e.propose(ctx, approval.Edit{Kind: rule.KindRules, Rules: b.texts}, b.changes())
	}
	baseline, err := e.Member.Baseline(ctx)
	if baseline != nil {
		d.Bases = baseline.Bases
	}
	return d, err
}

// suggest returns a new rule, or the zero rule if the item is unknown.
func (e *Editor) suggest(ctx context.Context, b book, item exchange.Item, request string) (policy.Rule, error) {
	if now := e.Host.Clock(); request == "" {
		return rulefile.Default(b.item(item), now, now.AddDate(1, 0, 0)), nil
	}
	share, err := e.Approvals.Share(ctx, request)
	if err != nil || len(share.Items) == 0 {
		return policy.Rule{}, err
	}
	wanted := share.Items[max(0, slices.IndexFunc(share.Items,
		func(i policy.GrantItem) bool { return i.Item == item }))]
	matters, err := e.Publisher.Matters().Definitions(ctx)
	end := share.NotAfter.Add(24*time.Hour - time.Second) // a rule ends at the start of a day
	return b.permit(b.item(wanted.Item), share.Requester, wanted, share.NotBefore, end, matters), err
}

func (e *Editor) revision(source any) string {
	sum := e.Host.ID.Engine.Sum(canon.MustMarshal(source))
	return fmt.Sprintf("%x", sum[:])
}

func (e *Editor) propose(ctx context.Context, edit approval.Edit, files []fileedit.File) (approval.Change, error) {
	if len(files)+len(edit.Reinstate) == 0 {
		return approval.Change{}, approval.ErrUnchanged
	}
	edit.Write = func() error { return e.write(files) }
	return e.Approvals.Propose(ctx, edit)
}

func (e *Editor) write(files []fileedit.File) error {
	err := fileedit.WriteAll(files, cmp.Or(host.ConfigFile(e.Host.Config), e.Host.Config.Catalogue))
	if errors.Is(err, fileedit.ErrChanged) {
		return approval.ErrChanged
	}
	return err
}

// Replay runs xinqiao policy replay for a change, on the latest pages of entries only.
func (e *Editor) Replay(ctx context.Context, c approval.Change, pages int) (r approval.Replay, err error) {
	const days = 30
	req, err := admin.ReadDraft(e.Host.Config.Rules)
	if req.From = e.Host.Clock().AddDate(0, 0, -days); c.Kind == rule.KindRules {
		req.Rules = c.Files
	}
	r = approval.Replay{Days: days, More: true}
	for n := 0; n < pages && r.More && err == nil; n++ {
		var page admin.Replayed
		page, err = e.Query.ReplayChecked(ctx, req)
		req.Cursor, r.More, r.Decisions = page.Next, page.Next != "", r.Decisions+page.Decisions
		for _, count := range page.Unjudged {
			r.Skipped += count
		}
		for _, f := range page.Flips {
			if (f.Holder == e.Host.Config.Department) == (c.Kind == rule.KindRules) {
				r.Flips = append(r.Flips, approval.Flip{Time: f.Time, Requester: f.Requester, Item: f.Item, Was: f.Was,
					Now: f.Now})
			}
		}
	}
	return r, err
}
