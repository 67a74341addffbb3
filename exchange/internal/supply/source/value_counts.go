package source

import (
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source/internal/profile"
)

const (
	// A field's mean is kept for each of MeanGroups groups of subjects. It has fallen if it is below fallenShare of
	// what it was, which is less than a month missing from a year, and more than an hour's ordinary updates.
	MeanGroups  = 16
	fallenShare = 0.98
)

// IsZero reports whether a field has a value that totals commonly give for no rows.
func (m *Mapping) IsZero(field int, value string) bool {
	switch value {
	case "0", "false", "无", "否":
		return true
	}
	return strings.TrimLeft(value, "0.") == "" && m.IsAmount(field)
}

// ValueCounts says how much one field of a scan tells its subjects apart.
type ValueCounts struct {
	Filled int `json:"filled"` // rows in which it is neither blank nor zero
	Empty  int `json:"empty"`  // the other rows
	Zero   int `json:"zero"`   // those of them with a zero
	Varied int `json:"varied"` // rows without the most common of the tracked values
	// Words is set for a field that has only one or two words, as CASE WHEN EXISTS gives. It leaves out a rare one.
	Words [2]WordCount `json:"words,omitzero"`
	// Means is set for an amount. It has the mean size of its values in each group of subjects.
	Means [MeanGroups]float32 `json:"means,omitzero"`
}

// fell reports whether an amount has fallen for most subjects at once, as a total does while its table is reloaded.
func (c ValueCounts) fell(now ValueCounts) bool {
	compared, fallen := 0, 0
	for i, was := range c.Means {
		if was == 0 || now.Means[i] == 0 { // values that are gone are counted elsewhere
			continue
		}
		compared++
		if now.Means[i] < was*fallenShare {
			fallen++
		}
	}
	return fallen > profile.FewRows && fallen*4 >= compared*3
}

// WordCount is the number of rows that have one word.
type WordCount struct {
	Checksum uint32 `json:"checksum"`
	Rows     int    `json:"rows"`
}

// switched returns how many rows have gone from one word to another.
func (c ValueCounts) switched(now ValueCounts) (rows int) {
	if now.Words == [2]WordCount{} {
		return 0
	}
	deleted := max(c.Filled+c.Empty-now.Filled-now.Empty, 0)
	for _, was := range c.Words {
		lost := was.Rows - deleted
		for _, is := range now.Words {
			if is.Checksum == was.Checksum {
				lost -= is.Rows
			}
		}
		rows = max(rows, lost)
	}
	return rows
}

// emptiedField returns a field that has changed as a total does when its table loses rows, or "".
func (m *Mapping) emptiedField(before, now map[exchange.Field]ValueCounts) exchange.Field {
	for _, f := range m.Fields {
		was := before[f.Name]
		is, measured := now[f.Name]
		measured = measured && !m.Contract.byColumn[string(f.Name)].Varies
		lost := min(was.Filled-is.Filled, is.Empty-was.Empty) // deleted rows are counted elsewhere
		changed := max(lost, was.switched(is))
		shrunk := changed > profile.FewRows && float64(changed)*100 > m.MaxShrink*float64(was.Filled)
		allZero := lost > 0 && is.Filled == 0 && is.Zero > was.Zero
		allEqual := was.Varied > profile.FewRows && is.Varied == 0 && f.Type != "date" // a reload may stamp every row
		if measured && (shrunk || was.fell(is) || (allZero || allEqual) && !m.AllowEmpty) {
			return f.Name
		}
	}
	return ""
}
