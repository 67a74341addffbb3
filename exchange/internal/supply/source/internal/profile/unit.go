package profile

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"xinqiao/exchange/internal/supply/table"
)

var (
	unitTitle  = regexp.MustCompile(`(?:单位|币种|unit|currency)$`)
	moneyTitle = regexp.MustCompile(`(?i)额|收入|所得|费|价|工资|税|金|款|资本|amount|income|price|salary|fee`)
	areaTitle  = regexp.MustCompile(`(?i)面积|area`)
)

// dimension returns the same name for all units of one quantity.
func dimension(unit string) string {
	switch {
	case strings.HasSuffix(unit, "元"), unit == "角", unit == "分":
		return "money"
	case strings.Contains(unit, "平方"), strings.HasSuffix(unit, "亩"), unit == "公顷":
		return "area"
	case strings.HasSuffix(unit, "克"), strings.HasSuffix(unit, "斤"), strings.HasSuffix(unit, "吨"):
		return "mass"
	}
	return strings.TrimLeft(unit, "十百千万亿")
}

// rival returns another unit of the same quantity, or "".
func rival(unit string, others []string) string {
	for _, other := range others {
		if other != unit && dimension(other) == dimension(unit) {
			return other
		}
	}
	return ""
}

// unitsInCells returns the units in a column that states each row's unit.
func (c *Column) unitsInCells() (units []string) {
	if c.Role != Unused || c.Varies || !unitTitle.MatchString(Fold(c.Name)) {
		return nil
	}
	for value := range c.Groups {
		if unit := table.Unit(value); unit != "" {
			units = append(units, unit)
		}
	}
	return units
}

func (p *Profile) amounts() (n int) {
	for _, c := range p.Columns {
		if c.Role == Amount {
			n++
		}
	}
	return n
}

// UnitOf returns the unit that the load states for an amount, or "" if that is not clear.
func (p *Profile) UnitOf(c *Column) string {
	if unit := cmp.Or(table.Unit(c.Name), table.Unit(c.Title)); unit != "" {
		return unit
	}
	for _, unit := range p.Units {
		quantity := dimension(unit)
		fits := quantity == "money" && moneyTitle.MatchString(c.Title+c.Name) ||
			quantity == "area" && areaTitle.MatchString(c.Title+c.Name)
		if fits && rival(unit, p.Units) == "" {
			return unit
		}
	}
	return ""
}

// ConflictingUnit returns a unit that the load states for a column instead of the declared one, or "".
func (p *Profile) ConflictingUnit(column, declared string) string {
	declared = cmp.Or(table.Unit(declared), declared)
	stated := p.Units
	if unit := table.Unit(column); unit != "" {
		stated = []string{unit}
	}
	if declared == "" || slices.Contains(stated, declared) {
		return ""
	}
	return rival(declared, stated)
}
