package approval

import (
	"context"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/governance"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/policy/authority"
)

// An AnswerKind is a way to answer a share request.
type AnswerKind string

// The answers. All but Approve are the step of the same name.
const (
	Approve AnswerKind = "approve" // Agree, then Provide
	Agree              = AnswerKind(authority.StepAgree)
	Provide            = AnswerKind(authority.StepProvide)
	Missing            = AnswerKind(authority.StepMissing)
	Refuse             = AnswerKind(authority.StepRefuse)
)

// An Answer is the holder's decision on a share request. Each kind uses only some of the texts.
type Answer struct {
	Kind     AnswerKind
	Document string // of Approve and Agree: the approval's document number
	Text     string // of Refuse, the reason; of Missing, what is missing
	Article  string // of Refuse: its legal basis
}

func (a Answer) steps(request string) []governance.ShareAct {
	if a.Kind == Approve {
		a.Kind = Agree
		return append(a.steps(request), Answer{Kind: Provide}.steps(request)...)
	}
	return []governance.ShareAct{{Kind: string(a.Kind), Request: request, Document: a.Document, Text: a.Text,
		Article: a.Article}}
}

// A Share is a request for this department's data.
type Share struct {
	governance.ShareInfo
	Revision string           // changes with each step
	Answers  []AnswerKind     // those that are possible now
	Signers  []signing.Signed // by step; zero unless the step was signed in this console

	standing governance.ShareStanding
}

// Shares lists the requests for this department's data, oldest first.
func (s *Service) Shares(ctx context.Context) ([]governance.ShareInfo, error) {
	list, _, err := s.shares(ctx)
	return list, err
}

func (s *Service) shares(ctx context.Context) ([]governance.ShareInfo, governance.ShareStanding, error) {
	standing, err := s.cfg.Publisher.Shares(ctx)
	if err != nil {
		return nil, standing, err
	}
	list, err := standing.Shares(s.cfg.Clock())
	return slices.DeleteFunc(list, func(i governance.ShareInfo) bool {
		return i.Provider != s.cfg.Self || len(i.Steps) == 0
	}), standing, err
}

// Share returns one of Shares in full, or an error of kind NotFound.
func (s *Service) Share(ctx context.Context, id string) (Share, error) {
	list, standing, err := s.shares(ctx)
	if err != nil {
		return Share{}, err
	}
	i := slices.IndexFunc(list, func(info governance.ShareInfo) bool { return info.ID == id })
	if i < 0 {
		return Share{}, &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Msg: "no such request"}
	}
	share := Share{ShareInfo: list[i], Signers: make([]signing.Signed, len(list[i].Steps)), standing: standing}
	for step := range share.Steps {
		if share.Signers[step], _, err = s.answers.Get(answerKey(id, step)); err != nil {
			return Share{}, err
		}
	}
	const text = "-"
	for _, a := range []Answer{{Kind: Approve, Document: text}, {Kind: Agree, Document: text}, {Kind: Provide},
		{Kind: Missing, Text: text}, {Kind: Refuse, Text: text, Article: text}} {
		if s.CheckAnswer(share, a) == nil {
			share.Answers = append(share.Answers, a.Kind)
		}
	}
	share.Revision, err = s.revision(id, len(share.Steps))
	return share, err
}

// CheckAnswer returns an error if the ledger would not accept the answer.
func (s *Service) CheckAnswer(share Share, a Answer) error {
	_, _, err := share.standing.Act(a.steps(share.ID)[0], s.cfg.Self, s.cfg.Clock())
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
	for _, step := range a.steps(id) {
		info, err := s.cfg.Publisher.Share(ctx, step)
		if err != nil {
			return fmt.Errorf("record step %s of share request %s: %w", step.Kind, id, err)
		}
		s.cfg.Log.Info("share request answered", "request", id, "step", step.Kind, "administrator", signed.Signer)
		last := len(info.Steps) - 1
		for info.Steps[last].By != s.cfg.Self { // the requester may have been quick
			last--
		}
		if err := s.answers.Put(answerKey(id, last), signed); err != nil {
			return fmt.Errorf("store the signature of share request %s: %w", id, err)
		}
	}
	return nil
}

func answerKey(request string, step int) []byte {
	return fmt.Appendf(nil, "share/%s/%d", request, step)
}
