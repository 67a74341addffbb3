package block

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/exchange"
)

// OpCheck is the member operation that Answer serves.
const OpCheck = "blocked"

// checkRequest is the request of OpCheck. The response is a Boolean.
type checkRequest struct {
	Register exchange.Dept    `cbor:"1,keyasint"`
	Subject  exchange.Subject `cbor:"2,keyasint"`
	Actor    exchange.Subject `cbor:"3,keyasint"`
	OnPaper  bool             `cbor:"4,keyasint,omitempty"` // any block of the subject counts
}

// Blocked reports whether any register has blocked actor from acting for subject. It sees every block that was added
// before the call. Unless it finds one, it fails with a retryable error while a register does not answer.
//
// Paper does not show whether the actor is a blocked person under another identifier. So for an actor with only paper
// evidence, every block of the subject counts.
func (s *Service) Blocked(ctx context.Context, subject, actor exchange.Subject, onPaper bool) (bool, error) {
	registers, failure := s.registers(ctx)
	q := checkRequest{Subject: subject, Actor: actor, OnPaper: onPaper}
	for _, r := range registers {
		q.Register = r.key.Author
		blocked, err := s.ask(ctx, r, q)
		if err != nil {
			s.member.Log.Warn("failed to check a register's blocks", "register", r.key.Key, "block_key", r.keyName(),
				"err", err)
			failure = unanswered(r.key.Author, err)
		} else if blocked {
			return true, nil
		}
	}
	return false, failure
}

// Unanswered returns the block key of each register for which nobody answers, unless only other members could.
func (s *Service) Unanswered(ctx context.Context) (map[exchange.Dept]string, error) {
	registers, err := s.knownRegisters(ctx)
	keys := map[exchange.Dept]string{}
	for _, r := range registers {
		if len(r.keepers) > 0 && !slices.Contains(r.keepers, s.member.Self) {
			continue
		}
		if _, err := s.factsOf(ctx, r); err == nil {
			continue
		}
		// Another successor may have the keyring. No block has the empty pair.
		if _, err := s.ask(ctx, r, checkRequest{Register: r.key.Author}); err != nil {
			keys[r.key.Author] = r.keyName()
		}
	}
	return keys, err
}

// ask returns the answer of the first of a register's keepers that has one.
func (s *Service) ask(ctx context.Context, r register, q checkRequest) (blocked bool, err error) {
	err = errors.New("the register was withdrawn without a successor")
	for _, keeper := range r.keepers {
		var response []byte
		if response, err = s.cfg.Send(ctx, keeper, OpCheck, canon.MustMarshal(q)); err == nil {
			err = canon.Unmarshal(response, &blocked)
			break
		}
	}
	return blocked, err
}

// Answer tells a member whether a pair is blocked. A hit is an audited read.
func (s *Service) Answer(ctx context.Context, from exchange.Dept, request []byte) ([]byte, error) {
	var q checkRequest
	if err := canon.Unmarshal(request, &q); err != nil {
		return nil, invalid("", "the request is malformed")
	}
	registers, err := s.registers(ctx)
	i := slices.IndexFunc(registers, func(r register) bool { return r.key.Author == q.Register })
	if i < 0 {
		return nil, cmp.Or(err, invalid("", "the request names no register with blocks"))
	}
	f, err := s.factsOf(ctx, registers[i])
	if err != nil {
		return nil, err
	}
	id, err := f.inForce(ctx, f.pair(q.Subject, q.Actor), anyBlock)
	if err == nil && id == "" && q.OnPaper {
		id, err = s.protecting(ctx, f, q.Subject)
	}
	if err == nil && id != "" {
		err = s.cfg.Audit(ctx, exchange.Viewing{Action: "show", Entries: 1, Sight: exchange.BySystem, By: string(from),
			For: map[string]string{"block": id}}, "")
	}
	if err != nil {
		return nil, err
	}
	return canon.Marshal(id != "")
}

func unanswered(register exchange.Dept, cause error) error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodePeerDown, Op: op, Err: cause,
		Msg:  "cannot check the relationships that the register " + string(register) + " has blocked",
		Hint: "retry with the same idempotency key; if it persists, see xinqiao manual privacy/blocks"}
}
