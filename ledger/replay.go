package ledger

import "xinqiao/exchange"

// This file has every question that the ledger asks about a required feature. History is replayed by the rules of its
// time, so the entries from before a feature must keep their results. A ledger in upgrade mode is still in that time.

// enabled reports whether f's entry has been applied. What Apply does may depend on it: all replicas see it at the
// same index.
func (s *State) enabled(f Feature) bool { return s.facts.get(FactFeature, f.Key()) != nil }

// hasLiveLimits reports whether the limits of quota.go apply, instead of the lifetime limits of room.go.
func (s *State) hasLiveLimits() bool { return s.enabled(FeatureLiveLimits) }

// startsLists reports whether the leaf enabled FeatureLiveLimits.
func (n newLeaf) startsLists() bool {
	return n.created && n.fact.Type == FactFeature && n.fact.Key == FeatureLiveLimits.Key()
}

// HasStrikeRoom reports whether so many more digests may be struck off a roster.
func (v *View) HasStrikeRoom(roster *Fact, digests int) bool {
	return v.state.hasLiveLimits() || len(roster.Struck)+digests <= MaxStruck
}

// checksRoots reports whether a document in parts is refused while the ledger lacks the part that is its root.
func (s *State) checksRoots() bool { return s.enabled(FeatureParts) }

// takesLateRenewals reports whether an expired key may sign its own renewal.
func (s *State) takesLateRenewals() bool { return s.enabled(FeatureRenewals) }

// enablesRenewals reports whether e is the one entry that an expired authority may sign to make that possible.
func (e Entry) enablesRenewals() bool {
	return e.Author == exchange.Authority && e.Fact != nil && e.Fact.Type == FactFeature &&
		e.Fact.Key == FeatureRenewals.Key()
}

// chainsFramesAt reports whether the second engine may check the frame at an index through a later frame of its chain.
func (s *State) chainsFramesAt(index uint64) bool {
	feature := s.facts.get(FactFeature, FeatureFrameChains.Key())
	return feature != nil && feature.Version <= index
}

// chainsNewFrames is chainsFramesAt for a frame that is about to be proposed.
func (l *Ledger) chainsNewFrames() bool { return l.Enabled(FeatureFrameChains) }
