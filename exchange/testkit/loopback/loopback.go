// Package loopback gives out addresses on this computer for nodes that start later.
package loopback

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
)

// Ports are loopback addresses on which nobody listens yet. An address that is merely
// free now may be another network's by then, so each holds blocks of ports by
// listening on their first ones.
type Ports struct {
	Addrs  []string // host:port
	claims []net.Listener
}

// The blocks lie below the ports that systems give to outgoing connections, or one
// of those could take an address before its node listens on it.
const (
	lowestPort = 10240
	endOfPorts = 32768
	blockSize  = 32
	// firstLasting divides a block: Claim gives out the ports before this offset, and ClaimLasting the rest.
	firstLasting = 23
)

// Claim returns n addresses that are free and that nobody else who
// asks here is given before Close, or before this process has ended.
func Claim(n int) (*Ports, error) { return claimPart(n, 1, firstLasting) }

// ClaimLasting is Claim for addresses that stay in use after Close, such as those in a trial's configuration files.
// Claim never returns them, not even while their nodes are stopped.
func ClaimLasting(n int) (*Ports, error) { return claimPart(n, firstLasting, blockSize) }

// claimPart takes the ports of each block from the offset start up to, but not including, the offset end.
func claimPart(n, start, end int) (*Ports, error) {
	p := &Ports{}
	for _, block := range rand.Perm((endOfPorts - lowestPort) / blockSize) {
		first := lowestPort + block*blockSize
		claim, err := net.Listen("tcp", address(first))
		if err != nil {
			continue // another's, or somebody's port
		}
		p.claims = append(p.claims, claim)
		for port := first + start; port < first+end && len(p.Addrs) < n; port++ {
			if l, err := net.Listen("tcp", address(port)); err == nil && l.Close() == nil {
				p.Addrs = append(p.Addrs, address(port))
			}
		}
		if len(p.Addrs) == n {
			return p, nil
		}
	}
	return nil, errors.Join(fmt.Errorf("no %d free ports between %d and %d on this computer", n, lowestPort, endOfPorts),
		p.Close())
}

// Close lets others have the addresses.
func (p *Ports) Close() (err error) {
	for _, claim := range p.claims {
		err = errors.Join(err, claim.Close())
	}
	return err
}

func address(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }
