package authority

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/policy/calendar"
	"xinqiao/policy/profile"
)

// ShareState is where a share request stands.
type ShareState string

// The states of a share request.
const (
	ShareAsked     ShareState = "asked"     // the provider owes an answer
	ShareAgreed    ShareState = "agreed"    // the provider owes the grant
	ShareProvided  ShareState = "provided"  // the grant is in force
	ShareSuspended ShareState = "suspended" // the grant is withdrawn until somebody resumes it
	ShareRefused   ShareState = "refused"
	ShareEnded     ShareState = "ended"
)

// Taken is a step as it stands on the ledger.
type Taken struct {
	Step
	By   exchange.Dept
	At   time.Time // ledger time: when the other side received it
	Late int       // working days behind the deadline that it met
}

// Share is a share request with all that has come of it.
type Share struct {
	Wanted   Grant
	State    ShareState
	Missing  string            // what the provider wants to know, until it is told
	Disputed bool              // the authority has to decide
	Due      calendar.Deadline // of what the provider owes; zero when it owes nothing
	Grant    ID                // that was put in force last
	Steps    []Taken

	law profile.Profile
	// answer is what the provider has to answer, without a delay. Decree 809 does not say that
	// the time stops while something is missing, so it does not.
	answer        calendar.Period
	unconditional bool
	suspender     exchange.Dept
}

// OpenShare begins a share request with its first step. unconditional is whether the
// provider's catalogue shares everything in it with whoever asks.
func OpenShare(t Taken, unconditional bool, law profile.Profile, c calendar.Calendar) (Share, error) {
	if t.Kind != StepRequest || t.By != t.Wanted.Requester {
		return Share{}, fmt.Errorf("%w: a request begins with what its requester wants", ErrStep)
	}
	s := Share{Wanted: *t.Wanted, State: ShareAsked, law: law, answer: law.ShareAnswer, unconditional: unconditional, Steps: []Taken{t}}
	if unconditional {
		s.answer = law.ShareAnswerUnconditional
	}
	s.Due = c.Due(t.At, s.answer)
	return s, nil
}

// GrantedShare begins the history of a grant that nobody applied for, so that it can be suspended and ended too.
func GrantedShare(g Grant, law profile.Profile) Share {
	return Share{Wanted: g, Grant: g.ID, State: ShareProvided, law: law, answer: law.ShareAnswer}
}

// Turn returns who has to act; nobody when it is over or in force.
func (s *Share) Turn() exchange.Dept {
	switch {
	case s.Disputed:
		return exchange.Authority
	case s.Missing != "":
		return s.Wanted.Requester
	case s.State == ShareAsked, s.State == ShareAgreed:
		return s.Wanted.Provider
	}
	return ""
}

// party is a side of a share request.
type party uint8

const (
	requester party = 1 << iota
	provider
	arbiter
)

func (s *Share) party(dept exchange.Dept) party {
	switch dept {
	case s.Wanted.Requester:
		return requester
	case s.Wanted.Provider:
		return provider
	case exchange.Authority:
		return arbiter
	}
	return 0
}

// stepRule says who may take a step, and in which states.
type stepRule struct {
	by   party
	from []ShareState
}

func stepRules() map[StepKind]stepRule {
	asked, given := []ShareState{ShareAsked}, []ShareState{ShareProvided}
	return map[StepKind]stepRule{
		StepMissing:  {provider, asked},
		StepComplete: {requester, asked},
		StepAskDelay: {provider, asked},
		StepDelay:    {arbiter, asked},
		StepAgree:    {provider, asked},
		StepRefuse:   {provider, asked},
		StepProvide:  {provider, []ShareState{ShareAgreed}},
		StepSuspend:  {provider | arbiter, given},
		StepResume:   {provider | arbiter, []ShareState{ShareSuspended}},
		StepEnd:      {requester | provider | arbiter, []ShareState{ShareAsked, ShareAgreed, ShareProvided, ShareSuspended}},
		StepDispute:  {requester | provider, []ShareState{ShareAgreed, ShareProvided, ShareSuspended, ShareRefused, ShareEnded}},
		StepSettle:   {arbiter, []ShareState{ShareAgreed, ShareProvided, ShareSuspended, ShareRefused, ShareEnded}},
	}
}

