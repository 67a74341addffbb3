package portal

import (
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/lang"
)

// recordRoutes lists the routes with which people see, certify and correct their own records.
func (p *portal) recordRoutes() []route {
	form := []string{"holder", "item", "params", "fields", "purpose", "until"}
	proven := slices.Concat(form, []string{"field.*", "from.*", "to.*"},
		[]string{"challenge", "method", "idToken", "certificates", "signature"})
	correction := []string{"access", "field", "row", "value", "text", "holder", "item"}
	return []route{
		{pattern: "GET /records", handle: p.offers, page: "records", forOthers: true, noCounter: true},
		{pattern: "POST /records", handle: p.record, fields: proven, forOthers: true, noCounter: true},
		{pattern: "POST /records/challenge", handle: p.recordChallenge, fields: append(form, "records"), only: asJSON,
			forOthers: true, noCounter: true},
		{pattern: "POST /records/statement", handle: p.recordStatement, fields: proven, forOthers: true,
			noCounter: true},
		{pattern: "GET /corrections", handle: p.corrections, page: "corrections", forOthers: true},
		{pattern: "GET /corrections/new", handle: p.newCorrection, page: "correction", only: asHTML, forOthers: true,
			noCounter: true},
		{pattern: "POST /corrections/new", handle: p.newRowCorrection, page: "correction", only: asHTML,
			fields: correction, forOthers: true, noCounter: true},
		{pattern: "POST /corrections", handle: p.correct, next: "/corrections?done=correction",
			fields: correction, forOthers: true, noCounter: true},
	}
}

func (p *portal) offers(q *request) (any, error) { return p.OwnRecords.Offers(q.Context(), q.login) }

func (p *portal) offer(q *request, holder exchange.Dept, item exchange.Item) (citizen.Offer, error) {
	if !q.loggedIn {
		return citizen.Offer{}, errNoSession()
	}
	return p.OwnRecords.Offer(q.Context(), q.login, holder, item)
}

func (p *portal) checkForm(q *request, form recordForm) (citizen.Offer, citizen.RecordRequest, error) {
	offer, err := p.offer(q, form.Holder, form.Item)
	if err != nil {
		return offer, citizen.RecordRequest{}, err
	}
	r, err := form.request(offer, p.Clock())
	return offer, r, err
}

// record fetches a record. A browser that has sent no proof yet is asked for one.
func (p *portal) record(q *request) (any, error) {
	form, err := q.recordForm()
	if err != nil {
		return nil, err
	}
	proof, err := p.credentials(q)
	if err != nil {
		return nil, err
	}
	if q.format == asHTML && proof.Method == "" && q.login.Method != citizen.InDemo {
		return p.askForProof(q, form)
	}
	return p.fetch(q, form, proof)
}

type recordView struct {
	citizen.OwnRecord
	Certify formView `json:"-"`
}

// AllRows returns a list's rows, or a record as one row.
func (v recordView) AllRows() [][]citizen.Value {
	if len(v.Fields) > 0 {
		return [][]citizen.Value{v.Fields}
	}
	return v.Rows
}

func (p *portal) fetch(q *request, form recordForm, proof citizen.Credentials) (any, error) {
	offer, r, err := p.checkForm(q, form)
	if err != nil {
		return nil, err
	}
	record, err := p.OwnRecords.Fetch(q.Context(), q.login, r, proof)
	if err != nil {
		return nil, explainFetch(err)
	}
	if r.Certificate != nil {
		return p.certificate(q, record)
	}
	form.Certificate = true
	form.Until = dateIn(p.Clock(), defaultCertificateDays)
	return page{"record", recordView{record, formView{offer, form}}}, nil
}

// Period describes the form's parameters.
func (v formView) Period() lang.Text {
	zh, en := exchange.CatalogueItem{Params: v.Params}.DescribeParams(v.Form.Params)
	return lang.Text{ZH: zh, EN: en}
}

// ParamTitle returns a parameter's name.
func (f frame) ParamTitle(p exchange.Param) string {
	return f.In(lang.Text{ZH: p.Title, EN: p.TitleEN})
}
