package exchange

import (
	"slices"
	"strings"
)

// CatalogueItem describes what a department holds (政务数据目录项): the nine attributes of
// the Government Data Sharing Regulation, Art. 13, and what has to be there before they
// are published. Package policy/catalogue says when it is complete.
type CatalogueItem struct {
	Item     Item             `json:"item" cbor:"1,keyasint"`
	Holder   Dept             `json:"holder" cbor:"2,keyasint"`
	Title    string           `json:"title" cbor:"3,keyasint"`   // Chinese
	TitleEN  string           `json:"titleEn" cbor:"4,keyasint"` //
	Version  uint32           `json:"version" cbor:"5,keyasint"` // of the item; from 1, and higher with each change
	Fields   []CatalogueField `json:"fields" cbor:"6,keyasint"`
	Sharing  Sharing          `json:"sharing" cbor:"7,keyasint"`
	Provider string           `json:"provider" cbor:"8,keyasint"` // unified social credit code of the providing unit

	Source  Dept          `json:"sourceDepartment" cbor:"9,keyasint"` // where the data arises (数源部门, Art. 19)
	About   []SubjectKind `json:"about" cbor:"10,keyasint"`           // whom it can be asked about
	Format  string        `json:"format" cbor:"11,keyasint"`          // database | document | spreadsheet | image | media
	Updated string        `json:"updated" cbor:"12,keyasint"`         // realtime | daily | weekly | monthly | quarterly | yearly | irregular
	Methods []string      `json:"methods" cbor:"13,keyasint"`         // interface | batch | file (Art. 22); only interface goes through an exchange
	Class   string        `json:"class" cbor:"14,keyasint"`           // how the department classifies it
	Grade   string        `json:"grade" cbor:"15,keyasint"`           // general | important (Data Security Law, Art. 21)

	Conditions *Conditions `json:"conditions,omitempty" cbor:"16,keyasint,omitempty"` // exactly of a conditional item
	Denial     *Denial     `json:"denial,omitempty" cbor:"17,keyasint,omitempty"`     // exactly of a denied one
	Privacy    *Assessment `json:"privacyAssessment,omitempty" cbor:"18,keyasint,omitempty"`
	Risk       *Assessment `json:"riskAssessment,omitempty" cbor:"19,keyasint,omitempty"`

	NoStateSecret bool   `json:"noStateSecret" cbor:"20,keyasint"` // declared at publication
	NoWorkSecret  bool   `json:"noWorkSecret" cbor:"21,keyasint"`  //
	Approval      string `json:"approval" cbor:"22,keyasint"`      // number of the document by which the head of the department agreed

	// Rows makes the item a list. Params are the parameters that every request must give.
	Rows   *RowSpec `json:"rows,omitempty" cbor:"24,keyasint,omitempty"`
	Params []Param  `json:"params,omitempty" cbor:"25,keyasint,omitempty"`

	// NameField is the field with the name of the subject itself, against which the name in a
	// question is held. Empty: the item has none, and no question can state one.
	NameField Field `json:"nameField,omitempty" cbor:"23,keyasint,omitempty"`

	// MaterialType is the code in the baseline's list of the material that the item replaces (材料类型).
	MaterialType string `json:"materialType,omitempty" cbor:"30,keyasint,omitempty"`
	// Documents lists the documents by which the holder can find a person, beside the citizen number.
	Documents []Document `json:"documents,omitempty" cbor:"31,keyasint,omitempty"`
	// Table makes the item a table that is delivered as one file.
	Table *TableSpec `json:"table,omitempty" cbor:"32,keyasint,omitempty"`
	// IssuedCodes lists credit codes that were really issued although their check character is wrong.
	IssuedCodes []string `json:"issuedCodes,omitempty" cbor:"33,keyasint,omitempty"`
	// Keywords are the holder's own search words for the item. They affect no decision.
	Keywords []string `json:"keywords,omitempty" cbor:"34,keyasint,omitempty"`
}

// Sharing is how an item is shared (共享属性, Art. 14). The zero value shares nothing.
type Sharing string

// The ways of sharing.
const (
	Unconditional Sharing = "unconditional"
	Conditional   Sharing = "conditional"
	NotShared     Sharing = "denied"
)

// Field returns the item's field of that name.
func (c CatalogueItem) Field(name Field) (CatalogueField, bool) {
	i := slices.IndexFunc(c.Fields, func(f CatalogueField) bool { return f.Name == name })
	if i < 0 {
		return CatalogueField{}, false
	}
	return c.Fields[i], true
}

