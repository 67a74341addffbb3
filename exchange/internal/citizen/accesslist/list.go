package accesslist

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/glossary"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/lang"
	"xinqiao/ledger/verify"
)

// gathered holds the valid statements about a person, and the entries that they are compared with.
type gathered struct {
	verify.ListSelection
	statements []verify.ListStatement
	entries    entries
	glossary   glossary.Glossary
	former     []verify.StatedFormer // as this node's ledger has them
}

// List implements citizen.Accesses.
func (s *Service) List(ctx context.Context, who citizen.Login) (citizen.AccessList, error) {
	g, err := s.gather(ctx, who)
	if err != nil {
		return citizen.AccessList{}, err
	}
	list, err := verify.Reconcile(g.Scope, g.Members, g.statements, g.entries)
	if err != nil {
		return citizen.AccessList{}, err
	}
	described := describe(list, g.glossary)
	err = s.addUnreturned(ctx, &described, g)
	return described, err
}

// Find implements citizen.Accesses.
func (s *Service) Find(ctx context.Context, who citizen.Login, id string) (citizen.Access, error) {
	list, err := s.List(ctx, who)
	if err != nil {
		return citizen.Access{}, err
	}
	if at := slices.IndexFunc(list.Accesses, func(a citizen.Access) bool { return a.ID == id }); at >= 0 {
		return list.Accesses[at], nil
	}
	return citizen.Access{}, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
		Op: "accesslist.Find", Msg: "your list has no such access"}
}

func accessID(index uint64) string { return strconv.FormatUint(index, 10) }

// Download implements citizen.Accesses.
func (s *Service) Download(ctx context.Context, who citizen.Login) ([]byte, error) {
	g, err := s.gather(ctx, who)
	if err != nil {
		return nil, err
	}
	return s.prove(ctx, g)
}

// Printable implements citizen.Statements.
func (s *Service) Printable(ctx context.Context, who citizen.Login, l lang.Language) ([]byte, error) {
	g, err := s.gather(ctx, who)
	if err != nil {
		return nil, err
	}
	file, err := s.prove(ctx, g)
	if err != nil {
		return nil, err
	}
	return verify.Printable(file, string(l))
}

func (s *Service) prove(ctx context.Context, g gathered) ([]byte, error) {
	indices := slices.Sorted(maps.Keys(g.entries))
	if len(indices) > maxAccesses {
		return nil, tooMany()
	}
	if len(indices) == 0 {
		indices = []uint64{0} // an evidence file needs an entry; the first of the ledger is about nobody
	}
	return s.cfg.Index.Prove(ctx, indices, g.ListSelection)
}

func (s *Service) gather(ctx context.Context, who citizen.Login) (gathered, error) {
	if err := s.cfg.Sync(ctx); err != nil {
		return gathered{}, err
	}
	g := gathered{entries: entries{}}
	g.Signed, g.Names = map[exchange.Dept][]byte{}, verify.ListNames{}
	g.Scope = verify.ListScope{Origin: s.member.Ledger.Origin(), Subject: who.Subject.Key(),
		Size: s.member.Ledger.Verified(), At: s.member.Clock().UnixMilli(), Nonce: local.Nonce()}
	replies, err := s.cfg.Network.CallAll(ctx, who, opStatement, canon.MustMarshal(g.Scope))
	if err != nil {
		return g, err
	}
	if g.glossary, err = glossary.Read(ctx, s.member); err != nil {
		return g, err
	}
	if g.former, err = s.former(ctx, g.Scope); err != nil {
		return g, err
	}
	for dept := range g.glossary.Departments {
		addName(g.Names, g.glossary.Departments, "department", dept)
	}
	for _, reply := range replies {
		g.Members = append(g.Members, reply.Department)
		if reply.Err == nil {
			reply.Err = s.take(ctx, &g, reply)
		}
		if reply.Err != nil {
			s.member.Log.Warn("a member gave no valid statement for an access list", "member", string(reply.Department),
				"err", reply.Err)
		}
	}
	return g, s.addErasures(g.entries)
}

// take adds a member's statement and the entries that it leads to, or nothing if the statement is invalid.
func (s *Service) take(ctx context.Context, g *gathered, reply citizen.Reply) error {
	member, err := s.member.Member(ctx, reply.Department)
	if err != nil {
		return err
	}
	var statement verify.ListStatement
	cert, err := s.member.VerifyMessage(member, reply.Department, verify.DomainListStatement, reply.Body, &statement,
		s.member.Clock())
	if err != nil {
		return err
	}
	if statement.Scope != g.Scope || statement.Dept != reply.Department || statement.Certificate != cert ||
		len(statement.Accesses) > maxAccesses || len(statement.Inquiries) > maxInquiries ||
		len(statement.Acts) > maxActs {
		return errors.New("the statement is too long, or belongs to another list")
	}
	if err := checkFormer(statement, g.former); err != nil {
		return err
	}
	found := entries{}
	if err := found.addTagged(s.member, statement); err != nil {
		return err
	}
	for _, stated := range statement.Accesses {
		r, err := found.add(s.member, stated.Index)
		if err != nil {
			return err
		}
		a := r.Entry.Access
		if !g.Scope.Covers(r) || a.Holder != statement.Dept && a.Requester != statement.Dept {
			return errors.New("the statement names an entry that is not one of the member's accesses")
		}
	}
	names := namesOf(statement.Accesses, found, g.glossary)
	if statement.Names != nil && !maps.Equal(statement.Names, names) {
		return errors.New("the statement's names differ from the published ones")
	}
	maps.Copy(g.Names, names)
	maps.Copy(g.entries, found)
	g.statements, g.Signed[reply.Department] = append(g.statements, statement), reply.Body
	return nil
}

// addErasures adds the entries that have erased the detail of an access.
func (s *Service) addErasures(found entries) error {
	for _, r := range slices.Collect(maps.Values(found)) {
		by, erased, err := s.member.Ledger.Erased(r.Entry.Author, r.Entry.ID)
		if err == nil && erased {
			_, err = found.add(s.member, by)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
