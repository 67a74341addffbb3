package accesslist

import (
	"context"
	"maps"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/inquiry"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/glossary"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/core/viewlog"
	"xinqiao/ledger"
	"xinqiao/ledger/verify"
	"xinqiao/policy/authority"
)

// maxScopeAge bounds how old a scope may be, so that the centre cannot hide recent accesses behind an old one.
const maxScopeAge = 2 * time.Minute

// state returns this member's signed statement about the person.
func (s *Service) state(ctx context.Context, who citizen.Login, request []byte) ([]byte, error) {
	statement := verify.ListStatement{Dept: s.member.Self}
	if err := canon.Unmarshal(request, &statement.Scope); err != nil {
		return nil, badScope()
	}
	scope := statement.Scope
	if err := s.checkScope(ctx, who, scope); err != nil {
		return nil, err
	}
	tags, err := holderTags(s.member.Keys, scope, who.Subject)
	if err != nil {
		return nil, err
	}
	statement.Tags = tags
	found, err := s.accesses(ctx, who.Subject, statement)
	if err != nil {
		return nil, err
	}
	if err := s.addAccesses(ctx, &statement, found); err != nil {
		return nil, err
	}
	// The current login was recorded after the scope was drawn, and may not be verified yet.
	viewings, err := s.cfg.Index.About(ctx, scope.Subject, ledger.KindView, s.member.Ledger.Size(), maxAccesses)
	if err != nil {
		return nil, err
	}
	statement.Inquiries = inquiriesIn(viewings)
	statement.Acts = actsIn(viewings)
	if who.Represented() {
		omitLocations(&statement)
	}
	// After the accesses: a predecessor's tags lead to entries that are not this member's own.
	if statement.Former, err = s.stateFormer(ctx, scope, who.Subject); err != nil {
		return nil, err
	}
	cert, key, err := s.member.Signer("accesslist.State")
	if err != nil {
		return nil, err
	}
	statement.Certificate = cert
	return local.Sign(key, verify.DomainListStatement, statement)
}

// holderTags returns a holder's tags of a subject, in the order of a statement.
func holderTags(keys local.Keys, scope verify.ListScope, subject exchange.Subject) (tags []ledger.Tag, err error) {
	for _, epoch := range scope.Epochs() {
		for _, denied := range []bool{false, true} {
			tag, err := local.HolderTag(keys, epoch, subject, denied)
			if err != nil {
				return nil, err
			}
			tags = append(tags, tag)
		}
	}
	return tags, nil
}

func badScope() error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "accesslist.State",
		Msg: "the list's scope is malformed, outdated or about another person", Hint: "check the clocks of both nodes"}
}

func (s *Service) checkScope(ctx context.Context, who citizen.Login, scope verify.ListScope) error {
	at := local.FromMillis(scope.At)
	age := s.member.Clock().Sub(at)
	if scope.Origin != s.member.Ledger.Origin() || scope.Subject != who.Subject.Key() ||
		age < -decision.ClockSkew || age > maxScopeAge {
		return badScope()
	}
	if err := s.member.Ledger.AwaitVerified(ctx, scope.Size); err != nil {
		return local.LedgerError("accesslist.State", err)
	}
	if scope.Size >= s.member.Ledger.Verified() {
		return nil
	}
	firstLeftOut, _, err := s.member.EntryAt(scope.Size)
	if err == nil && at.Sub(firstLeftOut.At()) > maxScopeAge {
		return badScope()
	}
	return err
}

// accesses lists this department's accesses about the subject, as holder and as requester.
func (s *Service) accesses(
	ctx context.Context, subject exchange.Subject, statement verify.ListStatement,
) (entries, error) {
	scope, found := statement.Scope, entries{}
	if err := found.addTagged(s.member, statement); err != nil {
		return nil, err
	}
	// Before the search: a detail that arrives in between is then found twice instead of never.
	if err := s.addUnanswered(ctx, subject, scope, found); err != nil {
		return nil, err
	}
	rows, err := s.cfg.Index.About(ctx, scope.Subject, ledger.KindAccess, scope.Size, maxAccesses+1)
	if err != nil {
		return nil, err
	}
	for _, row := range rows {
		if row.DeferredUntil.After(local.FromMillis(scope.At)) {
			continue
		}
		if _, err := found.add(s.member, row.Index); err != nil {
			return nil, err
		}
	}
	delivered, err := s.cfg.Deliveries(ctx, normalize.MentionKeys(subject.Key()))
	if err != nil {
		return nil, err
	}
	for _, index := range delivered {
		if index >= scope.Size {
			continue
		}
		if _, err := found.add(s.member, index); err != nil {
			return nil, err
		}
	}
	if len(rows) > maxAccesses || len(found) > maxAccesses {
		return nil, tooMany()
	}
	maps.DeleteFunc(found, func(_ uint64, r ledger.Recorded) bool { return !scope.Covers(r) })
	return found, nil
}

