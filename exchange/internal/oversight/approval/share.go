package approval

import (
	"bytes"
	"context"
	"encoding/hex"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy/authority"
)

// An AnswerKind is something that a party can do about a share request or its grant.
type AnswerKind string

// The answers. Those without a comment are the step of the same name.
const (
	Request  AnswerKind = "request"
	Complete AnswerKind = "complete"
	Withdraw AnswerKind = "withdraw" // End, before the holder has answered
	Approve  AnswerKind = "approve"  // Agree, then Provide
	Agree    AnswerKind = "agree"
	Provide  AnswerKind = "provide"
	Missing  AnswerKind = "missing"
	Refuse   AnswerKind = "refuse"
	Suspend  AnswerKind = "suspend"
	Resume   AnswerKind = "resume" // and then Provide
	End      AnswerKind = "end"
	Narrow   AnswerKind = "narrow" // End, with a narrower grant in its place
)

// An Answer is a party's decision. Each kind uses only some of the fields.
type Answer struct {
	Kind     AnswerKind
	Document string // the number of the approval or filing
	Text     string // the reason, or what is missing
	Article  string // the legal basis

	Wanted *governance.CharterGrant // of Request and Complete
	Narrow *governance.Narrowing
}

func (a Answer) steps(request string) []governance.ShareAct {
	steps := []governance.ShareAct{{Kind: string(a.Kind), Request: request, Document: a.Document, Text: a.Text,
		Article: a.Article, Wanted: a.Wanted, Narrow: a.Narrow}}
	switch a.Kind {
	case Approve:
		steps[0].Kind = string(Agree)
		fallthrough
	case Resume:
		return append(steps, governance.ShareAct{Kind: string(Provide), Request: request})
	case Withdraw, Narrow:
		steps[0].Kind = string(End)
	}
	return steps
}

// A Share is a share request or a grant in which this department takes part.
type Share struct {
	governance.ShareInfo
	Revision string           // changes with each step
	Answers  []AnswerKind     // those that are possible now
	Signers  []signing.Signed // by step; zero unless the step was signed in this console

	snapshot governance.ShareSnapshot
}

// Shares lists the requests and grants in which this department takes part. Requests come last, oldest first.
func (s *Service) Shares(ctx context.Context) ([]governance.ShareInfo, error) {
	list, _, err := s.shares(ctx)
	return list, err
}

func (s *Service) shares(ctx context.Context) ([]governance.ShareInfo, governance.ShareSnapshot, error) {
	snapshot, err := s.cfg.Publisher.OwnShares(ctx)
	if err != nil {
		return nil, snapshot, err
	}
	list, err := snapshot.Shares(s.cfg.Clock())
	return slices.DeleteFunc(list, func(i governance.ShareInfo) bool {
		return i.Provider != s.cfg.Self && i.Requester != s.cfg.Self
	}), snapshot, err
}

// Share returns one of Shares in full, or an error of kind NotFound.
func (s *Service) Share(ctx context.Context, id string) (Share, error) {
	list, snapshot, err := s.shares(ctx)
	if err != nil {
		return Share{}, err
	}
	i := slices.IndexFunc(list, func(info governance.ShareInfo) bool { return info.ID == id })
	if i < 0 {
		return Share{}, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Msg: "no such request"}
	}
	share := Share{ShareInfo: list[i], Signers: make([]signing.Signed, len(list[i].Steps)), snapshot: only(snapshot, id)}
	for step := range share.Steps {
		if share.Signers[step], _, err = s.answers.Get(answerKey(id, step)); err != nil {
			return Share{}, err
		}
	}
	share.Answers = s.possible(share)
	share.Revision, err = s.revision(id, len(share.Steps), share.State)
	return share, err
}

// only keeps the facts that mention a request, so that each check of an answer is cheap.
func only(s governance.ShareSnapshot, request string) governance.ShareSnapshot {
	id, _ := hex.DecodeString(request)
	s.Grants = slices.DeleteFunc(s.Grants,
		func(g governance.SnapshotGrant) bool { return !bytes.Contains(g.Content, id) })
	s.Steps = slices.DeleteFunc(s.Steps, func(t governance.SnapshotStep) bool { return !bytes.Contains(t.Content, id) })
	return s
}

func (s *Service) possible(share Share) (kinds []AnswerKind) {
	end, holder := End, share.Provider == s.cfg.Self
	switch {
	case share.State == authority.ShareEnded:
		return nil
	case share.State == authority.ShareProvided && holder:
		kinds = append(kinds, Narrow)
	case share.State == authority.ShareAsked:
		if end = Withdraw; share.Missing != "" && !holder {
			kinds = append(kinds, Complete)
		}
	}
	const text = "-"
	for _, a := range []Answer{{Kind: Approve, Document: text}, {Kind: Agree, Document: text}, {Kind: Provide},
		{Kind: Missing, Text: text}, {Kind: Refuse, Text: text, Article: text}, {Kind: Resume, Text: text},
		{Kind: Suspend, Text: text, Article: text}, {Kind: end, Text: text, Document: text}} {
		if s.CheckAnswer(share, a) == nil {
			kinds = append(kinds, a.Kind)
		}
	}
	return kinds
}

// CheckAnswer returns an error if the ledger would not accept the answer.
func (s *Service) CheckAnswer(share Share, a Answer) error {
	_, _, err := share.snapshot.Act(a.steps(share.ID)[0], s.cfg.Self, s.cfg.Clock())
	return err
}

// Answer puts an answer on the ledger in the department's name, and keeps the officer's signature. It returns
// ErrChanged if the request is no longer at the revision that the officer saw.
func (s *Service) Answer(ctx context.Context, id, revision string, a Answer, signed signing.Signed) error {
	s.sharing.Lock()
	defer s.sharing.Unlock()
	share, err := s.Share(ctx, id)
	if err != nil {
		return err
	}
	if share.Revision != revision {
		return ErrChanged
	}
	_, err = s.record(ctx, id, a, signed)
	return err
}

// record takes an answer's steps, and returns the request's ID. The caller holds s.sharing.
func (s *Service) record(ctx context.Context, id string, a Answer, signed signing.Signed) (string, error) {
	for _, step := range a.steps(id) {
		info, err := s.cfg.Publisher.Share(ctx, step)
		if err != nil {
			return "", fmt.Errorf("record step %s of share request %s: %w", step.Kind, id, err)
		}
		id = info.ID
		s.cfg.Log.Info("share request answered", "request", id, "step", step.Kind, "administrator", signed.Signer)
		last := len(info.Steps) - 1
		for info.Steps[last].By != s.cfg.Self { // the other party may have been quick
			last--
		}
		if err := s.answers.Put(answerKey(id, last), signed); err != nil {
			return "", fmt.Errorf("store the signature of share request %s: %w", id, err)
		}
	}
	return id, nil
}

func answerKey(request string, step int) []byte {
	return fmt.Appendf(nil, "share/%s/%d", request, step)
}
