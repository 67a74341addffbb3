package exchange

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// A Question is what a department system asks its own node: one item about one
// subject, the fields it needs and why it may have them.
type Question struct {
	Holder  Dept    // 数源部门, who holds the item
	Item    Item    //
	Subject Subject //
	// SubjectName is the subject's name as the requester has it, or empty. Where the holder's
	// register has another under the number, the question is denied.
	SubjectName string
	Views       []View // what is asked for; never empty
	// Expect holds, for each field in mode Compare, the value to compare it with. The
	// answer says whether it is the same, apart from spelling (normalize.Equal).
	Expect   map[Field]string
	Purpose  Purpose  //
	Matter   Matter   //
	Case     Case     // the requester's own case number
	Operator Operator // who handles the case
	// Unit is the part of the department whose system asks: only its people may. A caller
	// does not choose it. "" is the department, which asks for all.
	Unit Unit `cbor:",omitempty" json:",omitempty"`
	// Supervisor is the person in charge who has approved this access, another than
	// Operator. Access to a minor's information needs one; empty is nobody.
	Supervisor Operator
	Authority  string // id of the authority record it rests on; empty when there is none
	// Signatures are those of Operator and Supervisor, where they sign.
	Signatures []Signature
	// Params selects part of an item that declares parameters, such as one tax year.
	Params Params `cbor:",omitempty" json:",omitempty"`
	// Batch is set if Signatures cover several requests of a case. Only a node sets it: the API does not carry it.
	Batch *BatchProof `cbor:",omitempty" json:",omitempty"`
	// Deferral withholds the notice, and keeps the access off the subject's list, until a date. It needs a Supervisor.
	Deferral *RequestDeferral `cbor:",omitempty" json:",omitempty"`
	// Admission makes this the request for a match's result: it is the entry that admitted the roll. Only a node sets
	// it.
	Admission string `cbor:",omitempty" json:",omitempty"`
}

// MaxViews bounds the fields of one question, and MaxExpect a value to compare with,
// or a name, in bytes.
const (
	MaxViews  = 64
	MaxExpect = 1024
)

// Check reports the first thing wrong with the question's form, or nil. It
// knows no facts: an unknown department or item is found later.
func (q Question) Check(p Population) *Error {
	bad := func(pointer, what string) *Error {
		return &Error{Kind: Invalid, Code: CodeField, Msg: what, Pointer: pointer,
			Hint: "see the API description (openapi.yaml) for the format of each field"}
	}
	switch {
	case !q.Holder.Valid():
		return bad("/holder", "holder is not the name of a department")
	case !q.Item.Valid():
		return bad("/item", `item does not have the form "class/name"`)
	case !q.Purpose.Valid():
		return bad("/purpose", "purpose is not a purpose code")
	case !q.Matter.Valid():
		return bad("/matter", "matter is not a matter code of 6 to 31 digits")
	case !q.Case.Valid():
		return bad("/case", "case is not a case number")
	case !q.Operator.Valid():
		return bad("/operator", "operator is not an operator's identifier")
	case q.Unit != "" && !q.Unit.Valid():
		return bad("", "the unit is not the name of one")
	case q.Supervisor != "" && !q.Supervisor.Valid():
		return bad("/supervisor", "supervisor is not an operator's identifier")
	case q.Supervisor != "" && q.Supervisor == q.Operator:
		return &Error{Kind: Invalid, Code: CodeField, Pointer: "/supervisor", Msg: "the operator cannot approve their own access",
			Hint: "have another person on the roster approve it, in the role of supervisor"}
	case q.Authority != "" && !ValidID(q.Authority):
		return bad("/authority", "authority is not the id of a legal basis")
	case len(q.Views) == 0:
		return &Error{Kind: Invalid, Code: CodeNoViews, Msg: "no fields are requested", Pointer: "/fields",
			Hint: "name each field you need and its mode; asking for none would only reveal whether a record exists"}
	case len(q.Views) > MaxViews:
		return bad("/fields", fmt.Sprintf("more than %d fields are requested", MaxViews))
	}
	seen, compared := map[View]bool{}, 0
	for i, v := range q.Views {
		at := fmt.Sprintf("/fields/%d", i)
		if err := v.Check(at); err != nil {
			return bad(err.Pointer, err.Msg)
		}
		if seen[v] {
			return bad(at, at+" repeats an earlier field in the same mode: remove it")
		}
		seen[v] = true
		if v.Mode == Compare {
			compared++
			if n := len(q.Expect[v.Field]); n == 0 || n > MaxExpect {
				return bad(at+"/expect", fmt.Sprintf("a field to compare needs the expected value, of at most %d bytes", MaxExpect))
			}
		}
	}
	if compared != len(q.Expect) {
		return bad("/fields", "an expected value belongs to a field in mode compare")
	}
	if err := q.Params.Check(); err != nil {
		return err
	}
	if err := q.checkSignatures(); err != nil {
		return err
	}
	switch d := q.Deferral; {
	case d == nil:
	case d.Reason != Confidentiality && d.Reason != ObstructsDuty:
		return bad("/deferral/reason", "the reason of a deferral is confidentiality or obstructs_duty")
	case d.Until.Unix() <= 0 || d.Until.Nanosecond() != 0:
		return bad("/deferral/until", "a deferral needs an end, in whole seconds")
	case q.Supervisor == "":
		return bad("/supervisor", "a deferral needs the approval of a supervisor")
	}
	if n := q.SubjectName; len(n) > MaxExpect || !utf8.ValidString(n) || strings.TrimSpace(n) != n {
		return bad("/subjectName", fmt.Sprintf("subjectName is longer than %d bytes, or has white space around it", MaxExpect))
	}
	if err := q.Subject.CheckAskable(p); err != nil {
		err.Pointer = "/subject/id"
		return err
	}
	return q.checkRoll()
}

// ValidID reports whether s is an identifier in the form of this exchange: 32
// lower-case hexadecimal digits.
func ValidID(s string) bool {
	return len(s) == 32 && strings.Trim(s, "0123456789abcdef") == ""
}

// ValidHash reports whether s is an SM3 hash in lower-case hexadecimal.
func ValidHash(s string) bool {
	return len(s) == 64 && ValidID(s[:32]) && ValidID(s[32:])
}