// CatalogueField describes one field of an item.
type CatalogueField struct {
	Name       Field    `json:"name" cbor:"1,keyasint"`
	Title      string   `json:"title" cbor:"2,keyasint"`
	TitleEN    string   `json:"titleEn" cbor:"3,keyasint"`
	Type       string   `json:"type" cbor:"4,keyasint"` // text | date | number | code | image | file
	Sensitive  bool     `json:"sensitive" cbor:"5,keyasint"`
	Predicates []string `json:"predicates,omitempty" cbor:"6,keyasint,omitempty"`
	Modes      []Mode   `json:"modes" cbor:"7,keyasint"` // all that rules may permit
	// Category says what makes a field sensitive, one of Categories.
	Category string `json:"category,omitempty" cbor:"8,keyasint,omitempty"`
	// Values are all that a text or code can be, where the item has a list of them; Pattern is
	// what the whole of it looks like, as a regular expression. Schema has both.
	Values  []string `json:"values,omitempty" cbor:"9,keyasint,omitempty"`
	Pattern string   `json:"pattern,omitempty" cbor:"10,keyasint,omitempty"`
	// Unit is what a number is measured in, such as 元.
	Unit string `json:"unit,omitempty" cbor:"11,keyasint,omitempty"`
	// KeyPart adds the field to the key of a list, after RowSpec.Key.
	KeyPart bool `json:"keyPart,omitempty" cbor:"12,keyasint,omitempty"`
}

// Label returns the Chinese title with the unit.
func (f CatalogueField) Label() string {
	if strings.Contains(f.Title, "（"+f.Unit+"）") || strings.Contains(f.Title, "("+f.Unit+")") || f.Unit == "" {
		return f.Title
	}
	return f.Title + "（" + f.Unit + "）"
}

// LabelEN returns the English title with the unit.
func (f CatalogueField) LabelEN() string {
	if f.TitleEN == f.Title {
		return f.Label()
	}
	if strings.Contains(f.TitleEN, "("+f.Unit+")") || f.Unit == "" {
		return f.TitleEN
	}
	return f.TitleEN + " (" + f.Unit + ")"
}

// Categories lists the kinds of sensitive personal information (PIPL Art. 28).
func Categories() []string {
	return []string{"biometric", "belief", "status", "medical", "financial", "whereabouts", "other"}
}

// Bodily reports whether the field is biometric or medical information, as a sensitive one is
// taken to be that does not say.
func (f CatalogueField) Bodily() bool {
	return f.Category == "biometric" || f.Category == "medical" || f.Sensitive && f.Category == ""
}

// Locates reports whether the field tells where the person is or lives.
func (f CatalogueField) Locates() bool { return f.Category == "whereabouts" }

// Permits reports whether rules may permit the view of the field.
func (f CatalogueField) Permits(v View) bool {
	return v.Valid() && v.Field == f.Name && (slices.Contains(f.Modes, Value) ||
		slices.Contains(f.Modes, v.Mode) && (v.Mode != Predicate || slices.Contains(f.Predicates, v.Predicate)))
}

// Conditions are what a conditional item is shared for.
type Conditions struct {
	Scope    []string  `json:"scope" cbor:"1,keyasint"`    // who may have it, in words
	Purposes []Purpose `json:"purposes" cbor:"2,keyasint"` // for which alone it can be asked
	Terms    []Term    `json:"terms,omitempty" cbor:"3,keyasint,omitempty"`
}

// Term is a further condition of use. The law sets it, not the department (Art. 15).
type Term struct {
	Text  string     `json:"text" cbor:"1,keyasint"`
	Basis LegalBasis `json:"basis" cbor:"2,keyasint"`
}

// Denial says why an item is not shared.
type Denial struct {
	Reason string       `json:"reason" cbor:"1,keyasint"`
	Basis  []LegalBasis `json:"basis" cbor:"2,keyasint"`
}

// LegalBasis cites what alone can keep data from being shared or set a condition.
type LegalBasis struct {
	Kind    string `json:"kind" cbor:"1,keyasint"`     // law | administrative-regulation | state-council-decision
	Title   string `json:"title" cbor:"2,keyasint"`    //
	Number  string `json:"document" cbor:"3,keyasint"` // by which it was promulgated: 主席令…, 国务院令…, 国发…
	Article string `json:"article" cbor:"4,keyasint"`
}

// Assessment names a report that stays with its department, at least three years (PIPL
// Art. 56).
type Assessment struct {
	Number string `json:"document" cbor:"1,keyasint"`
	Hash   string `json:"sm3" cbor:"2,keyasint"` // of the report, 64 hexadecimal digits
}
