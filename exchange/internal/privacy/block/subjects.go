package block

import (
	"context"
	"errors"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// This file finds the blocks of a subject, whoever they stop. Release 0.4.0 linked a block only to its pairs.

// subject names the list of the blocks that protect an identifier, however it is spelt.
func (f facts) subject(s exchange.Subject) string { return "subject\x00" + f.identifier(s) }

// linkedList names the list that has a block once the lists of its subject have it.
func linkedList(id string) string { return "linked\x00" + id }

func (f facts) subjectLists(id string, identifiers []exchange.Subject) (lists []string) {
	for _, s := range identifiers {
		lists = append(lists, f.subject(s))
	}
	return append(lists, linkedList(id))
}

var errNoSubject = errors.New("the register does not know whom one of its blocks protects")

// linkSubject adds a block in force to the lists of its subject, unless they have it.
func (f facts) linkSubject(ctx context.Context, block *ledger.Fact, identifiers []exchange.Subject) error {
	if linked, err := f.inForce(ctx, linkedList(block.Key), anyBlock); linked != "" || err != nil {
		return err
	}
	if _, lifted, err := f.find(ctx, liftingName(block.Key)); lifted != nil || err != nil {
		return err
	}
	if len(identifiers) == 0 || f.register != f.member.Self {
		return errNoSubject
	}
	return f.link(ctx, block.Key, block.Commitment, f.subjectLists(block.Key, identifiers))
}

// linkSubjects applies linkSubject to a register's blocks. It returns errNoSubject while one of them has lost its
// people, because any subject could then be that block's.
func (s *Service) linkSubjects(ctx context.Context, f facts) error {
	defer s.member.DB.Lock(writeLock)()
	var unknown error
	err := f.each(ctx, allBlocks, s.linked[f.register], func(n int, block *ledger.Fact) (bool, error) {
		named, _, err := s.people.Get([]byte(block.Key))
		if err == nil {
			err = f.linkSubject(ctx, block, named.Subject)
		}
		if errors.Is(err, errNoSubject) {
			unknown = err
			return true, nil
		}
		if err == nil && unknown == nil {
			s.linked[f.register] = n + 1
		}
		return true, err
	})
	return errors.Join(err, unknown)
}

// protecting returns the id of a block in force of a subject, or "" if it is certain that there is none.
func (s *Service) protecting(ctx context.Context, f facts, subject exchange.Subject) (string, error) {
	incomplete := s.linkSubjects(ctx, f)
	id, err := f.inForce(ctx, f.subject(subject), anyBlock)
	switch {
	case id != "" || err != nil:
		return id, err
	case errors.Is(incomplete, errNoSubject):
		return "", unanswered(f.register, incomplete)
	}
	return "", incomplete
}

// WithoutSubject lists the registers that this node answers for, and that have a block whose subject it does not know.
func (s *Service) WithoutSubject(ctx context.Context) (list []exchange.Dept, err error) {
	kept, err := s.kept(ctx)
	for _, f := range kept {
		if errors.Is(s.linkSubjects(ctx, f), errNoSubject) {
			list = append(list, f.register)
		}
	}
	return list, err
}
