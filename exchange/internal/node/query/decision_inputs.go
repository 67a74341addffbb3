package query

import (
	"context"
	"encoding/base32"
	"errors"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/viewlog"
	"xinqiao/exchange/lang"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/rule"
)

// body returns the detail of an open row, unless it was erased meanwhile.
func (r Reader) body(row exchange.LedgerRow) (body ledger.Body, ok bool, err error) {
	id, err := ledger.ParseID(row.Entry)
	if err != nil || !row.Open {
		return body, false, err
	}
	raw, ok, err := r.query.services.Member.Body(row.Author, id)
	if err != nil || !ok {
		return body, false, err
	}
	body, err = ledger.ReadBody(raw)
	return body, err == nil, err
}

// Detail returns the detail of an access without recording the read.
func (r Reader) Detail(at uint64) (ledger.Body, error) {
	row, err := r.Peek(at)
	if err != nil {
		return ledger.Body{}, err
	}
	body, ok, err := r.body(row)
	if err == nil && !ok {
		err = &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "node.Audit",
			Msg: "this node has no detail of the entry"}
	}
	return body, err
}

// requestOf returns the request in a detail and its legal basis. A denied request may have neither in a readable form.
func requestOf(body ledger.Body) (q decision.Request, basis *authority.Record) {
	if _, err := decision.ReadSigned(body.Request, &q); err != nil || q.Authority == nil {
		return q, nil
	}
	record, err := authority.Decode(q.Authority.Record)
	if err != nil {
		return q, nil
	}
	return q, &record
}

// Summary returns the masked subject and the kind of legal basis of a row.
func (a Auditor) Summary(row exchange.LedgerRow) (audit.Summary, error) {
	body, ok, err := a.reader.body(row)
	if !ok {
		return audit.Summary{}, err
	}
	tag := gm.HMAC(a.reader.query.host.ID.Engine, a.aliasKey[:], []byte(body.Subject.Key()))
	s := audit.Summary{Subject: audit.Mask(body.Subject.Key()), Alias: base32.StdEncoding.EncodeToString(tag[:5])[:4]}
	s.Table = body.Subject.Kind == exchange.Area
	s.NoCase = a.reader.query.index.NoCase(row.Index)
	q, basis := requestOf(body)
	if basis != nil {
		s.Basis = basis.Basis
	}
	if s.Roll = body.Subject.RollSize(); s.Roll > 0 {
		s.Match = "admission"
		if q.Admission != nil {
			s.Match = "result"
		}
	}
	return s, nil
}

// DecisionInputs explains the decision on an access by the facts of its time. The caller has recorded the read.
func (a Auditor) DecisionInputs(ctx context.Context, at uint64, language lang.Language) (g audit.DecisionInputs,
	err error) {
	l := a.reader.query
	body, err := a.reader.Detail(at)
	if err != nil {
		return g, err
	}
	leaf, entry, err := l.leaf(at)
	if err != nil {
		return g, err
	}
	vocabulary, err := l.services.Member.RuleVocabulary(ctx)
	if err != nil {
		return g, err
	}
	q, record := requestOf(body)
	var facts policy.Facts
	if entry.Access.Basis != (ledger.Basis{}) { // a request that was refused unread has no grounds
		facts, g.Grant, err = a.factsOf(leaf, entry, body, q)
		if g.Incomplete = err != nil; g.Incomplete {
			l.host.Log.Warn("failed to reconstruct a decision's inputs", "entry", entry.ID.String(), "err", err)
		}
	}
	if facts.Baseline != nil {
		vocabulary = vocabulary.WithBaseline(*facts.Baseline)
	}
	g.Matter = termName(vocabulary.Matters, string(body.Matter), language)
	held := slices.IndexFunc(vocabulary.Items,
		func(c exchange.CatalogueItem) bool { return c.Item == q.Item && c.Holder == q.Holder })
	var item exchange.CatalogueItem
	if held >= 0 {
		item = vocabulary.Items[held]
	}
	zh, en := item.DescribeParams(q.Params)
	g.Params = lang.Text{ZH: zh, EN: en}.In(language)
	g.Role = termName(vocabulary.Roles, string(facts.Role), language)
	for _, strike := range body.Beside {
		if strike.Type == ledger.FactRoster {
			g.Suspension = strike.Version - 1
		}
	}
	var decided policy.Rule
	if i := slices.IndexFunc(facts.Rules, func(r policy.Rule) bool { return r.ID == body.Rule }); i >= 0 {
		decided = facts.Rules[i]
		g.Rule = rule.Paraphrase(decided, vocabulary, string(language))
		g.Decided = &decided
		g.RuleEntry = entry.Access.Basis.At(ledger.SlotHolderRules).Version - 1
	}
	if record != nil {
		g.Basis = basisOf(*record)
		g.Basis.Entry = max(entry.Access.Basis.At(ledger.SlotAuthority).Version, 1) - 1
		g.Basis.Wording = a.notices.Wording(*record, vocabulary, body.Unit, decided.Retain, string(language))
	}
	return g, nil
}

func (a Auditor) factsOf(leaf ledger.Leaf, e ledger.Entry, body ledger.Body,
	q decision.Request) (policy.Facts, *audit.Grant, error) {
	then, err := a.reader.query.host.Ledger.Then(e.Access, body, time.UnixMilli(max(e.Origin, leaf.Time)))
	if err != nil {
		return policy.Facts{}, nil, err
	}
	reading, err := a.past.Read(then, q)
	ref := e.Access.Basis.At(ledger.SlotGrant)
	fact := then.Fact(ledger.FactGrant, ref.Key)
	if fact == nil {
		return reading.Facts, nil, err
	}
	grant, ok := decision.GrantOf(fact)
	if !ok {
		return reading.Facts, nil, errors.Join(err, errors.New("the share grant is malformed"))
	}
	return reading.Facts, &audit.Grant{Scenario: grant.Scenario, Basis: grant.Basis,
		From:  time.Unix(grant.NotBefore, 0),
		Until: time.Unix(grant.NotAfter, 0), Entry: ref.Version - 1}, err
}

func basisOf(r authority.Record) *audit.Basis {
	b := &audit.Basis{Kind: r.Basis, Assurance: r.Collection.Assurance, From: time.Unix(r.NotBefore, 0),
		Until: time.Unix(r.NotAfter, 0), MaxReads: r.Use.MaxReads, Statutes: r.Statute, Notice: r.Notice,
		Witnesses: []exchange.Operator{r.Collection.Officer, r.Collection.Second},
		Actor:     viewlog.Masked(r.Actor()), Check: r.Request.AsksRelationship()}
	if i := r.Incident; i != nil {
		b.Incident, b.Reason = i.Number, string(i.Reason)
		b.Witnesses = []exchange.Operator{i.Officer.Operator, i.Second.Operator}
	}
	if o := r.Order; o != nil {
		b.Order = o.Number
		b.Witnesses = []exchange.Operator{o.Officers[0].Ticket.Operator, o.Officers[1].Ticket.Operator}
	}
	b.Witnesses = slices.DeleteFunc(b.Witnesses, func(o exchange.Operator) bool { return o == "" })
	return b
}

func termName(terms []policy.Term, code string, l lang.Language) string {
	if i := slices.IndexFunc(terms, func(t policy.Term) bool { return t.Code == code }); i >= 0 {
		return lang.Text{ZH: terms[i].ZH, EN: terms[i].EN}.In(l)
	}
	return code
}
