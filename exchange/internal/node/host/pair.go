package host

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/core/strictyaml"
	"xinqiao/ledger"
)

// LocalFile is the name of the file beside the configuration that holds a Local. It is not replicated or backed up.
const LocalFile = "this-host.yaml"

var errEmptyFile = errors.New(
	"the file is empty, as after a power cut during a copy; copy the node's files again and run sync")

// Local is what differs between a department's two hosts. Without it, a host is the first.
type Local struct {
	Host      ledger.Host `yaml:"host"`
	Listen    Listen      `yaml:"listen"`
	Advertise Listen      `yaml:"advertise,omitempty"`
}

// applyLocal replaces the addresses by those of the LocalFile in dir, if there is one.
func (c *Config) applyLocal(dir string) error {
	raw, err := os.ReadFile(filepath.Join(dir, LocalFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	if len(raw) == 0 {
		return errEmptyFile
	}
	var local Local
	if err := strictyaml.Decode(raw, &local); err != nil {
		return err
	}
	if local.Host != ledger.FirstHost && local.Host != ledger.SecondHost {
		return errors.New("host: want 1 or 2")
	}
	if c.Listen.Portal == "" {
		local.Listen.Portal, local.Advertise.Portal = "", ""
	} else { // people reach both hosts at one address
		local.Advertise.Portal = cmp.Or(local.Advertise.Portal, c.Advertise.Portal)
		if local.Listen.Portal == "" {
			return errors.New("listen.portal is missing: the configuration has a portal")
		}
	}
	c.host, c.Listen, c.Advertise = local.Host, local.Listen, local.Advertise
	return c.check()
}

// Number returns which of its department's hosts a configuration is for.
func Number(c Config) ledger.Host { return cmp.Or(c.host, ledger.FirstHost) }

// HasLocal reports whether the configuration has a LocalFile.
func HasLocal(c Config) bool { return c.host != 0 }

// Mode says what a host has been opened for.
type Mode uint8

// The modes.
const (
	Single  Mode = iota // it knows of no second host at its start, and serves at once
	Passive             // it is one of two, and only replicates until the ledger makes it active
	Active              // the ledger has just made it active
)

// Roles returns the roles of this department's hosts in the applied ledger.
func (h *Host) Roles() ledger.Roles { return h.Ledger.AppliedRoles(h.Config.Department) }

// ActiveHost implements peer.Hosts.
func (h *Host) ActiveHost(dept exchange.Dept) ledger.Host { return h.Ledger.AppliedRoles(dept).Active }

// OtherHost implements peer.Hosts.
func (h *Host) OtherHost() (string, bool) {
	m, _ := h.Locate(h.Config.Department)
	addr := m.Addresses(Number(h.Config).Other()).Peer
	return addr, addr != ""
}

// followTakeover is a ledger subscriber.
func (h *Host) followTakeover(t ledger.VerifiedLeaf) {
	if f := t.Entry.Fact; f != nil && f.Type == ledger.FactHost && h.Peers != nil {
		h.Peers.FollowTakeover(t.Entry.Author)
	}
}

// checkHosts refuses a change that would leave a department with an active host that has no address.
func (h *Host) checkHosts(c *ledger.FactChange) error {
	dept := exchange.Dept(c.Key)
	member, _ := h.Ledger.AppliedMember(dept)
	roles := h.Ledger.AppliedRoles(dept)
	if c.Type == ledger.FactHost {
		roles, _ = ledger.DecodeRoles(c.Content) // the ledger has checked the content
	} else if member.Peer != "" {
		member, _ = ledger.DecodeMember(c.Content) // a malformed membership has no address
	}
	if member.Peer == "" || member.Addresses(roles.Active).Peer != "" {
		return nil
	}
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "node.CheckFrame",
		Msg:  fmt.Sprintf("host 2 of %s cannot be active without an address on the ledger", dept),
		Hint: "run xinqiao standby switch before removing the standby"}
}

// SkipStoredEntries lets the subscribers of a passive host, which has no search index, begin with the new entries.
func (h *Host) SkipStoredEntries() {
	held, _ := h.Ledger.AppliedCerts(h.Config.Department)
	h.ID.Own.add(held.Pairs()...)
	stored := h.Ledger.Stats().Flushed
	h.Subscribers.Resume = func() ([]uint64, uint64) { return nil, stored }
}

// CheckFiles returns an error if OpenIdentity would refuse the genesis file or the certificates of c. It does not look
// at the keyring.
func (h *Host) CheckFiles(c Config) error {
	_, genesis := governance.ReadGenesis(c.Genesis)
	_, _, sign := h.ID.certificate(c, c.SignCert, cert.Signing, h.Clock())
	_, _, enc := h.ID.certificate(c, c.EncCert, cert.Encryption, h.Clock())
	revocations, lists := OpenRevocations(c.CRL, h.ID.Anchors.RootDER, slog.New(slog.DiscardHandler), h.Clock())
	_, web := ReadWebCertificate(c)
	_, seals := ReadSealRoots(c.SealRoots)
	_, oidc := oidcTransport(c)
	return cmp.Or(genesis, sign, enc, lists, revocations.CheckNumbers(h.Config), web, seals, oidc)
}