// addAccesses states the accesses, with their laws, verdicts of misuse and names.
func (s *Service) addAccesses(ctx context.Context, statement *verify.ListStatement, found entries) error {
	indices := slices.Sorted(maps.Keys(found))
	misused, err := s.cfg.Misused(indices)
	if err != nil {
		return err
	}
	for _, index := range indices {
		detail, err := s.detail(found[index].Entry)
		if err != nil {
			return err
		}
		stated := verify.StatedAccess{Index: index, Detail: detail, Misuse: misused[index]}
		if detail != nil && detail.Roll > 0 {
			if stated.Unsent, err = s.cfg.Unsent(found[index].Entry.Author, found[index].Entry.ID); err != nil {
				return err
			}
		}
		statement.Accesses = append(statement.Accesses, stated)
	}
	if len(found) == 0 {
		return nil
	}
	g, err := glossary.Read(ctx, s.member)
	statement.Names = namesOf(statement.Accesses, found, g)
	return err
}

// addUnanswered adds the requests whose response has not arrived here. The search index cannot find those by subject.
func (s *Service) addUnanswered(
	ctx context.Context, subject exchange.Subject, scope verify.ListScope, found entries,
) error {
	waiting, err := s.cfg.Index.AwaitingDetail(ctx, scope.Size)
	if err != nil {
		return err
	}
	for _, index := range waiting {
		leaf, entry, err := s.member.EntryAt(index)
		if err != nil {
			return err
		}
		a := entry.Access
		if a == nil || a.Requester != s.member.Self {
			continue
		}
		tag, err := s.member.RequesterTag(a.Epoch, a.Holder, subject)
		if err != nil {
			return err
		}
		if tag == a.RequesterTag {
			found[index] = ledger.Recorded{Index: index, Leaf: leaf, Entry: entry}
		}
	}
	return nil
}

// detail returns what the person sees of an access, or nil if this node lacks its detail. It leaves out the officers,
// the values that were compared, and the reasons of a denial.
func (s *Service) detail(e ledger.Entry) (*verify.StatedDetail, error) {
	raw, ok, err := s.member.Body(e.Author, e.ID)
	if err != nil || !ok {
		return nil, err
	}
	body, err := ledger.ReadBody(raw)
	if err != nil {
		return nil, err
	}
	d := &verify.StatedDetail{Item: body.Item, Views: body.Views, Purpose: body.Purpose, Matter: body.Matter,
		Case: body.Case}
	if body.Subject.Kind == exchange.Area {
		d.Area = body.Subject.ID
	}
	q, err := local.ReadUnverified(body.Request)
	d.Roll = uint32(body.Subject.RollSize())
	d.Hit = d.Roll > 0 && q.Admission != nil
	if q.Authority != nil {
		claimed, _ := authority.Decode(q.Authority.Record) // a malformed record names nobody
		d.Actor = viewlog.Masked(claimed.Actor())
		d.Check = claimed.Request.AsksRelationship()
	}
	// Only an answered request has a basis that the holder accepted.
	if err == nil && q.Authority != nil && e.Access.Outcome != exchange.Refused {
		if record, err := authority.Decode(q.Authority.Record); err == nil {
			d.Basis = string(record.Basis)
			if record.Order != nil {
				d.Laws = []string{singleSpaced(record.Order.Number)}
			}
			for _, statute := range record.Statute {
				d.Laws = append(d.Laws, singleSpaced(statute.Citation()))
			}
		}
	}
	return d, nil
}

// inquiriesIn lists the latest logins among the viewings of a person.
func inquiriesIn(rows []exchange.LedgerRow) (stated []verify.StatedInquiry) {
	for _, row := range rows {
		if login, method, ok := inquiry.Describe(row.Viewing); ok && len(stated) < maxInquiries {
			stated = append(stated, verify.StatedInquiry{Login: login, At: row.Time.UnixMilli(), Method: method})
		}
	}
	return stated
}
