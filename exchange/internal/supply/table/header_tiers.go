package table

import (
	"regexp"
	"slices"
	"strings"
)

// groupSuffix is the part of an upper title that does not say whose columns are under it, as in 逝者信息.
var groupSuffix = regexp.MustCompile(`(?:基本)?(?:信息|情况|资料)$`)

// joinTiers reads a row and the next as a header of two rows, if they have that shape. An upper title stands in the
// first column of its group, or in each.
func joinTiers(rows []Row, at int) (header, bool) {
	if at < 0 || at+1 >= len(rows) || !mayBeTiers(rows[at], rows[at+1]) {
		return header{}, false
	}
	width := max(len(rows[at].Cells), len(rows[at+1].Cells))
	upper := slices.Concat(rows[at].Cells, make([]string, width+1-len(rows[at].Cells)))
	lower := slices.Concat(rows[at+1].Cells, make([]string, width+1-len(rows[at+1].Cells)))
	groups, ok := findGroups(upper, lower)
	if !ok {
		return header{}, false
	}
	names := slices.Clone(lower[:width])
	count := map[string]int{}
	for i := range names {
		if fold(names[i]) == "" {
			names[i] = upper[i]
		}
		count[fold(names[i])]++
	}
	for i, name := range names {
		if groups[i] != "" && (count[fold(name)] > 1 || bareUnit.MatchString(plainText(name))) {
			names[i] = joinTitles(groups[i], name)
		}
	}
	if len(filledKeys(upper)) == 1 && rowKey(names) == rowKey(lower) {
		return header{}, false // the table's title
	}
	h := newHeader(Row{Line: rows[at+1].Line, Cells: names}, 0)
	h.tiers = [][]string{foldAll(upper), foldAll(lower)}
	return h, true
}

func mayBeTiers(upper, lower Row) bool {
	if hasLongCell(upper) || hasLongCell(lower) {
		return false
	}
	titles := countLabels(upper.Cells)
	return upper.Err == nil && lower.Err == nil && (titles > 1 || fold(upper.Cells[0]) == "") &&
		titles == len(filledKeys(upper.Cells)) && !hasIdentifier(upper.Cells) && !hasIdentifier(lower.Cells) &&
		!isFooter(upper.Cells)
}

// findGroups returns the upper title of each column that has two titles. Unless the lower row would pass for the
// header by itself, it may be data: it must then have only words, and only under titles of several columns.
func findGroups(upper, lower []string) (groups []string, ok bool) {
	groups = make([]string, len(upper))
	for i := range upper {
		switch above, below := fold(upper[i]), fold(lower[i]); {
		case below == "", below == above:
		case above != "":
			groups[i] = upper[i]
		case i > 0:
			groups[i] = groups[i-1]
		}
	}
	labels := countLabels(lower)
	mayBeData := labels <= countLabels(slices.Compact(slices.Clone(upper)))
	for i, group := range groups {
		if group == "" {
			continue
		}
		wide := groups[i+1] == group || i > 0 && groups[i-1] == group
		if mayBeData && !wide && Unit(lower[i]) == "" {
			return nil, false
		}
		ok = ok || wide
	}
	return groups, ok && (!mayBeData || labels == len(filledKeys(lower)))
}

// joinTitles names a column as a header of one row would: 逝者姓名, or Spouse Name.
func joinTitles(upper, lower string) string {
	upper = strings.Join(strings.Fields(upper), " ")
	lower = strings.TrimSpace(lower)
	if lower[0] < 0x80 {
		return upper + " " + lower
	}
	return groupSuffix.ReplaceAllString(strings.ReplaceAll(upper, " ", ""), "") + lower
}

// isTier reports whether cells repeat a row of a two-row header.
func (h *header) isTier(cells []string) bool {
	return slices.ContainsFunc(h.tiers, func(tier []string) bool { return rowKey(tier) == rowKey(cells) })
}
