package host

import (
	"bytes"
	"fmt"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/strictyaml"
)

// typedEndpoints has the parts of a file's endpoints that decoding would change, or refuse without saying why.
type typedEndpoints struct {
	Systems []struct {
		Name      string
		Endpoints []struct {
			Name     string
			Matter   strictyaml.Literal
			Fields   []struct{ Mode string }
			Statutes []struct{ Article strictyaml.Literal }

			Subject, Operator, Case, Authority strictyaml.Literal
		}
	}
}

func readTypedEndpoints(raw []byte) (typed typedEndpoints) {
	if !bytes.Contains(raw, []byte("endpoints")) || strictyaml.Peek(raw, &typed) != nil {
		return typedEndpoints{} // the strict decoder reports a malformed file, and shows the place
	}
	return typed
}

// check refuses the values that only a call can supply, and unknown modes.
func (t typedEndpoints) check() error {
	for _, s := range t.Systems {
		for _, e := range s.Endpoints {
			keys := []string{"subject", "operator", "case", "authority"}
			for i, value := range []strictyaml.Literal{e.Subject, e.Operator, e.Case, e.Authority} {
				if value != nil {
					return fmt.Errorf("system %s: endpoint %q: remove %s: each call supplies it",
						s.Name, e.Name, keys[i])
				}
			}
			for _, f := range e.Fields {
				if _, err := exchange.ParseMode(f.Mode); err != nil {
					return fmt.Errorf("system %s: endpoint %q: %q is not a mode: give each field one of value, mask, "+
						"predicate, compare and exists", s.Name, e.Name, f.Mode)
				}
			}
		}
	}
	return nil
}

// keepDigits puts back the codes that were typed without quotes. The systems must be decoded from the same text.
func (t typedEndpoints) keepDigits(systems []System) {
	for i, s := range t.Systems {
		for j, typed := range s.Endpoints {
			e := &systems[i].Endpoints[j]
			e.Matter = strictyaml.AsTyped(typed.Matter, e.Matter)
			for k, statute := range typed.Statutes {
				e.Statutes[k].Article = strictyaml.AsTyped(statute.Article, e.Statutes[k].Article)
			}
		}
	}
}
