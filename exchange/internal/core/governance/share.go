package governance

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/strictyaml"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
	"xinqiao/policy/calendar"
	"xinqiao/policy/profile"
)

// ShareSnapshot is what the ledger holds of share requests and of the grants that
// came of them, as it is needed to follow them without a node.
type ShareSnapshot struct {
	Profile  profile.Ref     `json:"profile"`            // of the baseline
	Calendar []calendar.Year `json:"calendar,omitempty"` // likewise
	Grants   []SnapshotGrant `json:"grants"`
	Steps    []SnapshotStep  `json:"steps,omitempty"` // in the ledger's order
	// Codes are the members' unified social credit codes, which say where they are.
	Codes map[exchange.Dept]string `json:"codes,omitempty"`
}

// SnapshotGrant is one share grant.
type SnapshotGrant struct {
	Content []byte        `json:"content"` // authority.Grant
	By      exchange.Dept `json:"by"`      // who set or withdrew it
	Active  bool          `json:"active"`
}

// SnapshotStep is one step of a share request.
type SnapshotStep struct {
	Content []byte        `json:"content"` // authority.Step
	By      exchange.Dept `json:"by"`
	At      time.Time     `json:"at"`
	// Unconditional says of a first step that the provider's catalogue shares all of it
	// with whoever asks.
	Unconditional bool `json:"unconditional,omitempty"`
}

// terms are what deadlines are counted by.
type terms struct {
	law  profile.Profile
	days calendar.Calendar
}

// follow tells the story of each share request. A step that could not be taken when it
// came, because another was faster or somebody tried, is no part of it.
func (s ShareSnapshot) follow() ([]authority.Share, terms, error) {
	return s.trace(func(_, _ int) {})
}

// trace is follow. It calls counts with the index of a request and that of each step in its story.
func (s ShareSnapshot) trace(counts func(share, step int)) ([]authority.Share, terms, error) {
	var by terms
	var err error
	if by.days, err = calendar.Shipped().With(s.Calendar...); err != nil {
		return nil, by, err
	}
	if s.Profile != (profile.Ref{}) { // a node that has just begun has neither baseline nor steps
		if by.law, err = profile.Find(s.Profile); err != nil {
			return nil, by, err
		}
	}
	list := make([]authority.Share, 0, len(s.Grants))
	// Requests and grants are indexed apart, so that neither can hide the other by taking its ID.
	at, granted := map[authority.ID]int{}, map[authority.ID]int{}
	for _, g := range s.Grants {
		if grant, err := authority.DecodeGrant(g.Content); err == nil && grant.Request == (authority.ID{}) {
			granted[grant.ID] = len(list)
			list = append(list, authority.GrantedShare(grant, by.law))
		}
	}
	for n, entry := range s.Steps {
		step, err := authority.DecodeStep(entry.Content)
		if err != nil {
			continue
		}
		t := authority.Taken{Step: step, By: entry.By, At: entry.At}
		take := func(i int) {
			if next, err := list[i].Take(t, by.days); err == nil {
				list[i] = next
				counts(i, n)
			}
		}
		if i, known := granted[step.Request]; known {
			take(i)
		}
		if i, known := at[step.Request]; known {
			take(i)
		} else if step.Kind == authority.StepRequest {
			if opened, err := authority.OpenShare(t, entry.Unconditional, by.law, by.days); err == nil {
				at[step.Request] = len(list)
				counts(len(list), n)
				list = append(list, opened)
			}
		}
	}
	return list, by, nil
}

// ReadShareRequest reads what a department wants of another: a grant in the form that
// a charter has it, whose requester is asking.
func ReadShareRequest(path string, asking exchange.Dept) (*CharterGrant, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var g CharterGrant
	if err := strictyaml.Decode(raw, &g); err != nil {
		return nil, fmt.Errorf("%s: %w", filepath.Base(path), err)
	}
	if g.Requester == "" {
		g.Requester = asking
	}
	if _, err := g.grant(); err != nil {
		return nil, fmt.Errorf("%s: %w", filepath.Base(path), err)
	}
	return &g, nil
}

// ShareAct is a step of a share request as a person takes it. What its kind does not
// have stays empty.
type ShareAct struct {
	Kind     string        `json:"kind"`              // an authority.StepKind
	Request  string        `json:"request,omitempty"` // none for a new one
	Wanted   *CharterGrant `json:"wanted,omitempty"`
	Text     string        `json:"text,omitempty"`
	Article  string        `json:"article,omitempty"`
	Document string        `json:"document,omitempty"`
	Days     uint8         `json:"days,omitempty"`
	Reopens  bool          `json:"reopens,omitempty"`
	// Narrow, on the holder's step end, first sets a narrower grant in place of the one that ends.
	Narrow *Narrowing `json:"narrow,omitempty"`
}

