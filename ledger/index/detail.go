package index

import (
	"encoding/binary"
	"slices"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
)

// A word is something that details tell: a byte for its kind, then a text. The empty word stands for no value.
type word string

// The kinds of word.
const (
	wordSubject   = "s" // its tag
	wordItem      = "i"
	wordPurpose   = "p"
	wordCase      = "c"
	wordOperator  = "o" // who asked, approved or looked
	wordUnit      = "u"
	wordAuthority = "a"
	wordReason    = "r"
	wordPerson    = "v" // the mark of whom a viewing was about
	wordRest      = "x" // see packRest
)

// wordNoCase is inside the packed word of a row whose Detail has NoCase. Filters of older files lack it.
const wordNoCase word = "n"

func wordOf[T ~string](kind string, text T) word {
	if text == "" {
		return ""
	}
	return word(kind + string(text))
}

func (w word) kind() string { return string(w[:min(1, len(w))]) }
func (w word) text() string { return string(w[min(1, len(w)):]) }

// The columns of a record.
const (
	colSubject = iota
	colItem
	colPurpose
	colCase
	colOperator
	colUnit
	colSupervisor
	colAuthority
	colRest
	columns
)

// A state says what a row's record is.
type state uint8

const (
	stateClosed  state = iota // there is none
	stateOpen                 // the detail of an access
	stateViewing              // who looked, and for what
	stateErased               // a mark without words
)

// A record is the private part of a row. It never changes.
type record struct {
	state state
	words [columns]word
}

// recordOf returns the record of a detail. The caller holds mu.
func (x *Index) recordOf(d Detail) *record {
	return &record{stateOpen, [columns]word{
		colSubject: x.subject(d.Subject), colItem: wordOf(wordItem, d.Item), colPurpose: wordOf(wordPurpose, d.Purpose),
		colCase: wordOf(wordCase, d.Case), colOperator: wordOf(wordOperator, d.Operator),
		colUnit: wordOf(wordUnit, d.Unit), colSupervisor: wordOf(wordOperator, d.Supervisor),
		colAuthority: wordOf(wordAuthority, d.Authority), colRest: wordOf(wordRest, packRest(d, nil))}}
}

// recordOfViewing returns nil if nothing is known of the viewing.
func recordOfViewing(v exchange.Viewing) *record {
	r := &record{stateViewing, [columns]word{colSubject: wordOf(wordPerson, v.For[exchange.LookedFor]),
		colCase: wordOf(wordCase, v.For["case"]), colAuthority: wordOf(wordAuthority, v.For["authority"])}}
	if names := v.Names(); len(names) > 0 {
		r.words[colRest] = wordOf(wordRest, packRest(Detail{}, names))
	}
	if r.words == [columns]word{} {
		return nil
	}
	return r
}

// subject is the word for a person. The caller holds mu.
func (x *Index) subject(id string) word {
	if id == "" {
		return ""
	}
	tag := x.tag(id)
	return wordOf(wordSubject, string(tag[:]))
}

// fill adds an open record to its row.
func (r *record) fill(row *exchange.LedgerRow) {
	text := func(column int) string { return strings.Clone(r.words[column].text()) } // or it pins a whole segment
	d, _ := unpackRest(text(colRest))
	row.Open, row.Rule, row.Views, row.Signed, row.Reasons = true, d.Rule, d.Views, d.Signed, d.Reasons
	row.Item, row.Purpose = exchange.Item(text(colItem)), exchange.Purpose(text(colPurpose))
	row.Case, row.Unit, row.Authority = exchange.Case(text(colCase)), exchange.Unit(text(colUnit)), text(colAuthority)
	row.Operator, row.Supervisor = exchange.Operator(text(colOperator)), exchange.Operator(text(colSupervisor))
	if d.Deferred != 0 {
		row.DeferredUntil = time.UnixMilli(d.Deferred).UTC()
	}
}

// details are a segment's records with each word stored once. Word 0 is the empty word.
type details struct {
	states []state           // by position; later rows are closed
	cells  [][columns]uint16 // by position: numbers of words
	text   string            // all words
	ends   []uint32          // by number: where the word ends in text
}

