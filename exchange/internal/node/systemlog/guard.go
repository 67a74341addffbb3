package systemlog

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/core/records"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/server"
	"xinqiao/ledger"
)

// HoldPrefix begins the name of a system's hold.
const HoldPrefix = "system:"

// A Guard keeps a restored configuration from giving a system more than the ledger recorded last. It follows
// credentials, not names: each one that was configured at the restore is suspect until its system matches the ledger or
// is confirmed. HoldFormer does the same for an older configuration beside current records. The caller serialises the
// calls.
type Guard struct {
	host    *host.Host
	table   records.Table[guardState]
	history records.Table[history]
}

type guardState struct {
	Suspect []gm.Digest `cbor:"1,keyasint,omitempty"`
	// Unmodified credentials are in files that predate the backup. They are trusted if the ledger records no systems.
	Unmodified []gm.Digest `cbor:"2,keyasint,omitempty"`
	Recorded   snapshot    `cbor:"3,keyasint"`           // the ledger's, when the node caught up
	Tags       [][8]byte   `cbor:"4,keyasint,omitempty"` // of all systems that it had recorded by then
	// Standing names the recorded systems that have waited on a hold ever since. Nothing has replaced their records.
	Standing []string `cbor:"5,keyasint,omitempty"`
}

const guardKey = "systems"

// NewGuard declares the guard's tables. It needs no running node.
func NewGuard(h *host.Host, db *records.DB) Guard {
	return Guard{h, records.NewTable[guardState](db, "restore", records.Indefinite, records.Kept),
		records.NewTable[history](db, "restore", records.Indefinite, records.Kept)}
}

func (g Guard) credentials(s server.System) (list []gm.Digest) {
	if s.TokenHash != (gm.Digest{}) {
		list = append(list, s.TokenHash)
	}
	if !s.Key.IsZero() {
		list = append(list, g.host.ID.Engine.Sum(s.Key.Bytes()))
	}
	for _, c := range s.Certificates {
		list = append(list, g.host.ID.Engine.Sum(c.Raw))
	}
	return list
}

// Begin notes the configured credentials during a restore.
func (g Guard) Begin(backupAt time.Time) error {
	state, _, getErr := g.table.Get([]byte(guardKey))
	systems, err := host.ReadSystems(g.host.Config)
	if err := errors.Join(getErr, err); err != nil {
		return err
	}
	modified := func(path string) bool { return host.ModifiedAfter(path, backupAt) }
	for i, s := range g.host.Config.Systems {
		list := &state.Unmodified
		if modified(host.ConfigFile(g.host.Config)) || modified(s.Key) || slices.ContainsFunc(s.Certificates, modified) {
			list = &state.Suspect
		}
		*list = append(*list, g.credentials(systems[i])...)
	}
	return g.table.Put([]byte(guardKey), state)
}

// Reconcile stores what the ledger has recorded. Call it after catching up, and before l records anything.
func (g Guard) Reconcile(ctx context.Context, l *Log) error {
	state, _, getErr := g.table.Get([]byte(guardKey))
	newest, err := l.version(ctx)
	if err := errors.Join(getErr, err, l.discard()); err != nil {
		return err
	}
	state.Recorded = snapshot{}
	for version := newest; version > 0; {
		snap, previous, err := l.read(version)
		if err != nil && !errors.Is(err, ledger.ErrArchived) {
			return err
		}
		if version == newest {
			state.Recorded, state.Suspect = snap, append(state.Suspect, state.Unmodified...)
		}
		for _, s := range snap.Systems {
			if !slices.Contains(state.Tags, s.Tag) {
				state.Tags = append(state.Tags, s.Tag)
			}
		}
		version = previous
	}
	state.Unmodified = nil
	state.Standing = nil
	for _, s := range state.Recorded.Systems {
		state.Standing = append(state.Standing, s.Name)
	}
	h, err := g.readHistory(l)
	if err != nil {
		return err
	}
	if newest > 0 { // a ledger without any snapshot has removed no system
		h.resume(state.Recorded)
	}
	return errors.Join(g.history.Put([]byte(historyKey), h), g.table.Put([]byte(guardKey), state))
}

