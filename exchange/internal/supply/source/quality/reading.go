package quality

import "xinqiao/exchange/internal/supply/reading"

// A Reading says how an item reads its table: what the owner confirms, and what the signers of its first rule see.
type Reading struct {
	Rows       int `json:"rows"`
	NotInForce int `json:"notInForce,omitempty"` // rows that do not count
	Undecided  int `json:"undecided,omitempty"`  // rows that get no answer until the owner decides
	// Subjects counts the people or organisations with a row that counts, UndecidedSubjects those with one that may.
	Subjects          int                 `json:"subjects,omitempty"`
	UndecidedSubjects int                 `json:"undecidedSubjects,omitempty"`
	Identifiers       []IdentifierReading `json:"identifiers,omitempty"`
	// Key has the labels of the columns that tell one subject's rows apart. It is empty if each has one row.
	Key     []string        `json:"key,omitempty"`
	Repeats int             `json:"repeats,omitempty"` // rows that have another row's subject and key
	Match   bool            `json:"match,omitempty"`   // the item is matched against rolls
	Columns []ColumnReading `json:"columns,omitempty"`
}

// An IdentifierReading says whose identifiers a column holds. With neither Subject nor Other, nobody has said.
type IdentifierReading struct {
	Name    string `json:"name"`
	Label   string `json:"label"`
	Subject bool   `json:"subject,omitempty"` // a row is about them
	Other   bool   `json:"other,omitempty"`   // a row is not about them
	// NameColumn is the label of the column with that subject's name. NameChecked is true if the item compares it.
	NameColumn  string `json:"nameColumn,omitempty"`
	NameChecked bool   `json:"nameChecked,omitempty"`
}

// A ColumnReading is a column that has few values, or that could end a row.
type ColumnReading struct {
	Name       string `json:"name"`
	Label      string `json:"label"`
	MayEndRows bool   `json:"mayEndRows,omitempty"` // false if it seems only to describe them
	// Unasked is true if it belongs in the opening question: it may not be harmless, and the owner has not said.
	Unasked bool `json:"unasked,omitempty"`
	Remarks bool `json:"remarks,omitempty"` // any text may turn up in it
	// Counts is the setting for the owner's answer that a value counts: real_values if Values are only some of them.
	Counts Setting `json:"counts,omitempty"`
	// Note is the table's own explanation of its marks.
	Note   string         `json:"note,omitempty"`
	Values []ValueReading `json:"values,omitempty"`
	// OpenRareRows counts the rows whose values are open, and too many to be listed.
	OpenRareRows int `json:"openRareRows,omitempty"`
	// Households has the values that raise a question about the other rows of a household, and counts those rows.
	Households []ValueReading `json:"households,omitempty"`
}

// A ValueReading is a value, or one of the patterns of a ColumnContract. A rare value is replaced by its
// reading.Digest, and has the first line with it.
type ValueReading struct {
	Value  string  `json:"value"`
	Rows   int     `json:"rows,omitempty"`
	Effect Setting `json:"effect"` // in_force, not_in_force or unconfirmed
	Line   int     `json:"line,omitempty"`
}

// IsOpen reports whether the owner has yet to say if the rows count.
func (v ValueReading) IsOpen() bool { return v.Effect == SetUnconfirmed }

// IsColumn is false for marks, sheets and headings, and for a column without a title of its own.
func (c ColumnReading) IsColumn() bool { return !reading.IsPseudoColumn(c.Name) }
