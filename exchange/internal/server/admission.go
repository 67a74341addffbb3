package server

import (
	"net/http"
	"slices"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/fair"
)

const (
	// reservedPlaces is how many concurrent requests each system gets while other systems hold all the places.
	reservedPlaces = 8
	// waitingPerPlace and placeWithin bound the queue. Clients that repeat a refused request at once cost the node more
	// than clients that wait.
	waitingPerPlace = 4
	placeWithin     = 5 * time.Second
	// refusalDelay holds back a refusal that invites a retry, for the same reason.
	refusalDelay = 50 * time.Millisecond
)

// A lane is a class of routes with places and a rate limit of its own, which no other route can use.
type lane int

const (
	ordinaryLane lane = iota
	withdrawalLane
	licenceStatusLane // suspensions and revocations, which can come in bulk
	lanes
)

func (rt route) lane() lane {
	withdrawals := []string{"POST /api/v1/authorities/{id}/withdrawal", "POST /api/v1/authorities/{id}/narrowing",
		"POST /api/v1/cases/{id}/withdrawal", "DELETE /api/v1/deposits/{id}", "POST /api/v1/blocks"}
	switch name := rt.method + " " + rt.path; {
	case slices.Contains(withdrawals, name):
		return withdrawalLane
	case name == "POST /api/v1/licences/changes":
		return licenceStatusLane
	}
	return ordinaryLane
}

// newRequestPool returns a pool of n places for requests, of which one system may hold share.
func newRequestPool(n, share int) *fair.Pool {
	return fair.NewPool(fair.Limits{Places: max(1, n), Share: max(1, share), Reserved: min(reservedPlaces, n/8),
		Waiting: waitingPerPlace * max(1, n)})
}

// newFilePool returns a pool of n places for transfers, of which one system may hold half. Nobody waits for one,
// because a transfer can take minutes.
func newFilePool(n int) *fair.Pool {
	return fair.NewPool(fair.Limits{Places: max(1, n), Share: max(1, n/2)})
}

// admit takes the places that a request holds until its response is written, so that a stalled body and a slow reader
// count against their system. It runs as soon as the system is known, before the body is read. Callers without
// credentials share the places of the zero System.
func (s *server) admit(r *http.Request, rt route, sys System) error {
	in := infoOf(r)
	pools := []*fair.Pool{s.lanes[rt.lane()]}
	if s.unitPlaces != nil && rt.lane() == ordinaryLane {
		pools = slices.Insert(pools, 0, s.unitPlaces)
	}
	excess := false
	for _, pool := range pools {
		place, err := pool.Acquire(r.Context(), sys.Name, placeWithin)
		if err != nil || place.Last {
			s.cfg.Limits.Note(sys.Name, fair.SystemRequests)
		}
		if err != nil {
			return errSystemBusy()
		}
		in.places = append(in.places, place)
		excess = excess || place.Excess
	}
	if rt.lane() == ordinaryLane && (sys.Name != "" || excess) {
		place, err := s.gate.Pass(r.Context(), sys.Name, excess, placeWithin)
		if err != nil {
			return errSystemBusy()
		}
		in.places = append(in.places, place)
	}
	return s.admitUpload(r, sys)
}

func errSystemBusy() error {
	return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy,
		Msg:  "too many requests of this system are in progress",
		Hint: "send fewer requests at once, and send and read each of them without delay"}
}

// admitFile takes the places of a file transfer, and one in each of more. A request holds them to its end.
func (s *server) admitFile(r *http.Request, sys System, more ...*fair.Pool) error {
	in := infoOf(r)
	for _, pool := range slices.Concat(s.files, more) {
		place, err := pool.Acquire(r.Context(), sys.Name, 0)
		if err != nil {
			s.cfg.Limits.Note(sys.Name, fair.SystemFiles)
			return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeBusy,
				Msg: "too many concurrent file transfers"}
		}
		in.places = append(in.places, place)
	}
	return nil
}

// releasePlaces gives back all that the request holds.
func (in *info) releasePlaces() {
	for _, place := range in.places {
		place.Release()
	}
	in.places = nil
}
