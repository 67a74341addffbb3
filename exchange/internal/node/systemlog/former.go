package systemlog

import (
	"bytes"
	"reflect"
	"slices"
	"time"

	"xinqiao/crypto/canon"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/server"
	"xinqiao/ledger"
)

// A history is every state that the department's systems have had. It tells an edit of the configuration from an older
// copy, which gives back something that was taken away. It is kept in the records, so it works without a quorum.
type history struct {
	Current []knownSystem `cbor:"1,keyasint,omitempty"`
	All     []knownSystem `cbor:"2,keyasint,omitempty"` // each state once, including Current
	Version uint64        `cbor:"3,keyasint"`           // All has the ledger's snapshots up to this one
}

type knownSystem struct {
	Record system `cbor:"1,keyasint"`
	// Credentials is empty for a state that is known only from the ledger, which has one tag for all of them.
	Credentials []gm.Digest `cbor:"2,keyasint,omitempty"`
}

const historyKey = "systems-history"

func (k knownSystem) has(credential gm.Digest) bool {
	return slices.Contains(k.Credentials, credential)
}

// needsBoth is api.System.NeedsBoth.
func (k knownSystem) needsBoth() bool {
	return len(k.Record.Credentials) > 1 && slices.Contains(k.Record.Credentials, "certificate")
}

func (g Guard) describe(s server.System) (knownSystem, error) {
	snap, err := newSnapshot([]server.System{s}, g.host.ID.Keys.LocalTag, time.Time{})
	if err != nil {
		return knownSystem{}, err
	}
	if s.Signed { // its token is not accepted
		s.TokenHash = gm.Digest{}
	}
	return knownSystem{snap.Systems[0], g.credentials(s)}, nil
}

// readHistory returns the stored history, with the snapshots that the ledger has got since.
func (g Guard) readHistory(l *Log) (history, error) {
	h, found, err := g.history.Get([]byte(historyKey))
	if err != nil {
		return h, err
	}
	fact := g.host.Ledger.AppliedFact(ledger.FactSystems, g.host.Config.Department)
	err = host.EachVersion(g.host.Ledger, fact, h.Version, func(f *ledger.Fact) error {
		var snap snapshot
		err := canon.Unmarshal(f.Content, &snap)
		for _, s := range snap.Systems {
			h.add(knownSystem{Record: s})
		}
		return err
	})
	if err != nil { // a node with a damaged ledger must start, to be inspected
		g.host.Log.Warn("failed to read the earlier calling systems from the ledger", "err", err)
	} else {
		h.Version = max(h.Version, fact.Ref().Version)
	}
	if found {
		return h, nil
	}
	last, err := l.last()
	h.resume(last)
	return h, err
}

func (h *history) add(k knownSystem) {
	i := slices.IndexFunc(h.All, func(other knownSystem) bool {
		return other.Record.Name == k.Record.Name && len(k.Record.changedFields(other.Record)) == 0
	})
	if i < 0 {
		h.All = append(h.All, k)
	} else if len(k.Credentials) > 0 {
		h.All[i] = k
	}
}

// resume makes the systems of a snapshot the current ones.
func (h *history) resume(snap snapshot) {
	h.Current = nil
	for _, s := range snap.Systems {
		k := knownSystem{Record: s}
		for _, other := range h.All {
			if other.Record.Tag == s.Tag && len(other.Credentials) > 0 {
				k.Credentials = other.Credentials
			}
		}
		h.Current = append(h.Current, k)
	}
}

// current returns the current state of a configured system, which may have been renamed.
func (h *history) current(k knownSystem) (knownSystem, bool) {
	i := slices.IndexFunc(h.Current, func(now knownSystem) bool { return now.Record.Name == k.Record.Name })
	if i < 0 {
		i = slices.IndexFunc(h.Current,
			func(now knownSystem) bool { return slices.ContainsFunc(k.Credentials, now.has) })
	}
	if i < 0 {
		return knownSystem{}, false
	}
	return h.Current[i], true
}

// hasFormerCredentials reports whether a configured system would accept a caller who has been shut out.
func (h *history) hasFormerCredentials(k knownSystem) bool {
	now, _ := h.current(k)
	if now.Record.Tag == k.Record.Tag {
		return false
	}
	added := slices.DeleteFunc(slices.Clone(k.Credentials), now.has)
	return slices.ContainsFunc(h.All, func(earlier knownSystem) bool {
		if earlier.Record.Tag == k.Record.Tag {
			return len(added) > 0 || now.needsBoth() && !k.needsBoth()
		}
		return slices.ContainsFunc(added, earlier.has)
	})
}

