package owncorrection

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/rowname"
	"xinqiao/exchange/internal/privacy/correction"
	"xinqiao/ledger"
	"xinqiao/policy"
)

// A verdict is the holder's response to a request that has not been filed yet. The zero verdict accepts it.
type verdict struct {
	Same     *citizen.Correction `json:"same,omitempty"`     // it repeats this one
	Disputed bool                `json:"disputed,omitempty"` // a different request is about the same thing
	Full     bool                `json:"full,omitempty"`     // the person has reached a limit
}

func withRequest[T any](fn func(context.Context, citizen.Login, request) (T, error)) citizen.Handler {
	return func(ctx context.Context, who citizen.Login, raw []byte) ([]byte, error) {
		var r request
		if err := json.Unmarshal(raw, &r); err != nil {
			return nil, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField,
				Msg: "the request is malformed"}
		}
		v, err := fn(ctx, who, r)
		if err != nil {
			return nil, err
		}
		return json.Marshal(v)
	}
}

// accessAt returns the entry at an index, if it is an access that was answered.
func (s *Service) accessAt(index uint64) (ledger.Entry, error) {
	leaf, e, err := s.member.EntryAt(index)
	if err != nil && !errors.Is(err, ledger.ErrNotFound) {
		return e, err
	}
	if e.Access == nil || leaf.Result != ledger.Committed || e.Access.Outcome == exchange.Refused {
		return e, errNoAccess()
	}
	return e, nil
}

func (s *Service) detailAt(index uint64) (*ledger.Access, ledger.Body, error) {
	e, err := s.accessAt(index)
	if err != nil {
		return nil, ledger.Body{}, err
	}
	body, gap, err := s.member.BodyOf(e)
	if err == nil && gap != "" {
		err = errNoAccess()
	}
	return e.Access, body, err
}

// fetchedBy is detailAt for a record that who has fetched. A login at a counter has fetched nothing.
func (s *Service) fetchedBy(who citizen.Login, index uint64) (*ledger.Access, ledger.Body, error) {
	a, body, err := s.detailAt(index)
	if err != nil {
		return nil, body, err
	}
	own := correction.OwnRequest(body)
	if own == nil || own.AsksRelationship() || !body.Subject.Same(who.Subject) || !own.Actor.Same(who.Actor) ||
		who.Method == citizen.AtCounter {
		return nil, ledger.Body{}, errNoAccess()
	}
	return a, body, nil
}

// check runs at the holder, which alone knows the person's earlier requests.
func (s *Service) check(ctx context.Context, who citizen.Login, r request) (none verdict, _ error) {
	e, err := s.accessAt(r.Access)
	if err == nil {
		err = s.recovery.CheckReturned(ctx, e.Access.Requester)
	}
	if err != nil {
		return none, err
	}
	a, body, err := s.fetchedBy(who, r.Access)
	if err != nil {
		return none, err
	}
	item, err := s.member.Item(ctx, s.member.Self, body.Item)
	if err != nil {
		return none, err
	}
	if !correction.Disputable(a, body, r.Field, item.Rows != nil) {
		return none, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: "/field",
			Msg: "the record showed no such field or absence", Hint: "choose one of its fields"}
	}
	row, _ := rowname.Cut(r.Text)
	for field := range row {
		if item.Rows == nil || r.Field == "" || field == "" || !correction.Disputable(a, body, field, true) {
			return none, errNoRow()
		}
	}
	earlier, err := s.register.OfSubject(ctx, who.Subject)
	if err != nil {
		return none, err
	}
	for _, c := range earlier {
		theirRow, _ := rowname.Cut(c.Wish)
		if c.Item != body.Item || c.Field != r.Field || !maps.Equal(theirRow, row) ||
			c.State.Rules() && c.Access != r.Access {
			continue
		}
		switch _, theirs, err := s.detailAt(c.Access); {
		case err != nil:
			return none, err
		case !maps.Equal(periodOf(theirs), periodOf(body)):
		case c.Value != r.Value || c.Wish != r.Text:
			return verdict{Disputed: true}, nil
		default:
			return verdict{Same: new(s.describe(c))}, nil
		}
	}
	return verdict{Full: atLimit(earlier, s.member.Clock())}, nil
}

func periodOf(body ledger.Body) exchange.Params {
	q, _ := local.ReadUnverified(body.Request) // the holder has answered it
	return q.Params
}

