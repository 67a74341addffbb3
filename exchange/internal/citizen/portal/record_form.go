package portal

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/core/fieldname"
	"xinqiao/exchange/internal/core/normalize"
)

// Days from today to a certificate's last day.
const (
	defaultCertificateDays = 30
	maxCertificateDays     = int(exchange.MaxCertificateLife/(24*time.Hour)) - 1
)

// A recordForm asks for a record or, with a purpose and a last day, for a certificate. It has no value of the record.
// A page sends Fields as the boxes field.NAME, and Params as from.NAME and, for months, to.NAME.
type recordForm struct {
	Holder  exchange.Dept    `json:"holder"`
	Item    exchange.Item    `json:"item"`
	Params  exchange.Params  `json:"params"`
	Fields  []exchange.Field `json:"fields"`
	Purpose string           `json:"purpose"`
	Until   string           `json:"until"`

	Certificate bool `json:"-"` // it is the page's certificate form, even if that was left empty
}

func (q *request) recordForm() (recordForm, error) {
	f := recordForm{Holder: exchange.Dept(q.fields["holder"]), Item: exchange.Item(q.fields["item"]),
		Params: exchange.Params{}, Purpose: q.text("purpose"), Until: q.text("until")}
	if q.format == asJSON {
		if err := q.decode("params", &f.Params); err != nil {
			return f, err
		}
		err := q.decode("fields", &f.Fields)
		return f, err
	}
	_, f.Certificate = q.fields["until"]
	for _, input := range slices.Sorted(maps.Keys(q.fields)) {
		switch family, name, _ := strings.Cut(input, "."); family {
		case "field":
			f.Fields = append(f.Fields, exchange.Field(name))
		case "from":
			f.Params[name] = normalize.Fold(q.text(input))
		case "to":
			f.Params[name] += "/" + normalize.Fold(q.text(input))
		}
	}
	return f, nil
}

// decode reads a structured field of a JSON request, if there is one.
func (q *request) decode(name string, into any) error {
	if q.fields[name] == "" {
		return nil
	}
	d := json.NewDecoder(strings.NewReader(q.fields[name]))
	d.DisallowUnknownFields()
	if d.Decode(into) != nil {
		return errInvalid(name + " has the wrong type or an unknown field; see xinqiao manual privacy/portal")
	}
	return nil
}

// Inputs returns the form as a page sends it.
func (f recordForm) Inputs() map[string]string {
	inputs := map[string]string{"holder": string(f.Holder), "item": string(f.Item)}
	for name, value := range f.Params {
		from, to, isRange := strings.Cut(value, "/")
		inputs["from."+name] = from
		if isRange {
			inputs["to."+name] = to
		}
	}
	for _, name := range f.Fields {
		inputs["field."+string(name)] = "on"
	}
	if f.Certificate {
		inputs["purpose"] = f.Purpose
		inputs["until"] = f.Until
	}
	return inputs
}

// request checks the form against its offer, so that a slip costs the person no proof.
func (f recordForm) request(offer citizen.Offer, now time.Time) (r citizen.RecordRequest, err error) {
	r = citizen.RecordRequest{Holder: f.Holder, Item: f.Item, Params: f.Params}
	if e := (exchange.CatalogueItem{Item: f.Item, Params: offer.Params}).CheckParams(f.Params); e != nil {
		return r, errField("params", "params", e.Msg)
	}
	for _, field := range offer.Fields {
		if slices.Contains(f.Fields, field.Name) {
			r.Fields = append(r.Fields, field.Name)
		}
	}
	for _, name := range f.Fields {
		if !slices.Contains(r.Fields, name) {
			return r, errField("fields", "fields", "fields: the offer has no "+fieldname.Quote("", string(name)))
		}
	}
	if len(r.Fields) != len(f.Fields) || f.Certificate && len(r.Fields) == 0 {
		return r, errField("fields", "fields", "fields: want fields of the offer, each once")
	}
	if f.Certificate || f.Purpose != "" || f.Until != "" {
		r.Certificate, err = f.terms(now)
	}
	return r, err
}

func (f recordForm) terms(now time.Time) (*exchange.CertificateTerms, error) {
	purpose := strings.Join(strings.Fields(f.Purpose), " ")
	last, err := time.ParseInLocation(time.DateOnly, f.Until, exchange.Zone())
	switch {
	case purpose == "":
		return nil, errField("purpose", "no_text", "purpose is missing")
	case utf8.RuneCountInString(purpose) > exchange.MaxCertificatePurpose:
		return nil, errField("purpose", "long_text", "purpose is too long")
	case !utf8.ValidString(purpose) || strings.ContainsFunc(purpose, func(r rune) bool { return !unicode.IsPrint(r) }):
		return nil, errField("purpose", "characters", "purpose has unprintable characters")
	case err != nil || f.Until < dateIn(now, 0) || f.Until > dateIn(now, maxCertificateDays):
		return nil, errField("until", "until",
			fmt.Sprintf("until: want a date from %s to %s", dateIn(now, 0), dateIn(now, maxCertificateDays)))
	}
	return &exchange.CertificateTerms{Purpose: purpose, Until: last.AddDate(0, 0, 1).Unix()}, nil
}

func dateIn(now time.Time, days int) string {
	return now.In(exchange.Zone()).AddDate(0, 0, days).Format(time.DateOnly)
}

// DateIn returns the date that is so many days from today, for a date input.
func (f frame) DateIn(days int) string { return dateIn(f.Now, days) }

// A formView is a recordForm on a page. The offer is zero if the session has ended.
type formView struct {
	citizen.Offer
	Form recordForm
}

// NewForm returns an offer's form, filled in with the last full year or the last twelve full months.
func (f frame) NewForm(offer citizen.Offer) formView {
	month := exchange.MonthOf(f.Now)
	params := exchange.Params{}
	for _, param := range offer.Params {
		params[param.Name] = exchange.Period{First: month - 12, Last: month - 1}.String()
		if param.Type == exchange.ParamYear {
			params[param.Name] = strconv.Itoa(month.Year() - 1)
		}
	}
	return formView{offer, recordForm{Holder: offer.Holder, Item: offer.Item, Params: params}}
}
