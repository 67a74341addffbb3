package governance

import (
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// CheckAddress returns an error unless other machines could dial addr: a host name or IP address, and a port.
func CheckAddress(addr string) error {
	host, port, err := net.SplitHostPort(addr)
	if n, _ := strconv.ParseUint(port, 10, 32); err != nil || n < 1 || n > 65535 {
		return exchange.Errorf("%q is not host:port with a port from 1 to 65535", addr)
	}
	ip, err := netip.ParseAddr(host)
	switch {
	case host == "" || ip.IsUnspecified():
		return exchange.Errorf("%s is a wildcard address: use the address that others connect to", addr)
	case err != nil && !regexp.MustCompile(`^([\w-]{1,63}\.)*[\w-]*[A-Za-z][\w-]*\.?$`).MatchString(host):
		return exchange.Errorf("%q is neither a host name nor an IP address", host)
	}
	return nil
}

// CheckAddresses returns an error if dept's addresses are malformed, equal, or those of another member.
func CheckAddresses(dept exchange.Dept, m ledger.Member, members map[exchange.Dept]ledger.Member) error {
	if m.Raft != "" && strings.EqualFold(m.Raft, m.Peer) {
		return fmt.Errorf("the Raft and peer addresses are both %s: use different ports", m.Raft)
	}
	own := HostAddresses(m)
	for i, addr := range own {
		if err := CheckAddress(addr); err != nil {
			return err
		}
		same := func(taken string) bool { return strings.EqualFold(addr, taken) }
		if slices.ContainsFunc(own[:i], same) {
			return exchange.Errorf("%s is already an address of %s", addr, dept)
		}
		for other, taken := range members {
			if other != dept && slices.ContainsFunc(HostAddresses(taken), same) {
				return exchange.Errorf("%s is already an address of %s", addr, other)
			}
		}
	}
	return nil
}

// HostAddresses returns the Raft and peer addresses of each of a member's hosts.
func HostAddresses(m ledger.Member) []string {
	if m.Standby == (ledger.Addresses{}) {
		return []string{m.Raft, m.Peer}
	}
	return []string{m.Raft, m.Peer, m.Standby.Raft, m.Standby.Peer}
}

// ActiveMembers returns the memberships that are in force.
func (s Snapshot) ActiveMembers() map[exchange.Dept]ledger.Member {
	members := map[exchange.Dept]ledger.Member{}
	for _, m := range s.Members {
		if m.Active {
			members[m.Department] = m.Member
		}
	}
	return members
}
