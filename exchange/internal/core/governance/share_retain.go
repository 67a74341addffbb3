package governance

import (
	"cmp"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/policy/authority"
)

// What a node lists of the share requests that one department has opened, besides all that have a grant in force.
const (
	maxPendingShares  = 2048 // the oldest, so Act refuses another
	maxFinishedShares = 256  // those that finished last
	maxShareSteps     = 32   // beyond it, a request's earliest suspensions are left out
)

type sharePhase uint8

const (
	sharePending sharePhase = iota
	shareGranted
	shareFinished
)

// phases returns a function that tells how far a request has come.
func (s ShareSnapshot) phases(now time.Time) func(authority.Share) sharePhase {
	granted := map[authority.ID]bool{}
	for _, g := range s.Grants {
		// Without its request, an ended grant that is still listed would look as if nobody had applied for it.
		if grant, err := authority.DecodeGrant(g.Content); err == nil && (g.Active || grant.Request != authority.ID{}) {
			granted[cmp.Or(grant.Request, grant.ID)] = true
		}
	}
	return func(share authority.Share) sharePhase {
		switch {
		case granted[share.Wanted.ID]:
			return shareGranted
		case share.Turn() != "", share.State == authority.ShareSuspended && now.Unix() < share.Wanted.NotAfter:
			return sharePending
		}
		return shareFinished
	}
}

// pendingOf counts the pending requests that a department has opened.
func (s ShareSnapshot) pendingOf(shares []authority.Share, dept exchange.Dept, now time.Time) (n int) {
	phase := s.phases(now)
	for _, share := range shares {
		if len(share.Steps) > 0 && share.Steps[0].By == dept && phase(share) == sharePending {
			n++
		}
	}
	return n
}

// Retained reports which of the steps a node has to keep in memory. Their number does not grow with the years, and no
// department can displace the requests of another. A step that counts in no request is dropped.
func (s ShareSnapshot) Retained(now time.Time) ([]bool, error) {
	steps := map[int][]int{} // by request
	shares, _, err := s.trace(func(share, step int) { steps[share] = append(steps[share], step) })
	if err != nil {
		return nil, err
	}
	type group struct {
		opener exchange.Dept
		phase  sharePhase
	}
	phase := s.phases(now)
	groups := map[group][]int{}
	for i, share := range shares {
		if len(share.Steps) > 0 {
			g := group{share.Steps[0].By, phase(share)}
			groups[g] = append(groups[g], i)
		}
	}
	keep := make([]bool, len(s.Steps))
	for g, requests := range groups {
		switch g.phase {
		case sharePending:
			slices.SortFunc(requests, func(a, b int) int { return steps[a][0] - steps[b][0] })
			requests = requests[:min(len(requests), maxPendingShares)]
		case shareFinished:
			slices.SortFunc(requests, func(a, b int) int { return slices.Max(steps[b]) - slices.Max(steps[a]) })
			requests = requests[:min(len(requests), maxFinishedShares)]
		}
		for _, i := range requests {
			for _, step := range withoutOldSuspensions(shares[i].Steps, steps[i]) {
				keep[step] = true
			}
		}
	}
	return keep, nil
}

// withoutOldSuspensions returns the indexes of a request's steps, less the earliest rounds of suspending, resuming and
// providing again. A provider can repeat those alone, and the next round leaves the request in the same state.
func withoutOldSuspensions(taken []authority.Taken, indexes []int) (kept []int) {
	round := func(i int) bool {
		return i+2 < len(taken) && taken[i].Kind == authority.StepSuspend && taken[i+1].Kind == authority.StepResume &&
			taken[i+2].Kind == authority.StepProvide
	}
	for i := 0; i < len(taken); i++ {
		if len(kept)+len(taken)-i > maxShareSteps && round(i) && round(i+3) {
			i += 2
			continue
		}
		kept = append(kept, indexes[i])
	}
	return kept
}
