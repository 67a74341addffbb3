package bench

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"path/filepath"
	"runtime"
	"slices"
	"sync/atomic"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/index"
)

// SearchReport is what it costs to search the ledger of one node that is a party to every access.
type SearchReport struct {
	Entries      int     `json:"entries"`
	IndexSeconds float64 `json:"index_s"`        // to build the index from the ledger
	IndexHeapMiB float64 `json:"index_heap_mib"` // after building it; searches add a bounded cache
	IndexDiskMiB float64 `json:"index_disk_mib"`
	LoadSeconds  float64 `json:"load_s"`  // to open the stored index at a start
	Subject      Spread  `json:"subject"` // a page of 50 rows
	Operator     Spread  `json:"operator"`
	Authority    Spread  `json:"authority"`
	DeptHour     Spread  `json:"department_hour"`
	Facets       Spread  `json:"facets"` // how all entries fall among departments, outcomes, kinds and purposes
}

// Spread is how long the same thing takes, in milliseconds.
type Spread struct {
	P50 float64 `json:"p50_ms"`
	P99 float64 `json:"p99_ms"`
	CPU float64 `json:"cpu_ms"` // mean processor time, which other work on the machine changes less
}

// What the generated accesses are about.
const (
	perPerson   = 20
	perOperator = 500
	apart       = 30 * time.Second // so that a million take a year
)

// Search fills one node's ledger and searches it: the stored index and, for each row of a page,
// the ledger on disk, which knows whether its detail was erased. What a node also does, is left out:
// it records a search for a person, and unseals the details when it builds the index.
func Search(ctx context.Context, o SizeOptions) (r SearchReport, err error) {
	s, err := fill(ctx, filepath.Join(o.Dir, "ledger.db"), o.Entries, &SizeReport{}, o.Progress)
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, s.close()) }()
	if err := s.close(); err != nil {
		return r, err
	}
	o.Progress("indexing")
	x, err := s.buildIndex(ctx, filepath.Join(o.Dir, "index"), &r)
	if err != nil {
		return r, err
	}
	r.Entries = o.Entries
	o.Progress("searching")
	size := s.Ledger.Size()
	for _, of := range []struct {
		to    *Spread
		times int
		query func(at uint64) exchange.LedgerQuery
	}{
		{&r.Subject, 2000, func(at uint64) exchange.LedgerQuery { return exchange.LedgerQuery{Subject: about(at).Subject} }},
		{&r.Operator, 2000, func(at uint64) exchange.LedgerQuery { return exchange.LedgerQuery{Operator: about(at).Operator} }},
		{&r.Authority, 2000, func(at uint64) exchange.LedgerQuery { return exchange.LedgerQuery{Authority: about(at).Authority} }},
		{&r.DeptHour, 2000, func(at uint64) exchange.LedgerQuery {
			return exchange.LedgerQuery{Dept: depts()[at%3], From: dated(at).Add(-time.Hour), To: dated(at)}
		}},
	} {
		if *of.to, err = spread(ctx, of.times, func() error { return s.search(x, of.query(size/2+rand.Uint64N(size/2))) }); err != nil {
			return r, err
		}
	}
	r.Facets, err = spread(ctx, 200, func() error {
		if n := x.Count(exchange.LedgerQuery{}); uint64(n.Rows) != size {
			return fmt.Errorf("%d of %d entries are counted", n.Rows, size)
		}
		return nil
	})
	return r, err
}

// buildIndex opens the ledger, indexes it, and returns the index as a start finds it.
func (s *single) buildIndex(ctx context.Context, dir string, r *SearchReport) (*index.Index, error) {
	keys := s.realm.parties[depts()[0]].keys
	config := index.Config{Dir: dir, Engine: gm.Emmansun(), Ledger: s,
		Seal:   func(b []byte) ([]byte, error) { return keys.SealLocal("index", nil, b) },
		Unseal: func(b []byte) ([]byte, error) { return keys.OpenLocal("index", nil, b) }}
	before, began := heap(), time.Now()
	x, _, err := index.Load(config)
	if err != nil {
		return nil, err
	}
	var listed atomic.Uint64
	s.told = func(leaves []ledger.VerifiedLeaf) {
		for _, l := range leaves {
			list(x, l.Index, l.Entry, l.Hash)
			listed.Store(l.Index + 1)
		}
	}
	if err := s.open(); err != nil {
		return nil, err
	}
	for listed.Load() < s.Size() {
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(time.Millisecond):
		}
	}
	if err := x.Commit(s.Size(), nil); err != nil {
		return nil, err
	}
	r.IndexSeconds, r.IndexHeapMiB = time.Since(began).Seconds(), heap()-before
	err = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && !info.IsDir() {
			r.IndexDiskMiB += float64(info.Size()) / (1 << 20)
		}
		return err
	})
	began = time.Now()
	loaded, _, loadErr := index.Load(config)
	r.LoadSeconds = time.Since(began).Seconds()
	return loaded, errors.Join(err, loadErr)
}

// search finds a page as a node shows it.
func (s *single) search(x *index.Index, q exchange.LedgerQuery) error {
	rows, _, err := x.Search(q)
	if err == nil && len(rows) == 0 {
		err = fmt.Errorf("nothing is found by %+v", q)
	}
	if err == nil {
		_, err = s.Erasures(rows)
	}
	return err
}

// about makes up the detail of an entry.
func about(at uint64) index.Detail {
	return index.Detail{Subject: fmt.Sprint("person ", at/perPerson), Item: exchange.Item(fmt.Sprint("class/item-", at%40)), Purpose: exchange.Purpose(fmt.Sprint("purpose-", at%7)),
		Case: exchange.Case(fmt.Sprint("C-", at/3)), Operator: exchange.Operator(fmt.Sprint("op-", at/perOperator)), Authority: fmt.Sprintf("%032x", at/3),
		Views: []exchange.View{{Field: "state", Mode: exchange.Value}}}
}

// dated spreads the entries, all of which were made just now, over time.
func dated(at uint64) time.Time {
	return time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC).Add(time.Duration(at) * apart)
}

// list puts an entry into the index with its detail.
func list(x *index.Index, at uint64, e ledger.Entry, hash gm.Digest) {
	row := exchange.LedgerRow{Index: at, Entry: e.ID.String(), Kind: e.Name(), Result: ledger.Committed.String(), Time: dated(at), Author: e.Author, Leaf: fmt.Sprintf("%x", hash)}
	if a := e.Access; a != nil {
		row.Holder, row.Requester, row.Class, row.Outcome = a.Holder, a.Requester, a.Class, a.Outcome
	}
	x.Add(row)
	if e.Access != nil {
		x.Open(e.Author, row.Entry, about(at))
	}
}

// spread does something so many times.
func spread(ctx context.Context, times int, do func() error) (Spread, error) {
	took, cpu := make([]time.Duration, times), processCPU()
	for i := range took {
		began := time.Now()
		if err := errors.Join(do(), ctx.Err()); err != nil {
			return Spread{}, err
		}
		took[i] = time.Since(began)
	}
	cpu = (processCPU() - cpu) / time.Duration(times)
	slices.Sort(took)
	ms := func(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }
	return Spread{P50: ms(took[times/2]), P99: ms(took[times*99/100]), CPU: ms(cpu)}, nil
}

// heap is what the process keeps in memory, in MiB.
func heap() float64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc) / (1 << 20)
}
