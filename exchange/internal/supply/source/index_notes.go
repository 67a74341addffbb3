package source

import (
	"slices"
	"strings"

	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source/quality"
)

// An entryKind says what an entry of the index is: a subject's row, or a note that their rows may not be complete.
type entryKind byte

const (
	ownRow       entryKind = iota
	fillerRow              // see rowKind
	deletedRow             // see deletion
	mentioned              // the subject is in a column that is not declared
	continued              // a row below the subject's has no identifier
	subtotal               // one of the subject's rows has a total's label outside its key
	onOtherSheet           // the subject is on an undeclared sheet for another period or place
	// These block the subject's values too.
	unknownStatus  // see undeclared
	openHousehold  // another row of the household may have ended all of it
	foreignSubject // the column of the subjects may have other people's numbers
	endedHousehold // only in a scan
	onDoubtfulSheet
)

// isUndecided reports whether a note stands for a row that may count.
func (k entryKind) isUndecided() bool { return k >= unknownStatus && k <= foreignSubject }

const undeclaredCause = "the contract does not say whether the row is in force"

// finding describes a note.
func (k entryKind) finding(line int, column string) quality.Finding {
	switch k {
	case mentioned:
		return quality.NewFinding(quality.Doubtful, line, column, "the column has an identifier and is not declared",
			"list the column under other_subjects or not_subjects")
	case onOtherSheet, onDoubtfulSheet:
		return quality.NewFinding(quality.Doubtful, line, column, "the subject is on this sheet, which is not declared",
			"list the sheet under sheets or ignored_sheets in the contract")
	case unknownStatus:
		return quality.NewFinding(quality.Doubtful, line, column, undeclaredCause,
			"list the value under in_force or not_in_force in the contract")
	case openHousehold:
		return quality.NewFinding(quality.Doubtful, line, column,
			"another row of the household may have ended all of it",
			"list that row's value under household_in_force or household_not_in_force in the contract")
	case endedHousehold:
		return quality.NewFinding(quality.Doubtful, line, column,
			"the row's household has ended, which a lookup cannot see",
			"give the row the same status, or leave it out of the queries")
	case foreignSubject:
		return quality.NewFinding(quality.Doubtful, line, column,
			"the column may have the numbers of relatives or agents",
			"choose another subject, or set confirmed for the column in the contract")
	case continued:
		return quality.NewFinding(quality.Doubtful, line, column,
			"the row has no identifier and may continue the one above",
			"fill in the identifier, or set continuation_rows for an export")
	}
	return quality.NewFinding(quality.Doubtful, line, column, "the row is labelled as a total", "delete the row")
}

// note adds a note for each valid identifier.
func (x *Index) note(kind entryKind, line int, column string, ids ...normalize.ID) error {
	for _, id := range ids {
		if id.State != normalize.Valid {
			continue
		}
		if err := x.put(kind, "", line, id.Key, column); err != nil {
			return err
		}
	}
	return nil
}

// resolveContinuation gives a row that repeats no identifier to the subjects above it, if the configuration says so.
// Otherwise it notes that the row may be theirs.
func (x *Index) resolveContinuation(r Row) error {
	anonymous := !slices.ContainsFunc(x.Owners, identifies)
	for i, id := range x.Owners {
		if identifies(id) || len(id.Key) > 5 && strings.ContainsAny(id.Key, "123456789") { // or another document's
			x.above[i] = id
			continue
		}
		cell := normalize.Text(r.Subjects[i])
		switch above, ditto := x.above[i], normalize.IsDitto(cell); {
		case i > 0 && !ditto && !anonymous:
			x.above[i] = id
		case above.State != normalize.Valid:
		case x.Mapping.continuationRows && (ditto || cell == "" && i == 0):
			x.Owners[i], r.Subjects[i] = above, above.Key
		case ditto || x.Mapping.allowsSeveralRows():
			if err := x.note(continued, r.Line, x.Subjects[i], above); err != nil {
				return err
			}
		}
	}
	return nil
}

// searchOtherCells notes the identifiers and the labels of totals outside the declared columns.
func (x *Index) searchOtherCells(r Row) (err error) {
	for i := 0; i < len(r.Cells) && err == nil; i++ {
		var c Column
		if i < len(r.Header) {
			c = r.Header[i]
		}
		if c.Declared || len(r.Cells[i]) < len("合计") {
			continue
		}
		if x.Mapping.Rows != nil && isTotalLabel(r.Cells[i]) {
			err = x.note(subtotal, r.Line, c.Name, x.allOwners()...)
		}
		for _, id := range normalize.FindIDs(x.Mapping.SubjectKind, r.Cells[i], x.Mapping.Population) {
			switch {
			case err != nil, x.among(x.allOwners(), id):
			case id.State == normalize.Valid:
				x.survey.noteMention(c.Name)
				err = x.note(mentioned, r.Line, c.Name, id)
			case !id.CouldBe(x.Mapping.Keys(x.Owners[0].Key)): // unless it is a masked copy of the row's own identifier
				x.doubtful.add(suspect{id, r.Line})
				x.Report.Add(mentioned.finding(r.Line, c.Name))
			}
		}
	}
	return err
}

// NoteOtherSheet notes the subjects in a row of a sheet that is not declared.
func (x *Index) NoteOtherSheet(sheet string, r Row) error {
	kind := onDoubtfulSheet // it may list those who have left
	if reading.IsPeriodOrPlace(sheet) {
		kind = onOtherSheet
	}
	for _, cell := range r.Cells {
		ids := append(normalize.FindIDs(x.Mapping.SubjectKind, cell, x.Mapping.Population), x.Mapping.ParseID(cell))
		if err := x.note(kind, r.Line, sheet, ids...); err != nil {
			return err
		}
	}
	return nil
}
