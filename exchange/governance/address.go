package governance

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// CheckAddress returns an error unless other machines could dial addr: a host name or IP address, and a port.
func CheckAddress(addr string) error {
	host, port, err := net.SplitHostPort(addr)
	if n, _ := strconv.ParseUint(port, 10, 32); err != nil || n < 1 || n > 65535 {
		return fmt.Errorf("%q is not host:port with a port from 1 to 65535", addr)
	}
	ip, err := netip.ParseAddr(host)
	switch {
	case host == "" || ip.IsUnspecified():
		return fmt.Errorf("%s is a wildcard address: use the address that others connect to", addr)
	case err != nil && !regexp.MustCompile(`^([\w-]{1,63}\.)*[\w-]*[A-Za-z][\w-]*\.?$`).MatchString(host):
		return fmt.Errorf("%q is neither a host name nor an IP address", host)
	}
	return nil
}

// CheckAddresses returns an error if dept's addresses are malformed, equal, or those of another member.
func CheckAddresses(dept exchange.Dept, m ledger.Member, members map[exchange.Dept]ledger.Member) error {
	if err := errors.Join(CheckAddress(m.Raft), CheckAddress(m.Peer)); err != nil {
		return err
	}
	if strings.EqualFold(m.Raft, m.Peer) {
		return fmt.Errorf("the Raft and peer addresses are both %s: use different ports", m.Raft)
	}
	for other, taken := range members {
		for _, addr := range []string{m.Raft, m.Peer} {
			if other != dept && (strings.EqualFold(addr, taken.Raft) || strings.EqualFold(addr, taken.Peer)) {
				return fmt.Errorf("%s is already an address of %s", addr, other)
			}
		}
	}
	return nil
}

// ActiveMembers returns the memberships that are in force.
func (s Standing) ActiveMembers() map[exchange.Dept]ledger.Member {
	members := map[exchange.Dept]ledger.Member{}
	for _, m := range s.Members {
		if m.Active {
			members[m.Department] = m.Member
		}
	}
	return members
}
