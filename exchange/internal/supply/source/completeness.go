package source

import (
	"slices"
	"strconv"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/internal/supply/table"
)

// unacceptedSigns returns the signs of a partial export that the owner has not accepted. A register whose serial
// numbers have had gaps in an accepted load will always have them.
func unacceptedSigns(size LoadSize, last acceptedRows) table.Completeness {
	if size.load == nil || last.ByOwner && last.Rows == size.Rows {
		return table.Completeness{}
	}
	c := size.load.Completeness
	if last.Peak > size.Rows { // the export has no limit there
		c.Round = false
	}
	if last.SerialGaps {
		c.FirstSerial = 0
		c.MissingSerials = 0
	}
	return c
}

func (s LoadSize) hasSerialGaps() bool {
	return s.load != nil && (s.load.Completeness.FirstSerial > 1 || s.load.Completeness.MissingSerials > 0)
}

// partialExport returns why an export is held as a part of its register, or nil.
func (m *Mapping) partialExport(size LoadSize, last acceptedRows) *exchange.Message {
	c := unacceptedSigns(size, last)
	if missing := c.Missing(); missing != nil {
		return m.withRemedy(missing, size)
	}
	if doubts := c.Doubts(); len(doubts) > 0 {
		return m.withRemedy(doubts[0], size)
	}
	return nil
}

func (m *Mapping) withRemedy(sign *exchange.Message, size LoadSize) *exchange.Message {
	return exchange.Messagef("%v: export all rows, or if the file is whole, run xinqiao source accept %s --rows %s",
		sign, m.Item, strconv.Itoa(size.Rows))
}

// withDoubts adds the open questions about an export's completeness to its report. They depend on what the owner has
// accepted, so they are not cached with the index.
func (m *Mapping) withDoubts(r quality.Report, size LoadSize) quality.Report {
	if r.Profile == nil || size.load == nil {
		return r
	}
	shown := *r.Profile
	shown.Doubts = slices.Clip(shown.Doubts)
	last, _ := m.counts.get(m.Item)
	doubts := unacceptedSigns(size, last).Doubts()
	if len(doubts) > 0 {
		doubts = doubts[1:] // the hold reports the first
	}
	for _, doubt := range doubts {
		shown.Doubts = append(shown.Doubts, m.withRemedy(doubt, size))
	}
	for _, sheet := range size.load.UnreadSheets {
		shown.Doubts = append(shown.Doubts, exchange.Messagef("sheet %s has identifiers and is not read: "+
			"give it the same header and list it under sheets in the contract, or list it under ignored_sheets", sheet))
	}
	r.Profile = &shown
	return r
}

// CompleteReport adds to a source's report what the item's configuration and reference show.
func (m *Mapping) CompleteReport(r quality.Report, now time.Time) quality.Report {
	r.Uncovered = slices.Concat(r.Uncovered, m.uncoveredKinds())
	reference, _ := m.counts.get(m.Item)
	r.Uncompared = r.Scanned && reference.Sealed != nil && reference.profile == nil && reference.err == nil
	return m.withAge(r, now)
}
