package broker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/decision"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/supply/delivery"
	"xinqiao/exchange/internal/supply/match"
	"xinqiao/ledger"
)

// takeTable puts a delivered table into the answer, if its manifest matches the request. The caller verifies the
// signature of the annotation that has the manifest.
func (a *answerRecord) takeTable(q decision.Request, r decision.Response) error {
	file, ok := exchange.ParsePart(r.Table)
	if !ok || file.Type != exchange.TableType || !q.Subject.Kind.IsGroup() || len(r.Annotations) != 1 {
		return errors.New("the table's file is malformed or was not requested")
	}
	if m := manifestIn(r.Annotations); m == nil || !answersRequest(*m, file, q) {
		return errors.New("the table's manifest is missing, or has another area, other columns or wrong counts")
	}
	a.Fields = []exchange.Disclosed{{View: exchange.View{Field: exchange.TableField, Mode: exchange.Value},
		Value: r.Table}}
	return nil
}

// answersRequest reports whether a table is the requested one. The counts of a match must add up to its roll.
func answersRequest(m exchange.Manifest, file exchange.Part, q decision.Request) bool {
	if people := q.Subject.RollSize(); people > 0 {
		const rowSize = 32 // bytes, at most
		return slices.Equal(m.Columns, match.ResultColumns()) && m.Rows >= 0 && m.Rows <= people &&
			m.Absent == people-m.Rows && file.Size <= int64(m.Rows+1)*rowSize
	}
	requested := func(f exchange.Field, v exchange.View) bool { return f == v.Field }
	return (m.Area == "" || m.Area == q.Subject.ID) && slices.EqualFunc(m.Columns, q.Views, requested)
}

// tableSpec describes the table that an item delivers, or is nil if it delivers none.
func tableSpec(item exchange.CatalogueItem) *exchange.TableSpec {
	if item.IsMatch() {
		return new(match.ResultSpec())
	}
	return item.Table
}

// manifestIn returns the manifest in a response's annotations, or nil.
func manifestIn(annotations [][]byte) *exchange.Manifest {
	if len(annotations) != 1 {
		return nil
	}
	var text string
	var a exchange.Annotation
	if _, err := decision.ReadSigned(annotations[0], &text); err != nil || json.Unmarshal([]byte(text), &a) != nil {
		return nil
	}
	return a.Manifest
}

// acceptTable checks a table against its manifest and indexes its people, before any of it leaves this node.
func (c *Copy) acceptTable(ctx context.Context) error {
	m := manifestIn(c.answer.Answer.Annotations)
	if m == nil {
		return nil
	}
	var item exchange.CatalogueItem
	if err := c.b.member.Ledger.Read(ctx, func(v *ledger.View) error {
		item, _ = c.b.member.Reader.Holdings(v, c.answer.Author).Item(c.answer.Answer.Item)
		return nil
	}); err != nil {
		return local.LedgerError("broker.Copy", err)
	}
	spec := tableSpec(item)
	if spec == nil {
		return withdrawnError(exchange.DenyUnknownItem, "catalogue")
	}
	ctx = context.WithoutCancel(ctx) // if the caller times out, its retry finds the work done
	piece := func(n int) ([]byte, error) { return c.verifiedPiece(ctx, n) }
	return c.b.deliveries.Accept(delivery.Table{Spec: *spec, Manifest: *m, File: c.file, Piece: piece},
		c.answer.Author, c.answer.Entry)
}

// verifiedPiece returns a piece of the file if it is what the holder has signed.
func (c *Copy) verifiedPiece(ctx context.Context, n int) ([]byte, error) {
	piece, err := c.piece(ctx, n)
	if err != nil {
		return nil, err
	}
	want := c.hashes[n*gm.HashSize : (n+1)*gm.HashSize]
	if len(piece) != c.file.Length(n) || !equalSum(c.b.member.Engine.Sum(piece), want) {
		return nil, invalidReply(exchange.CodeMaterial, "a chunk of the attachment differs from what the issuer signed",
			nil)
	}
	return piece, nil
}

// checkTableRequest explains a request for a table that the holder would deny as one for an unknown item.
func checkTableRequest(item exchange.CatalogueItem, q exchange.Question) error {
	invalid := func(pointer, msg, hint string) error {
		return &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: "broker.Ask", Pointer: pointer,
			Msg: msg, Hint: hint}
	}
	const manual = "see xinqiao manual integrate/tables"
	switch isArea := q.Subject.Kind == exchange.Area; {
	case item.IsMatch() && q.Subject.Kind != exchange.Roll:
		return invalid("/subject/kind", "the item is matched against rolls, and has no single lookups",
			"see xinqiao manual integrate/matches")
	case item.Table == nil && isArea:
		return invalid("/subject/kind", "the item is not a table, so it cannot be requested for an area", manual)
	case item.Table == nil:
	case !isArea:
		return invalid("/subject/kind", "the item is a table, which is requested for an area", manual)
	case item.Table.Missing(q.Views) != "":
		return invalid("/fields", fmt.Sprintf("a request for this table must include the field %s in mode value",
			item.Table.Missing(q.Views)), manual)
	}
	return nil
}
