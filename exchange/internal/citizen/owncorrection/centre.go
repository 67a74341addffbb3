// Package owncorrection lets people have their own records corrected. The holder checks a request, the department that
// fetched the record files it, and only the holder keeps it.
package owncorrection

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/audit"
	"xinqiao/exchange/internal/core/glossary"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/rowname"
	"xinqiao/exchange/internal/privacy/correction"
	"xinqiao/ledger"
)

// The operations between members. Requests and responses are JSON.
const (
	opCheck = "correction-check" // at the holder: a request, and its verdict
	opFile  = "correction-file"  // at the requester: a request, and the correction
	opList  = "corrections"      // at every member
)

// A Register keeps a department's corrections, as broker.OwnRequests does.
type Register interface {
	FileOwn(ctx context.Context, access uint64, f exchange.CorrectionForm) (exchange.Correction, error)
	OfSubject(ctx context.Context, subject exchange.Subject) ([]exchange.Correction, error)
	Delivered(ctx context.Context, access uint64) ([]exchange.Correction, error)
}

// A Search returns up to limit rows about a subject, newest first, once size entries are indexed.
type Search func(ctx context.Context, subject string, kind ledger.Kind, size uint64,
	limit int) ([]exchange.LedgerRow, error)

// A Service responds to the centre as a member, and implements citizen.Corrections at the centre.
type Service struct {
	member   *local.Member
	network  citizen.Network
	register Register
	about    Search
	recovery correction.Recovery
}

// New returns a Service and registers its operations.
func New(p *local.Member, n citizen.Network, r Register, about Search, recovery correction.Recovery) *Service {
	s := &Service{p, n, r, about, recovery}
	n.Handle(opCheck, withRequest(s.check))
	n.Handle(opFile, withRequest(s.file))
	n.Handle(opList, s.list)
	return s
}

type request struct {
	Access uint64         `json:"access"`
	Field  exchange.Field `json:"field"`
	Value  string         `json:"value"`
	Text   string         `json:"text"` // begins with the rowname.Row, if there is one
}

// File implements citizen.Corrections.
func (s *Service) File(ctx context.Context, who citizen.Login, f citizen.CorrectionForm) (citizen.Correction, error) {
	var c citizen.Correction
	r, err := readForm(f)
	if err != nil {
		return c, err
	}
	if err := s.member.Sync(ctx); err != nil { // a relayed access may be newer than this replica
		return c, err
	}
	e, err := s.accessAt(r.Access)
	if err != nil {
		return c, err
	}
	names, err := glossary.Read(ctx, s.member)
	if err != nil {
		return c, err
	}
	defer s.member.DB.Lock("own-correction\x00" + who.Subject.Key())() // so that each check sees the request before it
	var v verdict
	if err := s.call(ctx, e.Access.Holder, who, opCheck, r, &v); err != nil {
		return c, err
	}
	switch {
	case v.Same != nil:
		return named(*v.Same, names), nil
	case v.Disputed:
		return c, refusal(exchange.Conflict, "", "disputed", "another correction of this was already requested")
	case v.Full:
		return c, refusal(exchange.Denied, "", "quota", "the person has too many corrections at this holder")
	}
	err = s.call(ctx, e.Access.Requester, who, opFile, r, &c)
	return named(c, names), err
}

// List implements citizen.Corrections.
func (s *Service) List(ctx context.Context, who citizen.Login) (citizen.CorrectionList, error) {
	all := citizen.CorrectionList{Corrections: []citizen.Correction{}, Silent: []exchange.Dept{}}
	names, err := glossary.Read(ctx, s.member)
	if err != nil {
		return all, err
	}
	replies, err := s.network.CallAll(ctx, who, opList, nil)
	var delivered []citizen.Correction
	for _, reply := range replies {
		var list []citizen.Correction
		if reply.Err != nil || json.Unmarshal(reply.Body, &list) != nil {
			all.Silent = append(all.Silent, reply.Department)
			continue
		}
		for _, c := range list {
			if c.Holder == reply.Department {
				all.Corrections = append(all.Corrections, named(c, names))
			} else {
				delivered = append(delivered, named(c, names))
			}
		}
	}
	addMissing(&all, delivered)
	slices.SortStableFunc(all.Corrections, func(a, b citizen.Correction) int { return b.Filed.Compare(a.Filed) })
	return all, err
}

