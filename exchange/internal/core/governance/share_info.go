package governance

import (
	"cmp"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy"
	"xinqiao/policy/authority"
	"xinqiao/policy/calendar"
)

// ShareInfo is a share request, or a grant of the authority that nobody had to ask
// for, as a person is shown it.
type ShareInfo struct {
	ID        string               `json:"id"`
	Provider  exchange.Dept        `json:"provider"`
	Requester exchange.Dept        `json:"requester"`
	State     authority.ShareState `json:"state"`
	// Turn is who has to act, by Due; so many working days ago if it is late, and with so
	// many left behind today if it is not.
	Turn exchange.Dept      `json:"turn,omitempty"`
	Due  *calendar.Deadline `json:"due,omitempty"`
	Late int                `json:"late,omitempty"`
	Left int                `json:"left,omitempty"`

	// Unasked says that the provider has made the grant itself, and nobody asked for it.
	Unasked bool `json:"unasked,omitempty"`
	// Outlived says that a grant is in force although its request is suspended or over; the
	// provider's node withdraws it within a minute.
	Outlived bool   `json:"outlived,omitempty"`
	Missing  string `json:"missing,omitempty"`
	Disputed bool   `json:"disputed,omitempty"`
	// Forum is the administrative division whose sharing authority decides what is disputed.
	Forum     string             `json:"forum,omitempty"`
	Items     []policy.GrantItem `json:"items"`
	Scenario  string             `json:"scenario"`
	Basis     string             `json:"basis"`
	NotBefore time.Time          `json:"notBefore"`
	NotAfter  time.Time          `json:"notAfter"`
	Steps     []ShareStepInfo    `json:"steps"` // without a request, if the grant was not asked for
}

// ShareStepInfo is one step of a share request.
type ShareStepInfo struct {
	Kind     authority.StepKind `json:"kind"`
	By       exchange.Dept      `json:"by"`
	At       time.Time          `json:"at"`
	Late     int                `json:"late,omitempty"` // working days
	Text     string             `json:"text,omitempty"`
	Article  string             `json:"article,omitempty"`
	Document string             `json:"document,omitempty"`
	Days     uint8              `json:"days,omitempty"`
}

// Shares lists the share requests and the grants without one, as they stand at now.
func (s ShareSnapshot) Shares(now time.Time) ([]ShareInfo, error) {
	shares, terms, err := s.follow()
	if err != nil {
		return nil, err
	}
	list := make([]ShareInfo, 0, len(shares))
	inForce := map[authority.ID]bool{} // by id of the grant
	left := map[authority.ID]bool{}    // whether a grant of the request is in force
	selfMade := map[authority.ID]bool{}
	byID := map[authority.ID][]authority.Share{}
	for _, share := range shares {
		byID[share.Wanted.ID] = append(byID[share.Wanted.ID], share)
	}
	for _, g := range s.Grants {
		grant, err := authority.DecodeGrant(g.Content)
		if err != nil {
			continue
		}
		inForce[grant.ID] = g.Active
		request := cmp.Or(grant.Request, grant.ID)
		left[request], selfMade[grant.ID] = left[request] || g.Active, g.By == grant.Provider
		if grant.Request == (authority.ID{}) ||
			slices.ContainsFunc(byID[request], func(have authority.Share) bool { return have.Provides(grant) }) {
			continue
		}
		info := infoOf(grant)
		info.Unasked = g.By == grant.Provider
		if info.State = authority.ShareProvided; !g.Active {
			info.State = authority.ShareEnded
		}
		list = append(list, info)
	}
	for _, share := range shares {
		info := infoOf(share.Wanted)
		info.State, info.Turn, info.Missing, info.Disputed = share.State, share.Turn(), share.Missing, share.Disputed
		if share.Disputed {
			info.Forum = authority.Forum(s.Codes[info.Requester], s.Codes[info.Provider])
		}
		if info.State == authority.ShareProvided && !inForce[share.Grant] {
			info.State = authority.ShareEnded // its time is over, or it was withdrawn without a word
		}
		// A withdrawal replaces a grant's author, so that of a suspended or ended one is not known.
		info.Unasked = selfMade[share.Wanted.ID] && (len(share.Steps) == 0 || info.State == authority.ShareProvided)
		info.Outlived = left[share.Wanted.ID] && (info.State == authority.ShareSuspended || info.State == authority.ShareEnded)
		if !share.Due.End.IsZero() {
			info.Due, info.Late, info.Left = &share.Due, terms.days.Late(share.Due, now), terms.days.Left(share.Due, now)
		}
		for _, t := range share.Steps {
			info.Steps = append(info.Steps, ShareStepInfo{Kind: t.Kind, By: t.By, At: t.At, Late: t.Late, Text: t.Text, Article: t.Article,
				Document: t.Document, Days: t.Days})
		}
		list = append(list, info)
	}
	return list, nil
}

func infoOf(g authority.Grant) ShareInfo {
	return ShareInfo{ID: ledger.ID(g.ID).String(), Provider: g.Provider, Requester: g.Requester, Items: g.Items, Scenario: g.Scenario, Basis: g.Basis,
		NotBefore: time.Unix(g.NotBefore, 0).UTC(), NotAfter: time.Unix(g.NotAfter, 0).UTC(), Steps: []ShareStepInfo{}}
}
