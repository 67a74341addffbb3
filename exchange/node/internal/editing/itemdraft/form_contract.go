package itemdraft

import (
	"net/url"
	"strconv"
	"strings"

	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/source"
)

// mapContract takes the terms that the officer has typed.
func (d *draft) mapContract(answers url.Values) error {
	d.contract = nil
	if p := d.published; p != nil {
		if err := p.refuseProbe(d, answers); err != nil {
			return err
		}
		d.contract = p.keptTerms(d)
	}
	for _, setting := range []source.Setting{source.SetNotInForce, source.SetNoValue, source.SetNoEnd,
		source.SetGroups} {
		name := flagOf(setting)
		number, _ := strconv.Atoi(answers.Get(name + "-column")) // 0 for none
		values := strings.TrimSpace(answers.Get(name))
		switch {
		case number == 0 && values == "":
		case values == "":
			return offer.Invalid(name)
		case number < 1 || number > len(d.columns) || d.setTerm(d.columns[number-1].title(), setting, values) != nil:
			return offer.Invalid(name + "-column")
		}
	}
	if days := answers.Get("max-age-days"); days != "" && d.setMaxAge(days) != nil {
		return offer.Invalid("max-age-days")
	}
	return nil
}