// addMissing adds the requests that their holders have not listed. A holder that responds without one has lost it in a
// restore, and will void it on its last day; the person should not have to wait for that.
func addMissing(all *citizen.CorrectionList, delivered []citizen.Correction) {
	for _, c := range delivered {
		if slices.ContainsFunc(all.Corrections, func(listed citizen.Correction) bool { return listed.ID == c.ID }) {
			continue
		}
		if !c.State.Rules() && !slices.Contains(all.Silent, c.Holder) {
			c.State = exchange.CorrectionVoid
			c.Overdue = false
		}
		all.Corrections = append(all.Corrections, c)
	}
}

func (s *Service) call(ctx context.Context, to exchange.Dept, who citizen.Login, op string, r request, out any) error {
	raw, err := json.Marshal(r)
	if err != nil {
		return err
	}
	response, err := s.network.Call(ctx, to, who, op, raw)
	if err != nil {
		return err
	}
	return json.Unmarshal(response, out)
}

func named(c citizen.Correction, g glossary.Glossary) citizen.Correction {
	c.ItemTitle = g.Title(c.Holder, c.Item)
	fields := g.Fields(c.Holder, c.Item)
	if c.Field != "" {
		c.FieldTitle = fields.Of(string(c.Field))
	}
	for i, v := range c.Row {
		c.Row[i].Title = fields.Of(string(v.Name))
	}
	return c
}

func readForm(f citizen.CorrectionForm) (request, error) {
	access, err := strconv.ParseUint(f.Access, 10, 64)
	if err != nil {
		return request{}, errNoAccess()
	}
	value, valueErr := cleanText("/value", f.Value, citizen.MaxCorrected)
	text, textErr := cleanText("/text", f.Text, citizen.MaxText)
	err = cmp.Or(valueErr, textErr)
	if err == nil && value+text == "" {
		err = refusal(exchange.Invalid, "/text", "no_text", "a correction needs a value or a text")
	}
	if err != nil {
		return request{}, err
	}
	text, err = withRow(f.Row, text)
	return request{access, f.Field, value, text}, err
}

// withRow puts the row at the start of a text.
func withRow(row rowname.Row, text string) (string, error) {
	text, err := row.Before(text)
	switch {
	case err != nil:
		return "", errNoRow()
	case len(text) > correction.MaxOwnWish:
		return "", refusal(exchange.TooLarge, "/text", "long_text", "the text and the row together are too long")
	}
	return text, nil
}

func errNoRow() error {
	return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: "/row",
		Msg: "the record showed no such row", Hint: "name a list's row by its values in the fields of rowKey"}
}

// cleanText accepts an empty text, and also an ID number, because that may be what is wrong.
func cleanText(pointer, text string, limit int) (string, error) {
	text = strings.TrimSpace(strings.ReplaceAll(text, "\r\n", "\n"))
	switch clean, fault := audit.CleanText(text, limit); fault {
	case "", audit.NoText:
		return clean, nil
	case audit.Identifier:
		return text, nil
	case audit.LongText:
		return "", refusal(exchange.TooLarge, pointer, citizen.Fault(fault), "the text is too long")
	default:
		return "", refusal(exchange.Invalid, pointer, citizen.Fault(fault), "the text has hidden characters")
	}
}

func refusal(kind exchange.Kind, pointer string, fault citizen.Fault, msg string) error {
	code := exchange.CodeField
	if pointer == "" {
		code = exchange.CodeCorrection
	}
	return &exchange.Error{Kind: kind, Code: code, Pointer: pointer, Msg: msg, Err: fault}
}

func errNoAccess() error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound,
		Msg: "you have fetched no such record", Hint: "fetch the record again"}
}