// Act returns what by has to put on the ledger for the step a, in this order, and the
// id of the request. It refuses a step that cannot be taken by this snapshot.
func (s ShareSnapshot) Act(a ShareAct, by exchange.Dept, now time.Time) (id string, changes []ledger.FactChange, err error) {
	shares, terms, err := s.follow()
	if err != nil {
		return "", nil, err
	}
	step := authority.Step{Suite: gm.Suite, Kind: authority.StepKind(a.Kind), Text: a.Text, Article: a.Article, Document: a.Document, Days: a.Days, Reopens: a.Reopens}
	if a.Wanted != nil {
		wanted, err := a.Wanted.grant()
		if err != nil {
			return "", nil, err
		}
		if err := wanted.Check(now); err != nil {
			return "", nil, err
		}
		step.Wanted = &wanted
	}
	t := authority.Taken{Step: step, By: by, At: now}
	if step.Kind == authority.StepRequest {
		if step.Wanted == nil {
			return "", nil, fmt.Errorf("%w: a share request must list the items that it needs", authority.ErrStep)
		}
		if s.pendingOf(shares, by, now) >= maxPendingShares {
			return "", nil, fmt.Errorf("%w: this department has %d pending share requests: end one first",
				authority.ErrStep, maxPendingShares)
		}
		t.Request = step.Wanted.ID
		share, err := authority.OpenShare(t, false, terms.law, terms.days)
		if err == nil {
			changes, err = withStep(nil, t.Step, share)
		}
		return ledger.ID(t.Request).String(), changes, err
	}
	err = fmt.Errorf("%w: there is no request %q", authority.ErrStep, a.Request)
	for _, share := range slices.Backward(shares) {
		if err != nil && ledger.ID(share.Wanted.ID).String() == a.Request {
			changes, err = s.take(share, t, a.Narrow, terms.days)
		}
	}
	return a.Request, changes, err
}

// take returns the changes of a further step.
func (s ShareSnapshot) take(share authority.Share, t authority.Taken, narrow *Narrowing, days calendar.Calendar) (
	[]ledger.FactChange, error) {
	changes, err := s.complete(&t.Step, share)
	if err == nil && narrow != nil && t.Kind == authority.StepEnd {
		var first []ledger.FactChange // so that the remaining fields are never without a grant
		first, err = s.narrower(share, *narrow, t.By)
		changes = append(first, changes...)
	}
	if err != nil {
		return nil, err
	}
	if _, err := share.Take(t, days); err != nil {
		again := t.Kind == authority.StepSuspend && share.State == authority.ShareSuspended ||
			t.Kind == authority.StepEnd && share.State == authority.ShareEnded
		if again && len(changes) > 0 {
			return changes, nil // the step was taken, and a grant has outlived it
		}
		return nil, err
	}
	return withStep(changes, t.Step, share)
}

func withStep(changes []ledger.FactChange, step authority.Step, share authority.Share) ([]ledger.FactChange, error) {
	content, err := step.Encode()
	if err != nil {
		return nil, err
	}
	if len(content) > ledger.MaxStep {
		return nil, fmt.Errorf("%w: it exceeds %d bytes: shorten the texts, or request fewer fields", authority.ErrStep,
			ledger.MaxStep)
	}
	key := ledger.NewID()
	return append(changes, ledger.FactChange{Type: ledger.FactStep, Key: key.String(), Action: ledger.Set,
		Provider: share.Wanted.Provider, Grantee: share.Wanted.Requester, Content: content}), nil
}

// complete adds to a step what follows from the request, and returns what becomes of
// the grant by it: the step says so, the grant does it.
func (s ShareSnapshot) complete(step *authority.Step, share authority.Share) ([]ledger.FactChange, error) {
	step.Request = share.Wanted.ID
	if step.Wanted != nil {
		step.Wanted.ID = share.Wanted.ID
	}
	switch step.Kind {
	case authority.StepAgree:
		hash, err := share.Wanted.Hash(gm.Emmansun())
		step.Of = hash
		return nil, err
	case authority.StepProvide:
		return s.provide(step, share)
	case authority.StepSuspend, authority.StepEnd:
		return s.withdraw(share), nil
	}
	return nil, nil
}

// provide finds the grant that an earlier attempt has left, or makes it.
func (s ShareSnapshot) provide(step *authority.Step, share authority.Share) ([]ledger.FactChange, error) {
	for _, g := range s.Grants {
		if grant, err := authority.DecodeGrant(g.Content); err == nil && g.Active && share.Provides(grant) {
			step.Grant = grant.ID
			return nil, nil
		}
	}
	id := ledger.NewID()
	step.Grant = id
	change, err := grantChange(share.Wanted.Provided(id))
	return []ledger.FactChange{change}, err
}

// withdraw ends every grant that came of the request.
func (s ShareSnapshot) withdraw(share authority.Share) (changes []ledger.FactChange) {
	for _, g := range s.Grants {
		if !g.Active || !bytes.Contains(g.Content, share.Wanted.ID[:]) { // cheaper than decoding
			continue
		}
		grant, err := authority.DecodeGrant(g.Content)
		if err == nil && cmp.Or(grant.Request, grant.ID) == share.Wanted.ID &&
			grant.Provider == share.Wanted.Provider && grant.Requester == share.Wanted.Requester {
			changes = append(changes, ledger.FactChange{Type: ledger.FactGrant, Key: ledger.ID(grant.ID).String(), Action: ledger.Withdraw,
				Provider: grant.Provider, Grantee: grant.Requester})
		}
	}
	return changes
}

// grantChange puts a share grant on the ledger.
func grantChange(g authority.Grant) (ledger.FactChange, error) {
	content, err := g.Encode()
	return ledger.FactChange{Type: ledger.FactGrant, Key: ledger.ID(g.ID).String(), Action: ledger.Set,
		Provider: g.Provider, Grantee: g.Requester, NotBefore: g.NotBefore, NotAfter: g.NotAfter, Content: content}, err
}

// DueWithdrawals returns the changes that withdraw a provider's grants whose request is no longer agreed.
func (s ShareSnapshot) DueWithdrawals(provider exchange.Dept) (changes []ledger.FactChange, err error) {
	shares, _, err := s.follow()
	for _, share := range shares {
		agreed := share.State == authority.ShareAgreed || share.State == authority.ShareProvided
		if share.Wanted.Provider == provider && !agreed {
			changes = append(changes, s.withdraw(share)...)
		}
	}
	return changes, err
}
