package approval

import (
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/policy/rule"
)

// A recentChange is the last reading of a kind. Most pages need one, and a large department's takes a second.
type recentChange struct {
	inputs inputs
	at     time.Time
	change Change
}

// inputs are what a reading depends on, besides the time.
type inputs struct {
	files                    gm.Digest
	baseline, member, serial uint64
	members, struck          int
	inForce                  bool
}

// readCurrent returns the change that the files of a kind make. The caller holds s.files.
func (s *Service) readCurrent(kind rule.Kind, snapshot governance.Snapshot) Change {
	held := snapshot.Rules.Bundles[kind]
	files, unreadable := s.cfg.Drafts.Fingerprint(kind)
	in := inputs{files: files, baseline: snapshot.Baseline, member: snapshot.Member(s.cfg.Self).Version,
		serial: held.Serial, members: len(snapshot.Members), struck: len(held.Struck),
		inForce: held.Content != nil}
	now := s.cfg.Clock()
	if last, ok := s.recent[kind]; ok && unreadable == nil && last.inputs == in && last.freshAt(now) {
		return last.change
	}
	c := Change{Kind: kind}
	if err := s.read(&c, snapshot); err != nil {
		return Change{Kind: kind, Stage: Broken, Problem: err}
	}
	// The reading is kept only if no file has changed under it.
	if after, err := s.cfg.Drafts.Fingerprint(kind); err == nil && after == files {
		s.recent[kind] = recentChange{in, now, c}
	}
	return c
}

// freshAt bounds the age of a reading: its deadlines pass, and an unsigned change is dated when it is read.
func (r recentChange) freshAt(now time.Time) bool {
	limit := time.Hour
	if r.change.Stage == Unsigned {
		limit = time.Minute
	}
	age := now.Sub(r.at)
	return age >= 0 && age < limit && (r.change.Due.IsZero() || now.Before(r.change.Due))
}
