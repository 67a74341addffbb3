package table

import (
	"strconv"

	"xinqiao/exchange"
)

// Completeness is what a table itself shows of being only a part of its register. The zero value shows nothing, which
// does not prove that the table is whole. Its messages quote no data cell.
type Completeness struct {
	Rows int // without totals
	// StatedRows is a count of rows or people that the file states, and that its rows do not reach. StatedCount is
	// such a figure that may count something else.
	StatedRows, StatedCount int
	// Pages, StatedPages and Truncated are as in Layout. LastPage is the highest page number.
	Pages, StatedPages, LastPage int
	Truncated                    bool
	// TotalLine has a total that exceeds the sum of its rows in TotalColumn.
	TotalLine   int
	TotalColumn string
	// FirstSerial is the lowest serial number (序号), and MissingSerials counts those that are skipped after it.
	FirstSerial, MissingSerials int
	// Round is set if the rows are as many as an export's usual limit, and no stated count confirms them.
	Round bool
	// Counted is set if the file states how many rows it has.
	Counted bool `json:",omitempty"`
}

// Missing returns the file's own statement that rows are missing, or nil.
func (c Completeness) Missing() *exchange.Message {
	switch {
	case c.Pages > 0 && c.Pages < c.StatedPages:
		return exchange.Messagef("the file has %s of its %s pages", count(c.Pages), count(c.StatedPages))
	case c.Truncated:
		return exchange.Messagef("the file says that it shows only a part of the rows")
	case c.StatedRows > 0:
		return exchange.Messagef("the file states %s rows, but has %s", count(c.StatedRows), count(c.Rows))
	}
	return nil
}

// Doubts returns the signs that rows may be missing. A whole table can have them too, so a person must decide.
func (c Completeness) Doubts() (doubts []*exchange.Message) {
	if c.StatedCount > 0 {
		doubts = append(doubts, exchange.Messagef("a title or totals row counts %s, but the file has %s rows",
			count(c.StatedCount), count(c.Rows)))
	}
	if c.TotalLine > 0 {
		doubts = append(doubts, exchange.Messagef("the total of column %s on line %s exceeds the sum of its rows",
			c.TotalColumn, count(c.TotalLine)))
	}
	if last := max(c.LastPage, c.StatedPages); last > max(c.Pages, 1) && (c.Pages == 0 || c.StatedPages == 0) {
		doubts = append(doubts, exchange.Messagef("the file mentions %s pages, but has page numbers for %s",
			count(last), count(c.Pages)))
	}
	if c.FirstSerial > 1 {
		doubts = append(doubts, exchange.Messagef("the serial numbers start at %s", count(c.FirstSerial)))
	}
	if c.MissingSerials > 0 {
		doubts = append(doubts, exchange.Messagef("the serial numbers have gaps (%s missing)", count(c.MissingSerials)))
	}
	if c.Round {
		doubts = append(doubts, exchange.Messagef("the file has exactly %s rows, a usual limit of exports",
			count(c.Rows)))
	}
	return doubts
}

// count keeps a message's argument the same after a trip through JSON, which has no integers.
func count(n int) string { return strconv.Itoa(n) }

// isRound reports whether an export's limit could have left so many rows. Some limits include the header.
func isRound(rows int) bool {
	return rows == 500 || rows > 0 && rows%1000 == 0 || (rows+1)%5000 == 0 || rows == 1<<16-1 || rows == 1<<20-1
}
