package block

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/memo"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/ledger"
	"xinqiao/policy"
)

const (
	op        = "block.Service"
	writeLock = "blocks"
)

// Config is what a Service needs besides its Party. Every field is required.
type Config struct {
	// Send makes a signed request to a member, which may be this department.
	Send func(ctx context.Context, to exchange.Dept, op string, request []byte) ([]byte, error)
	// Audit records an audited read.
	Audit func(ctx context.Context, v exchange.Viewing, subject string) error
	// Predecessor returns a withdrawn department's keys, or nil if this node does not have them.
	Predecessor func(context.Context, exchange.Dept) (local.Keys, error)
}

// people are the identifiers of a block in force. They are kept only to be listed.
type people struct {
	Subject []exchange.Subject `cbor:"1,keyasint"`
	Actor   []exchange.Subject `cbor:"2,keyasint"`
}

// A Service keeps this department's blocks, and checks everybody's. It is safe for concurrent use.
type Service struct {
	member *local.Member
	cfg    Config
	people records.Table[people]    // by block
	proven memo.Table[uint64, bool] // wasRegister, by the fact's version
	linked map[exchange.Dept]int    // how many of a register's blocks linkSubjects has finished; under writeLock
}

// New returns a Service and declares its table.
func New(p *local.Member, cfg Config) *Service {
	return &Service{member: p, cfg: cfg, linked: map[exchange.Dept]int{},
		people: records.NewTable[people](p.DB, "block", records.UntilDone, records.Kept)}
}

// Add records a block, once for each of a system's idempotency keys.
func (s *Service) Add(ctx context.Context, system, key string, form exchange.BlockForm) (exchange.Block, error) {
	var none exchange.Block
	defer s.member.DB.Lock(writeLock)()
	registers, err := s.registers(ctx)
	if err != nil {
		return none, err
	}
	if err := s.checkForm(ctx, form); err != nil {
		return none, err
	}
	own, err := s.enrol(ctx, registers)
	if err != nil {
		return none, err
	}
	d := detail{Reason: form.Reason, Document: form.Document, Officer: form.Officer}
	if d.Form, err = own.keys.LocalTag("form", canon.MustMarshal(form)); err != nil {
		return none, err
	}
	id, earlier, err := own.find(ctx, "block\x00"+system+"\x00"+key)
	if err != nil {
		return none, err
	}
	if earlier != nil {
		err = checkRepeated(own, earlier, d)
	} else {
		id, err = s.recordOnce(ctx, own, id, form, d)
	}
	if err != nil {
		return none, err
	}
	block, err := own.block(ctx, id)
	if block != nil { // entering a block again repairs one that has lost its people
		err = own.linkSubject(ctx, block, form.Subject)
	}
	if err != nil {
		return none, err
	}
	return s.describe(ctx, own, id)
}

func checkRepeated(own facts, earlier *ledger.Fact, d detail) error {
	var was detail
	if err := own.open(earlier, &was); err != nil || was == d {
		return err
	}
	return &exchange.Error{Kind: exchange.Conflict, Code: exchange.CodeConflict, Op: op,
		Msg: "the idempotency key was used for another block", Hint: "use a new key for each block"}
}

// recordOnce returns the block in force that has the same form, or records one. A duplicate would outlast the lifting.
func (s *Service) recordOnce(ctx context.Context, own facts, id string, form exchange.BlockForm,
	d detail) (string, error) {
	isSame := func(block *ledger.Fact) bool { return checkRepeated(own, block, d) == nil }
	if same, err := own.inForce(ctx, own.pair(form.Subject[0], form.Actor[0]), isSame); same != "" || err != nil {
		return same, err
	}
	return id, s.record(ctx, own, id, form, d)
}

// record appends a block's links, and then its own fact, which puts all of them in force at once.
func (s *Service) record(ctx context.Context, own facts, id string, form exchange.BlockForm, d detail) error {
	lists := append(own.subjectLists(id, form.Subject), allBlocks)
	for _, subject := range form.Subject {
		for _, actor := range form.Actor {
			lists = append(lists, own.pair(subject, actor))
		}
	}
	attempt := local.Nonce()
	if err := own.link(ctx, id, attempt, lists); err != nil {
		return err
	}
	if err := s.people.Put([]byte(id), people{Subject: form.Subject, Actor: form.Actor}); err != nil {
		return err
	}
	return own.appendSealed(ctx, id, attempt, d)
}

func (s *Service) checkForm(ctx context.Context, f exchange.BlockForm) error {
	law, err := s.member.Law(ctx)
	if err != nil {
		return err
	}
	isMinor := func(who exchange.Subject) bool {
		_, dated := who.Born()
		return dated && policy.AgeOf(law, who, s.member.Clock()) != policy.Adult
	}
	isActor := func(subject exchange.Subject) bool { return slices.ContainsFunc(f.Actor, subject.Same) }
	switch {
	case f.Reason != exchange.BlockCustody && f.Reason != exchange.BlockProtectionOrder:
		return invalid("/reason", "reason is neither custody nor protection_order")
	case slices.ContainsFunc(f.Subject, isActor):
		return invalid("/actor", "subject and actor have an identifier in common")
	case slices.ContainsFunc(f.Actor, isMinor) && !slices.ContainsFunc(f.Subject, isMinor):
		return invalid("/actor", "the actor is a minor and the subject is not: the two may be swapped")
	}
	return cmp.Or(s.checkPerson("/subject", f.Subject), s.checkPerson("/actor", f.Actor), checkDocument(f.Document),
		s.member.RequireOfficer(ctx, op, f.Officer))
}

func (s *Service) checkPerson(pointer string, identifiers []exchange.Subject) error {
	if len(identifiers) == 0 || len(identifiers) > exchange.MaxBlockIdentifiers {
		return invalid(pointer, fmt.Sprintf("want 1 to %d identifiers", exchange.MaxBlockIdentifiers))
	}
	for i, id := range identifiers {
		if err := s.member.CheckSubject(id); err != nil {
			err.Pointer = fmt.Sprintf("%s/%d/id", pointer, i)
			return err
		}
	}
	return nil
}

func checkDocument(hash string) error {
	if !exchange.ValidHash(hash) {
		return invalid("/document", "document is not an SM3 hash of 64 hexadecimal digits in lower case")
	}
	return nil
}

func invalid(pointer, msg string) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Pointer: pointer, Msg: msg,
		Hint: "see xinqiao manual privacy/blocks"}
}

func refused(msg, hint string) error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Msg: msg, Hint: hint}
}
