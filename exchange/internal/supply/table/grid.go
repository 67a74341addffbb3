package table

import (
	"math"
	"slices"
)

// grid holds the current row of a sheet or an HTML table, and the merged ranges that reach it.
type grid struct {
	line        int
	cells       []string
	size, total int          // bytes in the current row, and in all so far
	offset      func() int64 // bytes of markup so far
	pending     []span       // by first row
	active      []merge
}

// merge is the first column of a merged range that spans several rows.
type merge struct {
	column, top, bottom int
	value, marker       string // marker as in badCell
	paint               paint
}

// span is a merge that the scanner has not reached yet.
type span struct{ column, top, bottom int32 }

// grow counts a cell against the limits of its row and its sheet.
func (g *grid) grow(text string) error {
	if g.size += stringSize + len(text); g.size > maxText {
		return tooLarge("a row of more than 2 MiB")
	} else if g.total += len(text); g.total > maxSheetText {
		return tooLarge("more than 1 GiB of text on a sheet")
	} else if int64(g.total) > 4*maxText+maxExpansion*g.offset() {
		return tooLarge("long text that too many cells repeat")
	}
	return nil
}

// cell returns a cell of the current row, which it extends as needed.
func (g *grid) cell(column int) *string {
	for len(g.cells) <= column {
		g.cells = append(g.cells, "")
	}
	return &g.cells[column]
}

// fillMerged repeats the value of a merged range in each of its rows that has content of its own, and sets rec.Merged.
func (g *grid) fillMerged(rec *record) error {
	g.active = slices.DeleteFunc(g.active, func(m merge) bool { return m.bottom < g.line })
	for ; len(g.pending) > 0 && int(g.pending[0].top) <= g.line; g.pending = g.pending[1:] {
		if p := g.pending[0]; int(p.top) == g.line && len(g.active) <= maxColumns {
			m := merge{column: int(p.column), top: g.line, bottom: int(p.bottom), value: *g.cell(int(p.column))}
			m.paint = rec.paints[m.column]
			if i := slices.IndexFunc(rec.bad, func(c badCell) bool { return c.column == m.column }); i >= 0 {
				m.marker = rec.bad[i].marker
			}
			g.active = append(g.active, m)
		}
	}
	if len(g.active) > maxColumns {
		return errDamaged // the ranges overlap
	}
	for _, m := range g.active {
		if err := g.grow(m.value); err != nil {
			return err
		}
	}
	if len(g.active) == 0 || isBlank(g.cells) {
		return nil
	}
	end := g.recordEnd()
	for _, m := range g.active {
		if cell := g.cell(m.column); *cell == "" {
			*cell = m.value
		}
		rec.setPaint(m.column, m.paint)
		if m.marker != "" {
			rec.bad = append(rec.bad, badCell{m.column, m.marker})
		}
		if m.value != "" && (m.top < g.line || m.bottom > end) {
			rec.Merged = append(rec.Merged, m.column)
		}
	}
	return nil
}

// recordEnd returns the last row that all filled cells of the current row span.
func (g *grid) recordEnd() int {
	bottoms := map[int]int{}
	end := math.MaxInt
	for _, m := range g.active {
		bottoms[m.column] = m.bottom
	}
	for column, cell := range g.cells {
		if cell != "" {
			end = min(end, max(g.line, bottoms[column]))
		}
	}
	return end
}
