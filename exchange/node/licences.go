package node

import (
	"context"
	"sync"
	"sync/atomic"

	"xinqiao/exchange"
)

// licences is the broker towards those who issue licences, or were shown some. What a system
// was shown may have been erased while this node was away.
type licences struct{ n *Node }

// IssueLicence issues a licence, or its next version.
func (l licences) IssueLicence(ctx context.Context, system string, f exchange.LicenceForm) (exchange.Licence, error) {
	return l.n.broker.IssueLicence(ctx, system, f)
}

// ChangeLicence suspends, resumes or revokes one.
func (l licences) ChangeLicence(ctx context.Context, system string, c exchange.LicenceChange) (exchange.Licence, error) {
	return l.n.broker.ChangeLicence(ctx, system, c)
}

// Licence returns one of this department's.
func (l licences) Licence(ctx context.Context, id string) (exchange.Licence, error) {
	return l.n.broker.Licence(ctx, id)
}

// Lapsed returns a page of a system's answers about licences that are not valid any more.
func (l licences) Lapsed(ctx context.Context, system string, p exchange.Page) ([]exchange.Lapsed, string, error) {
	if !l.n.current.Load() {
		return nil, "", notCurrent("node.Lapsed")
	}
	return l.n.broker.Lapsed(ctx, system, p)
}

// LicenceAct is what a person does about a licence: issues one, changes one, or looks at it.
type LicenceAct struct {
	Issue  *exchange.LicenceForm   `json:"issue,omitempty"`
	Change *exchange.LicenceChange `json:"change,omitempty"`
	ID     string                  `json:"id,omitempty"` // of the one to be shown
}

// License does what a person wants done about a licence, and returns how it stands then. Who
// looks at one is recorded, since it tells whose it is.
func (n *Node) License(ctx context.Context, a LicenceAct) (l exchange.Licence, err error) {
	switch {
	case a.Issue != nil:
		return n.broker.IssueLicence(ctx, byHand, *a.Issue)
	case a.Change != nil:
		return n.broker.ChangeLicence(ctx, byHand, *a.Change)
	}
	if l, err = n.broker.Licence(ctx, a.ID); err == nil {
		err = n.view(ctx, "show", 1, map[string]string{"licence": a.ID})
	}
	return l, err
}

// LicenceRows are licences that a person has issued in one go.
type LicenceRows struct {
	Forms []exchange.LicenceForm `json:"forms"`
	Check bool                   `json:"check,omitempty"` // say what is wrong with them, and issue none
}

// LicenceRow is what became of one of them. Neither: it was only checked, and conforms.
type LicenceRow struct {
	Licence *exchange.Licence `json:"licence,omitempty"`
	Refused *Refused          `json:"refused,omitempty"`
}

// Refused says why something was not done, and what to do.
type Refused struct {
	Code    exchange.Code `json:"code"`
	Pointer string        `json:"pointer,omitempty"` // JSON pointer into the form
	Msg     string        `json:"message"`
	Hint    string        `json:"hint,omitempty"`
}

// issueAtOnce is how many licences of one list are issued at a time.
const issueAtOnce = 8

// LicenseAll issues each of the licences that can be, and says of each what became of it.
func (n *Node) LicenseAll(ctx context.Context, in LicenceRows) ([]LicenceRow, error) {
	rows := make([]LicenceRow, len(in.Forms))
	free := make(chan struct{}, issueAtOnce)
	var all sync.WaitGroup
	for i, f := range in.Forms {
		free <- struct{}{}
		all.Go(func() {
			defer func() { <-free }()
			rows[i] = n.licenseRow(ctx, f, in.Check)
		})
	}
	all.Wait()
	return rows, ctx.Err()
}

func (n *Node) licenseRow(ctx context.Context, f exchange.LicenceForm, check bool) LicenceRow {
	var l exchange.Licence
	var err error
	if check {
		err = n.broker.CheckLicence(ctx, f)
	} else {
		l, err = n.broker.IssueLicence(ctx, byHand, f)
	}
	switch {
	case err != nil:
		e := exchange.AsError(err)
		if e.Kind == exchange.Internal {
			n.log.Warn("a licence of a list is not issued", "err", err)
		}
		return LicenceRow{Refused: &Refused{e.Code, e.Pointer, e.Msg, e.Hint}}
	case check:
		return LicenceRow{}
	}
	return LicenceRow{Licence: &l}
}

// LapsingList is what the issuer of licences should look at.
type LapsingList struct {
	Licences []exchange.Lapsing `json:"licences"`
	More     bool               `json:"more,omitempty"`
}

// lapses counts the licences that somebody asks for and that end soon, or have ended.
type lapses struct{ soon, ended atomic.Int64 }

// Lapsing lists them. Who looks is recorded, since it tells whose they are.
func (n *Node) Lapsing(ctx context.Context) (LapsingList, error) {
	list, more, err := n.broker.Lapsing()
	if err == nil && len(list) > 0 {
		err = n.view(ctx, "show", len(list), map[string]string{"licence": "ending"})
	}
	if err != nil {
		return LapsingList{}, err
	}
	return LapsingList{Licences: append([]exchange.Lapsing{}, list...), More: more}, nil
}
