package metrics

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"sync"
	"time"

	"xinqiao/exchange/internal/core/overview"
	"xinqiao/ledger/durable"
)

// The indices of a node's two roles.
const (
	requesterRole = iota
	holderRole
)

// A Day counts the exchanges of the last 24 hours for the node's report. It keeps the counts in a file, so that a
// restart does not hide failures. It counts nothing before Open.
type Day struct {
	mu      sync.Mutex
	path    string
	clock   func() time.Time
	counts  dayCounts
	unsaved bool
}

type dayCounts struct {
	Since  time.Time                   `json:"since"`
	Hours  map[int64][2]overview.Tally `json:"hours"` // by the hour's start in Unix seconds, and by role
	InARow [2]int                      `json:"inARow"`
	// Denials counts this department's requests since the last one that was permitted. Next is the index after the
	// last entry that it has seen, because a start delivers recent entries again.
	Denials    int       `json:"denials"`
	LastDenial time.Time `json:"lastDenial"`
	Next       uint64    `json:"next"`
}

// Open continues from the counts in a file. If it cannot read them, it returns the error and starts anew.
func (d *Day) Open(path string, clock func() time.Time) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.path = path
	d.clock = clock
	d.counts = dayCounts{Since: clock(), Hours: map[int64][2]overview.Tally{}}
	file, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	var stored dayCounts
	if err := json.Unmarshal(file, &stored); err != nil {
		return err
	}
	if stored.Hours != nil {
		d.counts = stored
	}
	return nil
}

func (d *Day) count(role int, succeeded bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.clock == nil {
		return
	}
	hour := d.clock().Truncate(time.Hour).Unix()
	tallies := d.counts.Hours[hour]
	tallies[role].Total++
	if succeeded {
		d.counts.InARow[role] = 0
	} else {
		tallies[role].Failed++
		d.counts.InARow[role]++
	}
	d.counts.Hours[hour] = tallies
	d.unsaved = true
}

// NoteDecision notes the ledger's entry about a request of this department. Every member sees whether it was denied.
func (d *Day) NoteDecision(index uint64, at time.Time, denied bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if index < d.counts.Next {
		return
	}
	d.counts.Next = index + 1
	d.unsaved = true
	if !denied {
		d.counts.Denials = 0
		return
	}
	d.counts.Denials++
	d.counts.LastDenial = at
}

// forget drops the hours that ended over a day ago, or that a wrong clock has put in the future. It returns the
// start of those that are left.
func (d *Day) forget() time.Time {
	now := d.clock()
	first := now.Add(-24 * time.Hour).Truncate(time.Hour)
	maps.DeleteFunc(d.counts.Hours, func(hour int64, _ [2]overview.Tally) bool {
		return hour < first.Unix() || hour > now.Add(time.Hour).Unix()
	})
	return first
}

// Calls returns the counts.
func (d *Day) Calls() overview.Calls {
	d.mu.Lock()
	defer d.mu.Unlock()
	since := d.forget()
	if d.counts.Since.After(since) && !d.counts.Since.After(d.clock()) {
		since = d.counts.Since
	}
	var sums [2]overview.Tally
	for role := range sums {
		for _, tallies := range d.counts.Hours {
			sums[role].Total += tallies[role].Total
			sums[role].Failed += tallies[role].Failed
		}
		sums[role].InARow = min(d.counts.InARow[role], sums[role].Failed)
	}
	calls := overview.Calls{Since: since, Asked: sums[requesterRole], Answered: sums[holderRole]}
	if d.clock().Sub(d.counts.LastDenial) < 24*time.Hour {
		calls.DeniedInARow = d.counts.Denials
	}
	return calls
}

// Save writes the counts if they have changed. Exchanges do not wait for the disk.
func (d *Day) Save() error {
	d.mu.Lock()
	d.forget()
	file, err := json.Marshal(d.counts)
	unsaved := d.unsaved
	d.unsaved = false
	d.mu.Unlock()
	if err != nil || !unsaved {
		return err
	}
	err = durable.Replace(d.path, 0o600, durable.Bytes(file), nil)
	if err != nil {
		d.mu.Lock()
		d.unsaved = true
		d.mu.Unlock()
	}
	return err
}
