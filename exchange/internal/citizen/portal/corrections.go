package portal

import (
	"encoding/json"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
)

// A correctionView is the form "This is wrong". The offer only supplies names.
type correctionView struct {
	citizen.Offer
	About map[string]string // the hidden inputs
	Row   []citizen.Value
}

func (p *portal) correctionForm(q *request, input func(name string) string) (correctionView, error) {
	v := correctionView{About: map[string]string{}}
	for _, name := range []string{"access", "holder", "item", "field"} {
		v.About[name] = input(name)
	}
	v.About["row"] = q.fields["row"]
	var err error
	v.Offer, err = p.offer(q, exchange.Dept(v.About["holder"]), exchange.Item(v.About["item"]))
	row, _ := q.row() // a bad one is refused when the request is filed
	for _, f := range v.Fields {
		if value, named := row[f.Name]; named {
			v.Row = append(v.Row, citizen.Value{Field: f, Value: value})
		}
	}
	return v, err
}

func (p *portal) newCorrection(q *request) (any, error) {
	return p.correctionForm(q, q.URL.Query().Get)
}

// newRowCorrection is posted to, because a row's values must stay out of addresses and their logs.
func (p *portal) newRowCorrection(q *request) (any, error) {
	q.refuse("", "") // keeps the fields for the language switch
	return p.correctionForm(q, q.text)
}

// row reads the row of a list that a correction names.
func (q *request) row() (row map[exchange.Field]string, _ error) {
	if raw := q.fields["row"]; raw != "" && json.Unmarshal([]byte(raw), &row) != nil {
		return nil, errInvalid("row: want an object with a string for each field of the record's rowKey")
	}
	return row, nil
}

// NameOf returns the value of the field "row" that names one of the record's rows.
func (v recordView) NameOf(row []citizen.Value) (string, error) {
	named := map[exchange.Field]string{}
	for _, value := range row {
		if slices.Contains(v.RowKey, value.Name) {
			named[value.Name] = value.Value
		}
	}
	raw, err := json.Marshal(named)
	return string(raw), err
}

func (p *portal) correct(q *request) (any, error) {
	row, err := q.row()
	if err != nil {
		return nil, err
	}
	return p.Corrections.File(q.Context(), q.login, citizen.CorrectionForm{Access: q.fields["access"],
		Field: exchange.Field(q.fields["field"]), Row: row, Value: q.text("value"), Text: q.text("text")})
}

func (p *portal) corrections(q *request) (any, error) {
	return p.Corrections.List(q.Context(), q.login)
}
