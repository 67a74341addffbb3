package table

import (
	"cmp"
	"regexp"
	"strings"
)

const percent = "%"

var (
	currencySign = regexp.MustCompile(`^(?:(?:US|HK)?\p{Sc}|RMB|CNY|USD|EUR|HKD|人民币)$`)
	// foreignCurrency finds the currency in a unit, unless it is the renminbi.
	foreignCurrency = regexp.MustCompile(`[美欧港日英]元|\p{Sc}`)
	signUnits       = map[string]string{"¥": "元", "￥": "元", "RMB": "元", "CNY": "元", "人民币": "元", "$": "美元",
		"US$": "美元", "USD": "美元", "HK$": "港元", "HKD": "港元", "€": "欧元", "EUR": "欧元"}
)

// formatUnit is the unit that a number format shows beside a number, as 0.00"亩" does.
type formatUnit struct {
	name string
	sign bool // it is a currency sign, which also stands before amounts in 万元
}

// cellUnit is the unit of one number in a row.
type cellUnit struct {
	column int
	formatUnit
}

func unitOfSection(section []token) formatUnit {
	placeholders, shape := describe(section)
	if strings.Contains(placeholders, percent) {
		return formatUnit{name: percent}
	}
	before, after, _ := strings.Cut(shape, "#")
	const punctuation = "-+() /#0123456789"
	if name := strings.Trim(after, punctuation); name != "" && !currencySign.MatchString(name) {
		return formatUnit{name: cmp.Or(Unit(name), name)}
	}
	sign := strings.Trim(before+after, punctuation)
	return formatUnit{name: cmp.Or(signUnits[sign], sign), sign: true}
}

// fits reports whether a number with this format is an amount in a column's unit.
func (u formatUnit) fits(columnUnit string) bool {
	amount, _, _ := strings.Cut(columnUnit, "/")
	switch {
	case u.name == percent: // the cell stores 12% as 0.12, which is wrong in a column of percentages
		return amount != percent && amount != "‰"
	case u.sign:
		return foreignCurrency.FindString(u.name) == foreignCurrency.FindString(amount)
	}
	return strings.HasPrefix(u.name, amount)
}

// columnUnits keeps numbers in different units from being read as amounts in one.
type columnUnits struct {
	book   *workbook
	sheet  *sheet
	names  []string
	stated []string          // by column: the unit of its title or of Options.Units
	found  map[string]string // Options.Units
	mixed  map[int]bool      // the columns whose formats state several units; nil until it is needed
}

func newColumnUnits(book *workbook, s *sheet, h header, declared map[string]string) *columnUnits {
	u := &columnUnits{book: book, sheet: s, names: h.names, found: declared}
	byKey := map[string]string{}
	for name, unit := range declared {
		byKey[fold(name)] = cmp.Or(Unit(unit), unit, byKey[fold(name)])
	}
	for i, name := range h.names {
		u.stated = append(u.stated, cmp.Or(byKey[h.keys[i]], Unit(name)))
	}
	return u
}

// allows reports whether a number has its column's unit. In a column that states none, all formats must agree.
func (u *columnUnits) allows(c cellUnit) bool {
	if stated := u.stated[c.column]; stated != "" {
		return c.fits(stated)
	}
	if u.mixed == nil {
		u.findMixed()
	}
	if u.found != nil && !u.mixed[c.column] && c.name != percent {
		u.found[u.names[c.column]] = c.name
	}
	return !u.mixed[c.column]
}

// findMixed reads the sheet once more, because the first rows must not be returned before a later one contradicts them.
func (u *columnUnits) findMixed() {
	u.mixed = map[int]bool{}
	inStyles := map[string]bool{}
	for _, format := range u.book.formats {
		inStyles[format.unit.name] = true
	}
	delete(inStyles, "")
	delete(inStyles, percent)
	if len(inStyles) < 2 {
		return
	}
	first := map[int]string{}
	rows := u.book.scanner(u.sheet)
	for rec, err := rows.scan(); err == nil; rec, err = rows.scan() { // the Reader meets the same error, and fails
		if len(rec.units) == 0 || !hasIdentifier(rec.Cells) && isFooter(rec.Cells) {
			continue
		}
		for _, c := range rec.units {
			if c.name != percent {
				first[c.column] = cmp.Or(first[c.column], c.name)
				u.mixed[c.column] = u.mixed[c.column] || first[c.column] != c.name
			}
		}
	}
}