// Take returns the request after one more step, or why that step cannot be taken now.
func (s Share) Take(t Taken, c calendar.Calendar) (Share, error) {
	refuse := func(why string) (Share, error) { return s, fmt.Errorf("%w: %s: %s", ErrStep, t.Kind, why) }
	rule, known := stepRules()[t.Kind]
	switch {
	case !known || t.Request != s.Wanted.ID:
		return refuse("it belongs to no request that is open")
	case s.party(t.By)&rule.by == 0:
		return refuse(string(t.By) + " may not take this step")
	case !slices.Contains(rule.from, s.State):
		return refuse("the request is " + string(s.State))
	}
	if err := s.fits(t); err != nil {
		return refuse(err.Error())
	}
	s.Steps = slices.Clip(s.Steps)
	if slices.Contains([]StepKind{StepAgree, StepRefuse, StepProvide}, t.Kind) {
		t.Late = c.Late(s.Due, t.At)
	}
	s.take(t, c)
	s.Steps = append(s.Steps, t)
	return s, nil
}

// fits holds a step against those before it.
func (s *Share) fits(t Taken) error {
	switch t.Kind {
	case StepMissing:
		if s.taken(t.Kind) {
			return errors.New("missing information can be requested only once")
		}
	case StepComplete:
		if s.Missing == "" {
			return errors.New("nothing is missing")
		}
		if w := t.Wanted; w.Provider != s.Wanted.Provider || w.Requester != s.Wanted.Requester {
			return errors.New("it is between other departments")
		}
	case StepAskDelay, StepDelay:
		if s.unconditional {
			return errors.New("what is shared unconditionally is answered without delay")
		}
		if int(t.Days) > s.law.ShareDelay.N {
			return fmt.Errorf("a delay is of at most %s", s.law.ShareDelay)
		}
		if s.taken(t.Kind) {
			return errors.New("the deadline can be extended only once")
		}
		if t.Kind == StepDelay && !s.taken(StepAskDelay) {
			return errors.New("the provider has not asked for it")
		}
	case StepAgree:
		if s.Missing != "" {
			return errors.New("no missing information has been requested yet")
		}
		if hash, err := s.Wanted.Hash(gm.Emmansun()); err != nil || hash != t.Of {
			return errors.New("the agreement does not match the current request")
		}
	case StepResume:
		if s.suspender != t.By && t.By != exchange.Authority {
			return errors.New("only the party that suspended it can resume it")
		}
	case StepEnd:
		if s.State == ShareAsked && t.By != s.Wanted.Requester {
			return errors.New("only the requester can withdraw a request; the provider must respond")
		}
	case StepDispute, StepSettle:
		if s.Disputed == (t.Kind == StepDispute) {
			return errors.New("there is a dispute already, or none")
		}
		if t.Reopens && (s.State == ShareAgreed || s.State == ShareProvided) {
			return errors.New("it has been agreed to")
		}
	}
	return nil
}

// taken reports whether there was such a step since the provider last had to answer anew.
func (s *Share) taken(kind StepKind) bool {
	for _, t := range slices.Backward(s.Steps) {
		if t.Kind == kind {
			return true
		}
		if t.Reopens {
			break
		}
	}
	return false
}

func (s *Share) take(t Taken, c calendar.Calendar) {
	owes := func(state ShareState, within calendar.Period) {
		s.State, s.Due = state, c.Due(t.At, within)
	}
	over := func(state ShareState) {
		s.State, s.Due, s.Missing = state, calendar.Deadline{}, ""
	}
	switch t.Kind {
	case StepMissing:
		s.Missing = t.Text
	case StepComplete:
		s.Wanted, s.Missing = *t.Wanted, ""
	case StepDelay:
		s.Due = c.Due(s.since(), s.answer.Plus(int(t.Days)))
	case StepAgree, StepResume:
		owes(ShareAgreed, s.law.ShareProvide)
	case StepRefuse:
		over(ShareRefused)
	case StepProvide:
		over(ShareProvided)
		s.Grant = t.Grant
	case StepSuspend:
		over(ShareSuspended)
		s.suspender = t.By
	case StepEnd:
		over(ShareEnded)
	case StepDispute:
		s.Disputed = true
	case StepSettle:
		if s.Disputed = false; t.Reopens {
			owes(ShareAsked, s.answer)
		}
	}
}

// since returns when the provider was last asked.
func (s *Share) since() time.Time {
	for _, t := range slices.Backward(s.Steps) {
		if t.Reopens {
			return t.At
		}
	}
	return s.Steps[0].At
}

// Provides reports whether g is exactly what was agreed.
func (s *Share) Provides(g Grant) bool { return g.provides(s.Wanted) }
