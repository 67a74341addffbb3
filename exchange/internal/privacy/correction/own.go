package correction

import (
	"bytes"
	"context"
	"errors"
	"io"
	"maps"
	"slices"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/rowname"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// MaxOwnWish is the most bytes of a person's text, which has up to MaxWish characters, together with its row.
const MaxOwnWish = utf8.UTFMax * exchange.MaxWish

// OwnRequest returns what a person asked for in an access, or nil if a department asked for itself.
func OwnRequest(body ledger.Body) *authority.OwnRequest {
	q, err := local.ReadUnverified(body.Request)
	if err != nil {
		return nil
	}
	return q.OwnRequest()
}

// filedBy returns Correction.FiledBy for a request about an access.
func filedBy(body ledger.Body) string {
	switch own := OwnRequest(body); {
	case own == nil || own.AsksRelationship():
		return ""
	case own.Relationship != nil:
		return exchange.FiledByRepresentative
	}
	return exchange.FiledBySubject
}

// Disputable reports whether an access gave its requester a field or, if field is empty, an absence. Every response of
// a list says that there are no further rows.
func Disputable(a *ledger.Access, body ledger.Body, field exchange.Field, isList bool) bool {
	switch {
	case body.Watch:
		return false
	case field == "":
		return a.Outcome == exchange.NoRecord || a.Outcome == exchange.Allowed && isList
	}
	return a.Outcome == exchange.Allowed &&
		slices.ContainsFunc(body.Views, func(v exchange.View) bool { return v.Field == field })
}

// FileOwn files a person's request about the record that this department fetched for them in an access. It tries to
// deliver the request at once, and forgets it when the holder has it.
func (s *Service) FileOwn(ctx context.Context, access uint64, f exchange.CorrectionForm) (exchange.Correction, error) {
	var none exchange.Correction
	_, e, err := s.member.EntryAt(access)
	if err != nil || e.Access == nil || e.Access.Requester != s.member.Self {
		return none, errors.Join(noCorrection(), err)
	}
	body, gap, err := s.member.BodyOf(e)
	if err != nil {
		return none, err
	}
	if gap != "" || filedBy(body) == "" || !Disputable(e.Access, body, f.Field, true) {
		return none, noCorrection()
	}
	id, err := s.file(ctx, string(exchange.PortalOperator), e.Author, e.ID, f, true)
	if err != nil {
		return none, err
	}
	if err := s.deliverPending(ctx, id, map[exchange.Dept]bool{}); err != nil {
		return none, err
	}
	return s.Get(ctx, id.String())
}

// ownID is correctionID for a person's request. Each row of a list has its own. The holder lets a person repeat a
// delivered request only if it has lost that request, so the repetition gets a new name.
func (s *Service) ownID(ctx context.Context, holder exchange.Dept, entry ledger.ID,
	f exchange.CorrectionForm) (ledger.ID, error) {
	filed, free, err := s.correctionIDs(ctx, holder, entry, f.Field)
	if err != nil {
		return free, err
	}
	row, _ := rowname.Cut(f.Wish)
	for _, id := range slices.Backward(filed) {
		c, _, err := s.corrections.Get(id[:])
		if err != nil {
			return id, err
		}
		if c.Filed == nil {
			continue
		}
		if pending, _ := rowname.Cut(c.Filed.Wish); maps.Equal(pending, row) {
			return id, nil
		}
	}
	return free, nil
}

// Delivered returns what the ledger has of the requests that this department has filed about a person's own fetch, and
// that their holder has acknowledged. It needs no record of them, because their IDs derive from the access.
func (s *Service) Delivered(ctx context.Context, access uint64) (list []exchange.Correction, _ error) {
	_, e, err := s.member.EntryAt(access)
	if err != nil {
		return nil, err
	}
	body, _, err := s.member.BodyOf(e)
	if err != nil {
		return nil, err
	}
	for _, v := range append(body.Views, exchange.View{}) { // the last stands for an absence
		filed, _, err := s.correctionIDs(ctx, e.Author, e.ID, v.Field)
		if err != nil {
			return nil, err
		}
		for _, id := range filed {
			stands, ledgerErr := s.correctionBetween(ctx, id.String())
			kept, _, err := s.corrections.Get(id[:])
			if err := errors.Join(ledgerErr, err); err != nil {
				return nil, err
			}
			if _, pending := kept.pendingMessage(s.member.Self); stands.ID != "" && pending == nil {
				c := stands.Correction
				c.Item = body.Item
				c.Field = v.Field
				c.FiledBy = filedBy(body)
				list = append(list, c)
			}
		}
	}
	return list, nil
}

// takeOwn keeps a person's request, and indexes it by its subject.
func (s *Service) takeOwn(ctx context.Context, c correction, w Message, body ledger.Body) error {
	if err := s.member.Sync(ctx); err != nil { // its entry is a moment old, and the person is waiting
		return err
	}
	prefix, err := s.subjectPrefix(body.Subject)
	if err != nil {
		return err
	}
	c.IndexKey = slices.Concat(prefix, w.ID[:])
	return s.receiveMessage(ctx, c, w, body)
}

// OfSubject returns the corrections that this holder has received from a person, or from those who act for them.
func (s *Service) OfSubject(ctx context.Context, subject exchange.Subject) (list []exchange.Correction, _ error) {
	prefix, err := s.subjectPrefix(subject)
	if err != nil {
		return nil, err
	}
	var ids []ledger.ID
	err = s.bySubject.EachFrom(prefix, func(key []byte, _ struct{}) error {
		id, ok := bytes.CutPrefix(key, prefix)
		if !ok {
			return io.EOF
		}
		ids = append(ids, ledger.ID(id))
		return nil
	})
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	for _, id := range ids {
		c, err := s.Get(ctx, id.String())
		if err != nil {
			return nil, err
		}
		if c.Subject != nil { // otherwise it is being erased
			list = append(list, c)
		}
	}
	return list, nil
}

func (s *Service) subjectPrefix(subject exchange.Subject) ([]byte, error) {
	tag, err := s.member.Keys.LocalTag("correction-subject", []byte(string(subject.Kind)+"\x00"+subject.Key()))
	return tag[:], err
}
