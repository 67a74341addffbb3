package host

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/channel"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/peer"
	"xinqiao/ledger"
)

// OpenPeers makes the channel and the client to the other nodes.
func (h *Host) OpenPeers() error {
	mode, err := channel.ParseMode(h.Config.Channel)
	if err != nil {
		return err
	}
	listed, err := ReadMembersFile(h.Config, h.ID, h.Clock())
	if err != nil {
		return err
	}
	h.addresses.learn(listed)
	h.Endpoint, err = channel.New(channel.Config{ParsedRoot: h.ID.root, Credentials: h.ID.Credentials.Load().Channel(),
		TjfocRecords: h.ID.Engine.Name() == gm.Tjfoc().Name(),
		StartExpired: true, Mode: mode, Admit: h.admit, Issuers: h.KnownIssuers, Clock: h.Clock, Log: h.Log})
	if err != nil {
		return err
	}
	h.Peers = peer.NewClient(peer.ClientConfig{Self: h.Config.Department, Dial: h.Dial, Address: h.peerAddress,
		Hosts: h})
	h.OnClose("peer client", func(context.Context) error { h.Peers.Close(); return nil })
	return nil
}

// Dial opens an authenticated channel to a department's node.
func (h *Host) Dial(ctx context.Context, addr string, dept exchange.Dept) (net.Conn, error) {
	conn, err := h.Endpoint.Dial(ctx, addr, string(dept))
	if err != nil || h.Link == nil {
		return conn, err
	}
	return h.Link(dept, conn)
}

// Members returns the active members as the applied ledger has them, or as the
// genesis does while there is no ledger yet. Admission does not wait for the
// watermark: without replication there would be none.
func (h *Host) Members() map[exchange.Dept]ledger.Member {
	found := h.Ledger.AppliedMembers()
	if len(found) == 0 {
		return h.ID.Anchors.Members
	}
	return found
}

// Withdrawn reports whether this node's ledger has the withdrawal of its own department.
func (h *Host) Withdrawn() bool {
	m, serial := h.Ledger.AppliedMember(h.Config.Department)
	return serial > 0 && m.Peer == ""
}

func (h *Host) peerAddress(dept exchange.Dept) (string, bool) {
	m, ok := h.Locate(dept)
	return m.Addresses(h.ActiveHost(dept)).Peer, ok
}

// admit is asked at every handshake: the peer must be an active member and show
// a certificate that the ledger lists for it, or one that is newer: it may have
// been put on the ledger where this node has not yet caught up, and this node can
// only learn that from the others. What passes over the channel is signed and
// sealed by what the ledger holds, whatever was shown here.
func (h *Host) admit(who cert.Identity) error {
	dept := exchange.Dept(who.Dept)
	_, told, isMet := h.metMember(dept)
	if _, ok := h.Members()[dept]; !ok && !isMet {
		return fmt.Errorf("%s is not a member", who.Dept)
	}
	held, ok := h.Ledger.AppliedCerts(dept)
	switch {
	case !ok && isMet && told.Sign == nil:
		// It has renewed its certificates itself, and that word needs a ledger: the
		// root and the revocation lists decide.
		return h.ID.Revocations.Check(who, h.Clock())
	case !ok && isMet:
		held = told
	case !ok && h.Ledger.Size() == 0:
		held = h.ID.Anchors.Certs[dept]
	}
	for _, pair := range held.Pairs() {
		if h.ID.Engine.Sum(cert.Leaf(pair.Sign)) == who.Leaf {
			return h.ID.Revocations.Check(who, h.Clock())
		}
	}
	newest, err := cert.Inspect(held.Sign)
	if err == nil && who.NotBefore.After(newest.NotBefore) && bytes.HasSuffix([]byte(who.Chain), h.currentRoot()) {
		return h.ID.Revocations.Check(who, h.Clock())
	}
	return fmt.Errorf("%s presented a certificate that differs from the one in the ledger", who.Dept)
}

// KnownIssuers returns the issuing CAs in the certificates that the applied ledger, or
// the genesis, holds for members. Peers show their leaves alone, and the channel
// makes chains of them again. Naming a CA here trusts nothing: the channel holds
// each to the root.
func (h *Host) KnownIssuers() [][]byte {
	authority, _ := h.Ledger.AppliedCerts(exchange.Authority)
	certs := append(LocalCerts(h.Config, h.ID), authority)
	for dept := range h.Members() {
		applied, _ := h.Ledger.AppliedCerts(dept)
		certs = append(certs, applied, h.ID.Anchors.Certs[dept])
	}
	return Issuers(certs)
}

// LocalCerts returns this node's own certificates, and those in the directory issuers beside the genesis file. They
// name CAs that its ledger may not have yet.
func LocalCerts(c Config, id *Identity) []ledger.Certs {
	own := id.Credentials.Load().Pair
	certs := []ledger.Certs{{Sign: own.Sign, Enc: own.Enc}}
	dir := issuersDir(c)
	files, _ := os.ReadDir(dir) // it is optional; a handshake names the CA that is missing
	for _, f := range files {
		file, _ := os.ReadFile(filepath.Join(dir, f.Name()))
		if chain, err := cert.DecodeChain(file); err == nil {
			certs = append(certs, ledger.Certs{Sign: chain})
		}
	}
	return certs
}

// Issuers returns the distinct issuing CAs in members' certificate chains.
func Issuers(certs []ledger.Certs) (list [][]byte) {
	for _, c := range certs {
		for _, pair := range c.Pairs() {
			for _, ca := range [][]byte{cert.Issuer(pair.Sign), cert.Issuer(pair.Enc)} {
				if ca != nil && !slices.ContainsFunc(list, func(have []byte) bool { return bytes.Equal(have, ca) }) {
					list = append(list, ca)
				}
			}
		}
	}
	return list
}

// Leaves implements ledger.Archives. It fetches entries from a member, and reads those that the member has pruned from
// the archive mounted here.
func (h *Host) Leaves(ctx context.Context, dept exchange.Dept, from, size uint64) (ledger.Stretch, error) {
	s, err := h.Peers.Leaves(ctx, dept, from, size)
	if err != nil || s.Until == 0 {
		return s, err
	}
	if s.Until <= from || s.Until > min(size, from+ledger.MaxArchived) {
		return s, ledger.ErrStretch
	}
	kept := h.Store.Archive()
	defer kept.Close()
	err = ledger.EachFrame(kept, from, s.Until, func(f ledger.Carried) error {
		s.Frames = append(s.Frames, f)
		return nil
	})
	if err != nil {
		return s, fmt.Errorf("%s has pruned entry %d; add an archive under archives in the configuration: %w",
			dept, from, err)
	}
	return s, nil
}
