package itemdraft

import (
	"hash/maphash"
	"regexp"
	"strings"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
)

const (
	sampleRows = 10_000 // values per column from which its type is inferred
	maxValues  = 512    // that are kept of a column, to show them to the owner
	maxCodes   = 64     // the longest list of values that a catalogue allows

	// The columns share these limits, so that a wide table takes no more memory than a narrow one.
	maxFingerprints = 3_000_000
	maxValueBytes   = 8 << 20
)

var (
	shortCode      = regexp.MustCompile(`^([\d０-９]{1,2}|[A-ZＡ-Ｚ])$`)
	serialDigits   = regexp.MustCompile(`^([0０][\d０-９]+|[\d０-９]{11,})$`)
	calendarNumber = regexp.MustCompile(`^(19|20)\d\d(\d\d|\d{4}|\.\d{1,4})$`) // 202103, 20210300 or 2021.3
	quantityTitle  = regexp.MustCompile(`(?i)(数|量|额|价|费|龄|面积|收入|工资|年限|人口|序号|(^|[_ ])(amount|count|size|age))([(（].*)?$`)
	codeTitle      = regexp.MustCompile(`(?i)(号|码|电话|邮编|(^|[_ ])(id|no|code|phone))$`)
)

// column is what the data shows about one column.
type column struct {
	name   string          // as in the header
	values map[string]bool // up to maxValues distinct values
	room   int             // bytes left for values; negative if one did not fit

	seed         maphash.Seed
	fingerprints []uint64 // of the first cells, up to its capacity; 0 for an empty one

	filled, persons, creditCodes, orgCodes, dates, noEnds, numbers, shortCodes, serials int
	dayNumbers, calendarNumbers                                                         int

	mentions              map[exchange.SubjectKind]bool // some cell has an identifier of this kind
	binary, ambiguousDate bool
}

func newColumns(names []string) []*column {
	columns := make([]*column, len(names))
	seed := maphash.MakeSeed()
	for i, name := range names {
		columns[i] = &column{name: name, values: map[string]bool{}, seed: seed,
			mentions: map[exchange.SubjectKind]bool{}, room: maxValueBytes / len(names),
			fingerprints: make([]uint64, 0, min(fingerprintRows, maxFingerprints/len(names)))}
	}
	return columns
}

// title is the column's name on one line.
func (c *column) title() string { return strings.Join(strings.Fields(normalize.Trim(c.name)), " ") }

func (c *column) observe(cell string, p exchange.Population) {
	if cell = normalize.Text(cell); cell != "" && len(c.values) < maxValues && !c.values[cell] {
		if c.room -= len(cell) + 48; c.room >= 0 {
			c.values[strings.Clone(cell)] = true // a substring would keep the surrounding text alive
		}
	}
	if len(c.fingerprints) < cap(c.fingerprints) {
		var fingerprint uint64
		if cell != "" {
			fingerprint = maphash.String(c.seed, cell)
		}
		c.fingerprints = append(c.fingerprints, fingerprint)
	}
	if c.filled >= sampleRows || normalize.MarkerError(cell) != nil {
		return
	}
	number, numberErr := normalize.Number(cell)
	date, dateErr := normalize.Format{}.Date(cell)
	if numberErr == nil && number == "" || numberErr != nil && dateErr == nil && date == "" {
		return // a marker for no value says nothing about the type
	}
	if dateErr != nil {
		date, _ = normalize.Format{DateOrder: normalize.DayFirst}.Date(cell)
		c.ambiguousDate = c.ambiguousDate || date != ""
	}
	count := func(counter *int, matches bool) {
		if matches {
			*counter++
		}
	}
	c.filled++
	c.binary = c.binary || !utf8.ValidString(cell)
	for _, kind := range []exchange.SubjectKind{exchange.Person, exchange.Organisation} {
		c.mentions[kind] = c.mentions[kind] || normalize.FindIDs(kind, cell, p) != nil
	}
	person := normalize.ParseID(exchange.Person, cell, p).State == normalize.Valid
	org := normalize.ParseID(exchange.Organisation, cell, p)
	count(&c.persons, person)
	count(&c.orgCodes, !person && org.State == normalize.Valid)
	count(&c.creditCodes, !person && org.State == normalize.Valid && len(org.Key) == 18)
	count(&c.dates, date != "")
	count(&c.dayNumbers, normalize.IsDayNumber(cell))
	count(&c.calendarNumbers, calendarNumber.MatchString(cell))
	count(&c.noEnds, dateErr != nil && normalize.IsNoEnd(cell))
	count(&c.numbers, numberErr == nil)
	count(&c.shortCodes, shortCode.MatchString(cell))
	count(&c.serials, serialDigits.MatchString(cell))
}

// isMostlyIn reports whether nine in ten of the filled cells are also somewhere in another column.
func (c *column) isMostlyIn(other *column) bool {
	known := map[uint64]bool{}
	for _, fingerprint := range other.fingerprints {
		known[fingerprint] = true
	}
	var filled, found int
	for _, fingerprint := range c.fingerprints {
		if fingerprint == 0 {
			continue
		}
		filled++
		if known[fingerprint] {
			found++
		}
	}
	return found > 0 && 10*found >= 9*filled
}

// mostly tolerates a few bad cells, which the source check then reports.
func (c *column) mostly(n int) bool { return n > 0 && 4*n >= 3*c.filled }

// identifies reports whether the column could be the subject's. One valid identifier is enough: a damaged column
// must not lose to an intact column about somebody else.
func (c *column) identifies() bool { return c.persons+c.creditCodes > 0 || c.mostly(c.orgCodes) }

func (c *column) hasIdentifiers() bool {
	return c.identifies() || c.mentions[exchange.Person] || c.mentions[exchange.Organisation]
}

func (c *column) kind() exchange.SubjectKind {
	if c.orgCodes > c.persons {
		return exchange.Organisation
	}
	return exchange.Person
}

// coded reports whether the values look like codes whose meaning only the owner knows.
func (c *column) coded() bool {
	return c.mostly(c.shortCodes) && len(c.values) <= maxCodes && c.room >= 0 &&
		!quantityTitle.MatchString(c.title()) && !normalize.IsSerialTitle(c.title())
}

func (c *column) fieldType() string {
	quantity := quantityTitle.MatchString(c.title())
	dated := normalize.IsDateTitle(c.title())
	switch {
	case dated && c.dayNumbers > 0 && c.mostly(c.dayNumbers+c.dates+c.noEnds):
		return "date" // the source check then names the cause
	case quantity && (c.mostly(c.numbers) || c.values[normalize.Uncomputed] && c.filled == 0):
		return "number"
	case c.coded(), c.mostly(c.persons + c.creditCodes), codeTitle.MatchString(c.title()):
		return "code"
	case c.dates > 0 && c.mostly(c.dates+c.noEnds):
		return "date"
	case dated && c.calendarNumbers > 0 && c.mostly(c.numbers): // a parameter can select rows by such a code
		return "code"
	case c.mostly(c.numbers) && c.serials > 0: // as a number it would lose its leading zeros
		return "code"
	case c.mostly(c.numbers):
		return "number"
	}
	return "text"
}
