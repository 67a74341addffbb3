package counter

import (
	"fmt"
	"net/url"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/cases"
)

// prefill enters the plan of the case that the clerk corrects in the form for a new one.
func (r counter) prefill(v planView) error {
	p, err := r.desk.Entered(r.Context(), v.Corrects)
	if err != nil {
		return err
	}
	values := url.Values{"lang": {p.Lang}, "without": p.Without}
	if p.Case != "" {
		values.Set("case", string(p.Case))
	}
	if !p.NotAfter.IsZero() {
		values.Set("ends", p.NotAfter.Add(-time.Second).In(exchange.Zone()).Format(time.DateOnly))
	}
	count := map[string]int{}
	for _, person := range p.Parties {
		count[person.Role]++
		slot := fmt.Sprint(person.Role, "-", count[person.Role])
		enterPerson(values, slot+"-", person)
		for _, d := range p.Deposits {
			if d.Party == slot || d.Party == person.Role {
				values.Set(slot+"-deposit-"+d.Need, string(d.Holder))
			}
		}
	}
	r.Form.Default(values)
	return nil
}

// enterPerson is the reverse of subject.
func enterPerson(values url.Values, prefix string, p cases.Person) {
	document := string(p.Subject.Document)
	if p.Subject.Kind == exchange.Organisation {
		document = string(exchange.Organisation)
	}
	values.Set(prefix+"name", p.Name)
	values.Set(prefix+"number", p.Subject.ID)
	values.Set(prefix+"document", document)
	values.Set(prefix+"born", p.Subject.BirthDate)
	values.Set(prefix+"country", p.Subject.Country)
}
