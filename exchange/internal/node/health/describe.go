package health

import (
	"errors"
	"net"

	"xinqiao/exchange"
)

// A Site has the names and addresses with which a node's fault is described.
type Site struct {
	Member     exchange.Dept
	Raft, Peer string
	Dirs       string        // known only to the node itself
	Leader     exchange.Dept // empty if there is none
	LeaderPeer string
}

// Describe names the member and what to repair. It returns nil for the empty Fault.
func (f Fault) Describe(s Site) *exchange.Message {
	switch f {
	case "":
		return nil
	case Disk:
		if s.Dirs != "" {
			return exchange.Messagef("the disk of %s hangs, fails or is very slow; check %s", s.Member, s.Dirs)
		}
		return exchange.Messagef("the disk of %s hangs, fails or is very slow", s.Member)
	case Keys:
		return exchange.Messagef("the key agent or key device of %s does not sign", s.Member)
	case PeerPort:
		return exchange.Messagef("the voters cannot connect to the peer port of %s, %s", s.Member, s.Peer)
	case RaftPort:
		return exchange.Messagef("nothing from the leader arrives at the Raft port of %s, %s", s.Member, s.Raft)
	case LeaderLink:
		if s.Leader == "" || s.Leader == s.Member {
			return exchange.Messagef("the link between %s and the leader does not work", s.Member)
		}
		return exchange.Messagef("the link between %s and the leader, %s at %s, does not work",
			s.Member, s.Leader, s.LeaderPeer)
	case Clock:
		return exchange.Messagef("the clock of %s differs from most voters' by over 5 seconds", s.Member)
	}
	return exchange.Messagef("the node of %s does not replicate or cosign; check its disk and log", s.Member)
}

// DescribeLookup returns a description of err if a DNS lookup caused it, and otherwise nil.
func DescribeLookup(err error) *exchange.Message {
	dns, ok := errors.AsType[*net.DNSError](err)
	switch {
	case !ok:
		return nil
	case dns.Server == "":
		return exchange.Messagef("the DNS servers in /etc/resolv.conf did not resolve %s: %s", dns.Name, dns.Err)
	}
	return exchange.Messagef("the DNS server %s did not resolve %s: %s", dns.Server, dns.Name, dns.Err)
}
