//go:build long && linux

package failover

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/testkit/wait"
	"xinqiao/ledger"
)

// checkWrites reads every acknowledged write back. The load has stopped.
func (l *load) checkWrites(t *testing.T) {
	var lost atomic.Int64
	var readers sync.WaitGroup
	writes := slices.Clone(l.writes)
	for part := range slices.Chunk(writes, len(writes)/8+1) {
		readers.Go(func() {
			for _, readBack := range part {
				if err := readBack(); err != nil {
					lost.Add(1)
					t.Error(err)
				}
			}
		})
	}
	readers.Wait()
	t.Logf("%d of %d acknowledged writes lost", lost.Load(), len(writes))
}

// checkEntries checks that retries have added no access and no consent to those that callers were told of.
func (l *load) checkEntries(t *testing.T) {
	unmatched, known := maps.Clone(l.accesses), maps.Clone(l.consents)
	registered := map[string]uint64{}
	for _, r := range l.readLedger(t) {
		switch a, f := r.Entry.Access, r.Entry.Fact; {
		case r.Leaf.Result != ledger.Committed:
		case a != nil && a.Outcome != exchange.Refused:
			if !unmatched[r.Index] {
				t.Errorf("no caller got the response of access %d, from %s at %v", r.Index, a.Holder, r.Leaf.At())
			}
			delete(unmatched, r.Index)
			known[a.Basis.At(ledger.SlotAuthority).Key] = true // a case registers its own
		case f != nil && f.Type == ledger.FactAuthority && f.Action == ledger.Set:
			registered[f.Key] = r.Index
		}
	}
	for id, index := range registered {
		if !known[id] {
			t.Errorf("no caller knows the consent in entry %d, at %v", index, l.entries[index].Leaf.At())
		}
	}
	if len(unmatched) > 0 {
		t.Errorf("responses without an access entry: %v", unmatched)
	}
	t.Logf("%d responses and %d consents compared with %d entries", len(l.accesses), len(registered), len(l.entries))
}

// checkEvents checks that the consumer got the journal in order, with one event for each write that causes one.
func (l *load) checkEvents(t *testing.T) {
	wait.For(t, "the consumer has every event once", func() (err error) {
		check(t, l.consumeEvents())
		received := map[event]int{}
		for _, e := range l.events {
			received[event{e.Type, e.Ref}]++
		}
		for _, e := range l.due {
			err = errors.Join(err, expect(fmt.Sprint("events ", e), received[e], 1, nil))
		}
		return err
	})
	journal, _, err := l.readEvents(l.requester, "")
	check(t, err)
	for i, e := range l.events {
		if i >= len(journal) || journal[i].ID != e.ID {
			t.Fatalf("the journal differs from what the consumer received at event %d: %+v", i, e)
		}
	}
	t.Logf("%d events received, none skipped or repeated", len(l.events))
}

// checkEvidence proves both pairs' ledgers, with their details, by the trust file of the bootstrap.
func (c *cluster) checkEvidence(t *testing.T) {
	for _, p := range c.pairs() {
		file := filepath.Join(t.TempDir(), "evidence.zip")
		run(t, filepath.Join(c.bin, "xinqiao"), "ledger", "export", "--config", c.awaitPaired(t, p).Config, "--details",
			"--out", file)
		report := run(t, filepath.Join(c.bin, "xqverify"), file, "--lang", "en",
			"--trust", filepath.Join(c.Dir, "trust.json"))
		t.Logf("%s: %s", p.dept, regexp.MustCompile(`PROVEN.*`).FindString(report))
	}
}

// checkForks must also run before a directory is removed.
func (c *cluster) checkForks(t *testing.T) {
	if files := must(filepath.Glob(filepath.Join(c.Dir, "*", "data", "forks", "*")))(t); len(files) > 0 {
		t.Fatalf("fork files: %v", files)
	}
}

// checkLogs looks for other ends of a process than the trials' own.
func (c *cluster) checkLogs(t *testing.T) {
	fatal := regexp.MustCompile(`(?m)^(panic|fatal error).*|^.*(the node must stop|panic).*`)
	for _, pattern := range []string{"*" + earlierLogs, "*/node.log"} {
		for _, file := range must(filepath.Glob(filepath.Join(c.Dir, pattern)))(t) {
			if line := fatal.Find(must(os.ReadFile(file))(t)); line != nil {
				t.Errorf("%s: %s", file, line)
			}
		}
	}
}
