package broker

import (
	"maps"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/grounds"
	"xinqiao/exchange/material"
	"xinqiao/exchange/normalize"
)

// compare checks the name and the expected values of a request against the material. It returns the values for
// Material.Present, which compares bytes: where only the spelling differs, that is the stored value. If ok is false,
// the draft has become a denial.
func (d *draft) compare(m material.Material, r grounds.Reading) (expect map[exchange.Field]string, ok bool) {
	if d.q.SubjectName != "" {
		// A source leaves a bad cell out of the material.
		stored, present := storedValue(m, r.NameField)
		if equal, err := normalize.Equal("text", stored, d.q.SubjectName); !equal {
			d.misnamed()
			if err != nil || !present {
				d.reasons = []exchange.Reason{{Code: exchange.DenyIncomparable, Detail: string(r.NameField)}}
			}
			return nil, false
		}
	}
	expect = maps.Clone(d.q.Expect)
	for _, field := range r.Fields {
		stated, compared := expect[field.Name]
		if !compared {
			continue
		}
		stored, _ := storedValue(m, field.Name)
		equal, err := normalize.Equal(field.Type, stored, stated)
		if err != nil {
			d.denyForData(exchange.Reason{Code: exchange.DenyIncomparable, Detail: string(field.Name)})
			// The denial shows that the values are not identical, so it counts as a guess, but not as a read.
			d.accounts, d.charged = accounts{probes: d.accounts.probes}, d.accounts.probes != nil
			return nil, false
		}
		if equal {
			expect[field.Name] = stored
		}
	}
	return expect, true
}

func storedValue(m material.Material, field exchange.Field) (string, bool) {
	i := slices.IndexFunc(m.Disclosures, func(d material.Disclosure) bool { return d.Field == field })
	if i < 0 {
		return "", false
	}
	return m.Disclosures[i].Value, true
}
