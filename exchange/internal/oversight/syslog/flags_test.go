package syslog

import (
	"bytes"
	"slices"
	"testing"

	"xinqiao/crypto/canon"
	"xinqiao/exchange/internal/oversight/detect"
	"xinqiao/ledger"
	"xinqiao/policy/misuse"
)

func flagWith(id byte, rules ...misuse.Rule) detect.Summary {
	s := detect.Summary{ID: ledger.ID{id}, Dept: "gongan", Entries: 3}
	for _, rule := range rules {
		s.Reasons = append(s.Reasons, misuse.Reason{Rule: rule})
	}
	return s
}

func TestFlagsAcrossRestarts(t *testing.T) {
	s := newSite(t)
	first := flagWith(9, misuse.OffHours)
	grown := flagWith(9, misuse.BulkReads, misuse.OffHours)
	earlier := flagWith(1, misuse.Dormant)
	for _, step := range []struct {
		name         string
		flags        []detect.Summary
		delivered    bool
		events, kept int
	}{
		{"collector down", []detect.Summary{first}, false, 1, 0},
		{"collector back", []detect.Summary{first}, true, 1, 1},
		{"change not stored yet", []detect.Summary{flagWith(9)}, true, 0, 1},
		{"further rule", []detect.Summary{grown}, true, 1, 1},
		{"host with a slower clock", []detect.Summary{earlier, grown}, true, 1, 2},
		{"expiry", []detect.Summary{earlier}, true, 0, 1},
	} {
		s.cfg.Flags = slices.Values(step.flags)
		f := New(s.cfg)
		ok(t, f.loadFlags())
		b := batch{Config: s.cfg, limit: minBatch}
		changed := b.addFlags(f.sent)
		if step.delivered {
			ok(t, f.commit(b.cursor, changed))
		}
		ok(t, f.loadFlags())
		if b.count != step.events || len(f.sent) != step.kept {
			t.Errorf("%s: sent %s, and kept %v", step.name, b.frames, f.sent)
		}
	}
}

func TestCursorKeepsItsEncoding(t *testing.T) {
	c := cursor{1, 2, 3, 4, 5}
	if got := canon.MustMarshal(progress{cursor: c}); !bytes.Equal(got, canon.MustMarshal(c)) {
		t.Errorf("%x", got)
	}
}