func atLimit(earlier []exchange.Correction, now time.Time) bool {
	var open, recent int
	for _, c := range earlier {
		if !c.State.Rules() {
			open++
		}
		if now.Sub(c.Filed) < 24*time.Hour {
			recent++
		}
	}
	return open >= citizen.MaxOpenCorrections || recent >= citizen.MaxDailyCorrections
}

// file runs at the department that fetched the record.
func (s *Service) file(ctx context.Context, who citizen.Login, r request) (citizen.Correction, error) {
	_, body, err := s.fetchedBy(who, r.Access)
	if err != nil {
		return citizen.Correction{}, err
	}
	c, err := s.register.FileOwn(ctx, r.Access,
		exchange.CorrectionForm{Field: r.Field, Value: r.Value, Wish: r.Text})
	c.Item = body.Item
	c.Field = r.Field
	return s.describe(c), err
}

// describe leaves out the reason, which may quote the record.
func (s *Service) describe(c exchange.Correction) citizen.Correction {
	return citizen.Correction{ID: c.ID, Holder: c.Holder, Item: c.Item, Field: c.Field, State: c.State, Filed: c.Filed,
		Due: c.Due, Answered: c.Answered, Overdue: !c.State.Rules() && !s.member.Clock().Before(c.Due)}
}

func (s *Service) list(ctx context.Context, who citizen.Login, _ []byte) ([]byte, error) {
	all, err := s.known(ctx, who.Subject)
	if err != nil {
		return nil, err
	}
	var list []citizen.Correction
	for _, c := range all {
		if ok, err := s.maySee(ctx, who, c); err != nil {
			return nil, err
		} else if !ok {
			continue
		}
		shown := s.describe(c)
		if who.Method != citizen.AtCounter { // where a clerk reads the page
			shown.Reason = c.Reason
			if shown.Row, err = s.rowOf(ctx, who, c); err != nil {
				return nil, err
			}
		}
		list = append(list, shown)
	}
	return json.Marshal(list)
}

// rowOf returns the key of the row that a request names. A login alone opens no record, so the row's other values are
// left out. A representative sees only a key that a representative has fetched.
func (s *Service) rowOf(ctx context.Context, who citizen.Login, c exchange.Correction) (key []citizen.Value, _ error) {
	row, _ := rowname.Cut(c.Wish)
	if len(row) == 0 || who.Represented() && c.FiledBy != exchange.FiledByRepresentative {
		return nil, nil
	}
	item, err := s.member.Item(ctx, c.Holder, c.Item)
	for _, f := range item.KeyFields() {
		if value, named := row[f.Name]; named {
			key = append(key, citizen.Value{Field: citizen.Field{Name: f.Name, Mode: exchange.Value}, Value: value})
		}
	}
	return key, err
}

// known returns a person's requests that this member has received, and those that it has delivered lately.
func (s *Service) known(ctx context.Context, subject exchange.Subject) ([]exchange.Correction, error) {
	all, err := s.register.OfSubject(ctx, subject)
	if err != nil {
		return nil, err
	}
	rows, err := s.about(ctx, subject.Key(), ledger.KindAccess, s.member.Ledger.Size(), citizen.MaxRecords)
	for _, row := range rows {
		if row.Requester != s.member.Self || row.Operator != exchange.PortalOperator {
			continue
		}
		delivered, err := s.register.Delivered(ctx, row.Index)
		if err != nil {
			return nil, err
		}
		all = append(all, delivered...)
	}
	return all, err
}

// maySee restricts a representative to the fields that they may fetch now. The answer about an absence may name any
// field, so they see only those that representatives have disputed.
func (s *Service) maySee(ctx context.Context, who citizen.Login, c exchange.Correction) (ok bool, _ error) {
	if !who.Represented() {
		return true, nil
	}
	if c.Field == "" {
		return c.FiledBy == exchange.FiledByRepresentative, nil
	}
	item, err := s.member.Item(ctx, c.Holder, c.Item)
	if field, known := item.Field(c.Field); err != nil || !known || field.Locates() {
		return false, err
	}
	err = s.member.Ledger.Read(ctx, func(v *ledger.View) error {
		vocabulary, err := s.member.Reader.Vocabulary(v)
		if err != nil {
			return err
		}
		rules, err := s.member.Reader.RulesOf(v, c.Holder, c.Item, vocabulary)
		ok = slices.ContainsFunc(rules, func(r policy.Rule) bool {
			return slices.Contains(r.Representatives, c.Field) &&
				!v.Now().Before(r.NotBefore) && v.Now().Before(r.NotAfter)
		})
		return err
	})
	return ok, err
}
