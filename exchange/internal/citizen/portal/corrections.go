package portal

import (
	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
)

// A correctionView is the form "This is wrong". The offer only supplies names.
type correctionView struct {
	citizen.Offer
	About map[string]string // the hidden inputs
}

func (p *portal) correctionForm(q *request, input func(name string) string) (correctionView, error) {
	about := map[string]string{}
	for _, name := range []string{"access", "holder", "item", "field"} {
		about[name] = input(name)
	}
	offer, err := p.offer(q, exchange.Dept(about["holder"]), exchange.Item(about["item"]))
	return correctionView{offer, about}, err
}

func (p *portal) newCorrection(q *request) (any, error) {
	return p.correctionForm(q, q.URL.Query().Get)
}

func (p *portal) correct(q *request) (any, error) {
	return p.Corrections.File(q.Context(), q.login, citizen.CorrectionForm{Access: q.fields["access"],
		Field: exchange.Field(q.fields["field"]), Value: q.text("value"), Text: q.text("text")})
}

func (p *portal) corrections(q *request) (any, error) {
	return p.Corrections.List(q.Context(), q.login)
}
