package portal

import (
	"net/netip"
	"strings"
	"sync"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
)

// The limits, which the manual states.
const (
	maxBody           = 32 << 10
	maxInProgress     = 8 // in each pool
	maxSessions       = 10_000
	maxSessionsEach   = 4   // of one person
	perAddress        = 120 // requests without a session, in a minute
	perPerson         = 120 // requests in a minute
	maxCounted        = 100_000
	requestTimeout    = 30 * time.Second
	issuerTimeout     = 5 * time.Second
	casesPerPage      = 20
	ipv6NetworkLength = 64 // one subscriber has a whole network

	// rateLimit spaces the requests that run beside exchanges: up to 50 a second for every two cores.
	rateLimit = 20 * time.Millisecond

	// MaxConnections is the most connections that the portal's listener should keep open.
	MaxConnections = 1024
)

// checkRate counts a request against its person or, without a session, against its address. A city's app and a
// counter serve many people from one address.
func (p *portal) checkRate(q *request) error {
	count, key, limit := &p.addresses, network(q.RemoteAddr), perAddress
	if q.loggedIn {
		count, key, limit = &p.people, q.login.Person().Key(), perPerson
	}
	if !count.allow(key, limit, p.Clock()) {
		return &exchange.Error{Kind: exchange.Unavailable, Code: exchange.CodeRate}
	}
	return nil
}

func network(remote string) string {
	peer, _ := netip.ParseAddrPort(remote) // all unparsable addresses count as one
	address := peer.Addr().Unmap()
	if address.Is6() {
		return netip.PrefixFrom(address, ipv6NetworkLength).Masked().String()
	}
	return address.String()
}

// A counter counts requests by key, and starts again every minute. It refuses new keys once it has maxCounted.
type counter struct {
	mu     sync.Mutex
	since  time.Time
	counts map[string]int
}

func (c *counter) allow(key string, limit int, now time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.counts == nil || now.Sub(c.since).Abs() >= time.Minute {
		c.since, c.counts = now, map[string]int{}
	}
	n := c.counts[key]
	if n >= limit || n == 0 && len(c.counts) >= maxCounted {
		return false
	}
	c.counts[key]++
	return true
}

const (
	poolLogin   = "login"
	poolMembers = "members"
)

// poolOf groups requests by what they may wait for, so that a slow member or issuer fills only its own slots.
func poolOf(q *request, rt route) string {
	switch _, path, _ := strings.Cut(rt.pattern, " "); {
	case strings.HasPrefix(path, "/login/oidc/"):
		return "issuer " + q.PathValue("id")
	case path == "/login" && citizen.Method(q.fields["method"]) == citizen.ByOIDC:
		return "token " + citizen.ClaimedIssuer(q.fields["idToken"])
	case strings.HasPrefix(path, "/login"):
		return poolLogin
	case path == "/logout", path == "/language", path == "/{$}", path == "/acting/end":
		return "local"
	case strings.HasSuffix(path, "/withdrawal"): // it must not wait behind the exchanges that it stops
		return "withdrawal"
	}
	return poolMembers
}

// slots counts the requests in progress by pool.
type slots struct {
	mu   sync.Mutex
	used map[string]int
}

// add changes a pool's count, unless that would exceed the limit.
func (s *slots) add(pool string, n int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.used[pool]+n > maxInProgress {
		return false
	}
	if s.used[pool] += n; s.used[pool] == 0 {
		delete(s.used, pool)
	}
	return true
}