func compile(draft []*record) *details {
	for len(draft) > 0 && draft[len(draft)-1] == nil {
		draft = draft[:len(draft)-1]
	}
	d := &details{states: make([]state, len(draft)), cells: make([][columns]uint16, len(draft))}
	numbers, words := map[word]uint16{"": 0}, []word{""}
	for at, r := range draft {
		if r == nil {
			continue
		}
		d.states[at] = r.state
		for column, w := range r.words {
			d.cells[at][column] = intern(numbers, &words, w)
		}
	}
	var text []byte
	d.ends = make([]uint32, len(words))
	for i, w := range words {
		text = append(text, w...)
		d.ends[i] = uint32(len(text))
	}
	d.text = string(text)
	return d
}

func (d *details) word(number uint16) word {
	if number == 0 {
		return ""
	}
	return word(d.text[d.ends[number-1]:d.ends[number]])
}

func (d *details) isOpen(at int) bool { return at < len(d.states) && d.states[at] == stateOpen }

func (d *details) record(at int) *record {
	if at >= len(d.states) || d.states[at] == stateClosed {
		return nil
	}
	r := &record{state: d.states[at]}
	for column, number := range d.cells[at] {
		r.words[column] = d.word(number)
	}
	return r
}

// holders marks the words that are one of the wanted, or that have one inside. It returns nil if there are none.
func (d *details) holders(wanted term) (marks []bool) {
	inside := wanted[0].kind() == wordReason || wanted[0].kind() == wordOperator || wanted[0] == wordNoCase
	for n := 1; n < len(d.ends); n++ {
		w := word(d.text[d.ends[n-1]:d.ends[n]])
		if slices.Contains(wanted, w) || inside && slices.Contains(w.inner(), wanted[0]) {
			if marks == nil {
				marks = make([]bool, len(d.ends))
			}
			marks[n] = true
		}
	}
	return marks
}

// inner returns the searchable words inside a packed one: reasons of a denial, who looked, and wordNoCase.
func (w word) inner() (words []word) {
	if w.kind() != wordRest {
		return nil
	}
	d, viewers := unpackRest(w.text())
	for _, r := range d.Reasons {
		words = append(words, wordOf(wordReason, r.Code))
	}
	for _, name := range viewers {
		words = append(words, wordOf(wordOperator, name))
	}
	if d.NoCase {
		words = append(words, wordNoCase)
	}
	return words
}

// packRest puts into one text the rule and the lists of a record.
func packRest(d Detail, viewers []exchange.Operator) string {
	texts := []string{d.Rule}
	for _, v := range d.Views {
		texts = append(texts, "v", string(v.Field), string([]byte{byte(v.Mode)}), v.Predicate)
	}
	for _, o := range d.Signed {
		texts = append(texts, "s", string(o))
	}
	for _, r := range d.Reasons {
		texts = append(texts, "r", string(r.Code), r.Article, r.Detail)
	}
	if d.Deferred != 0 {
		texts = append(texts, "d", strconv.FormatInt(d.Deferred, 10))
	}
	if d.NoCase {
		texts = append(texts, "n")
	}
	for _, o := range viewers {
		texts = append(texts, "l", string(o))
	}
	var b []byte
	for _, t := range texts {
		b = append(binary.AppendUvarint(b, uint64(len(t))), t...)
	}
	return string(b)
}

// unpackRest undoes packRest. It stops where the text is malformed.
func unpackRest(packed string) (d Detail, viewers []exchange.Operator) {
	next := func() (text string) {
		length, size := binary.Uvarint([]byte(packed[:min(len(packed), binary.MaxVarintLen64)]))
		if size <= 0 || length > uint64(len(packed)-size) {
			packed = ""
			return ""
		}
		text, packed = packed[size:][:length], packed[size:][length:]
		return text
	}
	for d.Rule = next(); packed != ""; {
		switch next() {
		case "v":
			if field, mode, predicate := next(), next(), next(); mode != "" {
				d.Views = append(d.Views,
					exchange.View{Field: exchange.Field(field), Mode: exchange.Mode(mode[0]), Predicate: predicate})
			}
		case "s":
			d.Signed = append(d.Signed, exchange.Operator(next()))
		case "r":
			d.Reasons = append(d.Reasons, exchange.Reason{Code: exchange.Code(next()), Article: next(), Detail: next()})
		case "d":
			d.Deferred, _ = strconv.ParseInt(next(), 10, 64) // packRest wrote it
		case "n":
			d.NoCase = true
		case "l":
			viewers = append(viewers, exchange.Operator(next()))
		}
	}
	return d, viewers
}
