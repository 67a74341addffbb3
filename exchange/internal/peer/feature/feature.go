// Package feature checks that every member's node supports a ledger feature before it is enabled.
package feature

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/peer"
	"xinqiao/ledger"
	"xinqiao/ledger/buildinfo"
)

// Peers queries other members' nodes. *peer.Client implements it.
type Peers interface {
	Status(context.Context, exchange.Dept) (peer.Status, error)
	Features(context.Context, exchange.Dept) ([]ledger.Feature, error)
}

// Support is what one member's node reports.
type Support struct {
	Department exchange.Dept    `json:"department"`
	Version    string           `json:"version,omitempty"`
	Features   []ledger.Feature `json:"features,omitempty"`
	Error      string           `json:"error,omitempty"` // why the node could not be queried
	// Standby is what the member's other host reports, if it has one.
	Standby *Support `json:"standby,omitempty"`
}

// Survey queries all members concurrently, and returns the results in the order of members.
func Survey(ctx context.Context, peers Peers, self exchange.Dept, members []exchange.Dept) []Support {
	results := make([]Support, len(members))
	var wg sync.WaitGroup
	for i, dept := range members {
		if dept == self {
			results[i] = Support{Department: self, Version: buildinfo.Version, Features: ledger.Features()}
			continue
		}
		wg.Go(func() { results[i] = Query(ctx, peers, dept) })
	}
	wg.Wait()
	return results
}

// Query asks one host.
func Query(ctx context.Context, peers Peers, dept exchange.Dept) Support {
	status, err := peers.Status(ctx, dept)
	if err != nil {
		return Support{Department: dept, Error: err.Error()}
	}
	features, err := peers.Features(ctx, dept)
	if err != nil {
		return Support{Department: dept, Error: err.Error()}
	}
	return Support{Department: dept, Version: status.Version, Features: features}
}

// Check returns an error that names every host that lacks one of the features or could not be queried.
// An unreachable node may be too old, and would halt when it returns. An unreachable standby is not a reason to refuse,
// because its member works without it.
func Check(members []Support, features ...ledger.Feature) error {
	var blockers []string
	for _, m := range members {
		blockers = append(blockers, m.blocks(string(m.Department), features)...)
		if m.Standby != nil && m.Standby.Error == "" {
			blockers = append(blockers, m.Standby.blocks("the other host of "+string(m.Department), features)...)
		}
	}
	if len(blockers) == 0 {
		return nil
	}
	return &exchange.Error{Kind: exchange.Conflict, Msg: "cannot enable features: " + strings.Join(blockers, "; "),
		Hint: "upgrade and start these members' nodes, then submit the same file again. " +
			"If a member is gone for good, the sharing authority runs xinqiao member withdraw, " +
			"with --certificates if too few voters would remain, and signs this change again"}
}

// blocks says why a host keeps the features from being enabled, if it does.
func (s Support) blocks(host string, features []ledger.Feature) []string {
	var missing []string
	for _, f := range features {
		if !slices.Contains(s.Features, f) {
			missing = append(missing, string(f))
		}
	}
	switch {
	case len(missing) == 0:
		return nil
	case s.Error != "":
		return []string{host + " is unreachable"}
	}
	return []string{fmt.Sprintf("%s runs version %s, which lacks %s", host, s.Version, strings.Join(missing, ", "))}
}