// withoutFormerRights returns a configured system without the rights that it once had and has lost. New rights stay.
func (h *history) withoutFormerRights(s server.System, k knownSystem) server.System {
	current, listed := h.current(k)
	if !listed {
		return s
	}
	now := current.Record
	for _, earlier := range h.All {
		was := earlier.Record
		if was.Name != s.Name {
			continue
		}
		s.Scopes = slices.DeleteFunc(slices.Clone(s.Scopes), func(scope server.Scope) bool {
			return slices.Contains(was.Scopes, scope) && !slices.Contains(now.Scopes, scope)
		})
		if s.Expires.Unix() == was.Expires && was.Expires > now.Expires {
			s.Expires = time.Unix(now.Expires, 0).UTC()
		}
		if s.Rate == was.Rate {
			s.Rate = min(s.Rate, now.Rate)
		}
		if s.Unit == was.Unit {
			s.Unit = now.Unit
		}
		s = keepEndpoints(s, func(e exchange.Endpoint) bool {
			return !slices.Contains(was.Endpoints, tagOf(e)) || slices.Contains(now.Endpoints, tagOf(e))
		})
	}
	return s
}

// HoldFormer holds the admitted systems that would get back credentials or rights. confirmed names a hold to end, or
// is empty. Pass the result to Remember once it is in effect.
func (g Guard) HoldFormer(l *Log, in Filtered, confirmed string) (Filtered, error) {
	h, err := g.readHistory(l)
	if err != nil {
		return in, err
	}
	last, err := l.last()
	if err != nil {
		return in, err
	}
	out := in
	out.Admitted = nil
	var next []knownSystem
	for _, s := range in.Admitted {
		limited, k, reason, err := g.compare(&h, s, confirmed == HoldPrefix+s.Name)
		if err != nil {
			return in, err
		}
		named := func(hold admin.RestoreHold) bool { return hold.Name == HoldPrefix+s.Name }
		if reason != "" && !slices.ContainsFunc(out.Holds, named) {
			out.Holds = append(out.Holds, admin.RestoreHold{Name: HoldPrefix + s.Name, Reason: reason})
		}
		if reason == "" || reason == admin.HoldNarrowed && len(limited.Scopes) > 0 {
			out.Admitted = append(out.Admitted, limited)
			next = append(next, k)
			continue
		}
		if _, replaced := h.current(k); replaced { // a removed system's watches and queued requests stay ended
			out.Waiting = append(out.Waiting, limited)
		}
		if recorded, listed := last.find(s.Name); listed {
			out.standing = append(out.standing, recorded)
		}
	}
	for _, now := range h.Current { // a hold is no decision, so the current configuration needs no confirmation
		if slices.ContainsFunc(out.Waiting, func(s server.System) bool { return s.Name == now.Record.Name }) {
			next = append(next, now)
		}
	}
	h.Current = next
	for _, k := range next {
		h.add(k)
	}
	out.history = &h
	return out, nil
}

// compare returns what is left of a configured system, its description, and why it is held, if it is.
func (g Guard) compare(h *history, s server.System, confirmed bool) (server.System, knownSystem, admin.HoldReason, error) {
	wanted, err := g.describe(s)
	if err != nil || confirmed {
		return s, wanted, "", err
	}
	limited := h.withoutFormerRights(s, wanted)
	left, err := g.describe(limited)
	switch {
	case h.hasFormerCredentials(wanted):
		return limited, left, admin.HoldFormer, err
	case len(left.Record.changedFields(wanted.Record)) > 0:
		return limited, left, admin.HoldNarrowed, err
	}
	return s, wanted, "", err
}

// Unchanged returns only those admitted systems that are in effect already. It replaces HoldFormer if that fails.
func (f Filtered) Unchanged(inEffect []server.System) Filtered {
	admitted := f.Admitted
	f.Admitted = nil
	for _, s := range admitted {
		if slices.ContainsFunc(inEffect, func(other server.System) bool { return reflect.DeepEqual(s, other) }) {
			f.Admitted = append(f.Admitted, s)
		} else {
			f.Waiting = append(f.Waiting, s)
		}
	}
	return f
}

// Remember stores the systems that are in effect now.
func (g Guard) Remember(f Filtered) error {
	if f.history == nil {
		return nil
	}
	stored, found, err := g.history.Get([]byte(historyKey))
	if err != nil || found && bytes.Equal(canon.MustMarshal(stored), canon.MustMarshal(*f.history)) {
		return err
	}
	return g.history.Put([]byte(historyKey), *f.history)
}