// Filtered is a configuration after Guard.Filter, Guard.HoldFormer and Log.Limit.
type Filtered struct {
	Admitted []server.System
	Holds    []admin.RestoreHold
	// Waiting are refused only for their credentials, so their watches and queued requests continue.
	Waiting  []server.System
	Signed   admin.SystemListStatus
	Withheld []admin.WithheldEndpoint // of the admitted systems

	narrowing narrowing
	history   *history // with these systems as the current ones
	// standing are the ledger's records of systems that wait on a hold. They stay recorded, because a hold is no
	// decision: a later restore would otherwise take their current credentials for revoked.
	standing []system
}

// Filter returns the systems that may call. confirmed names a hold to end, or is empty.
func (g Guard) Filter(systems []server.System, confirmed string) (out Filtered, err error) {
	state, _, err := g.table.Get([]byte(guardKey))
	if err != nil {
		return out, fmt.Errorf("read the restored systems: %w", err)
	}
	suspects, standing := len(state.Suspect), len(state.Standing)
	for _, s := range systems {
		credentials := g.credentials(s)
		own := func(c gm.Digest) bool { return slices.Contains(credentials, c) }
		if !slices.ContainsFunc(state.Suspect, own) {
			out.Admitted = append(out.Admitted, s)
			continue
		}
		snap, err := newSnapshot([]server.System{s}, g.host.ID.Keys.LocalTag, time.Time{})
		if err != nil {
			return out, err
		}
		limited, reason := state.evaluate(s, snap.Systems[0].Tag)
		revoked := reason == admin.HoldReplaced || reason == admin.HoldRemoved
		switch {
		case reason == "" || confirmed == HoldPrefix+s.Name && !revoked:
			out.Admitted, state.Suspect = append(out.Admitted, s), slices.DeleteFunc(state.Suspect, own)
			continue
		case reason == admin.HoldNarrowed && len(limited.Scopes) > 0:
			out.Admitted = append(out.Admitted, limited)
		case reason != admin.HoldRemoved:
			out.Waiting = append(out.Waiting, limited)
		}
		out.Holds = append(out.Holds, admin.RestoreHold{Name: HoldPrefix + s.Name, Reason: reason})
	}
	out.standing = state.keepValid(out.Waiting)
	if len(state.Suspect) < suspects || len(state.Standing) < standing {
		err = g.table.Put([]byte(guardKey), state)
	}
	return out, err
}

// keepValid returns the records that still stand, and forgets those of systems that no longer wait.
func (g *guardState) keepValid(waiting []server.System) (standing []system) {
	g.Standing = slices.DeleteFunc(g.Standing, func(name string) bool {
		return !slices.ContainsFunc(waiting, func(s server.System) bool { return s.Name == name })
	})
	for _, s := range g.Recorded.Systems {
		if slices.Contains(g.Standing, s.Name) {
			standing = append(standing, s)
		}
	}
	return standing
}

// evaluate returns a system within the limits that the ledger has recorded, and why it is held, if it is.
func (g guardState) evaluate(s server.System, tag [8]byte) (limited server.System, reason admin.HoldReason) {
	limited = s
	recorded, listed := g.Recorded.find(s.Name)
	if listed {
		limited.Scopes = slices.DeleteFunc(slices.Clone(s.Scopes),
			func(scope server.Scope) bool { return !slices.Contains(recorded.Scopes, scope) })
		limited.Expires = time.Unix(min(s.Expires.Unix(), recorded.Expires), 0).UTC()
		limited.Rate, limited.Unit = min(s.Rate, recorded.Rate), recorded.Unit
		limited = keepEndpoints(limited,
			func(e exchange.Endpoint) bool { return slices.Contains(recorded.Endpoints, tagOf(e)) })
	}
	switch {
	case !slices.Contains(g.Tags, tag):
		reason = admin.HoldUnrecorded
	case !listed:
		reason = admin.HoldRemoved
	case recorded.Tag != tag:
		reason = admin.HoldReplaced
	case len(limited.Scopes) < len(s.Scopes) || recorded.Expires < s.Expires.Unix() || limited.Rate != s.Rate ||
		limited.Unit != s.Unit || len(limited.Endpoints) < len(s.Endpoints):
		reason = admin.HoldNarrowed
	}
	return limited, reason
}
