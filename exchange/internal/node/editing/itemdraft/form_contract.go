package itemdraft

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source/quality"
)

// mapContract takes the terms that the officer has typed.
func (d *draft) mapContract(answers url.Values) error {
	d.contract = nil
	if err := d.refuseProbe(answers); err != nil {
		return err
	}
	if p := d.published; p != nil {
		d.contract = p.keptTerms(d)
	}
	for _, setting := range []quality.Setting{quality.SetNotInForce, quality.SetNoValue, quality.SetNoEnd,
		quality.SetGroups} {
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

// refuseProbe refuses newly typed values of a column in which most rows have their own, such as names or addresses. The
// check would count their rows, and so tell whether one person is listed before anybody has signed.
func (d *draft) refuseProbe(answers url.Values) error {
	p := d.published
	if p == nil && d.Query == "" { // the officer has uploaded the data
		return nil
	}
	for _, name := range []string{flagOf(quality.SetNotInForce), flagOf(quality.SetGroups)} {
		number, _ := strconv.Atoi(answers.Get(name + "-column"))
		if number < 1 || number > len(d.columns) ||
			p != nil && p.unchanged(answers, name) && p.unchanged(answers, name+"-column") {
			continue
		}
		c := d.columns[number-1]
		distinct := len(slices.Compact(slices.Sorted(slices.Values(c.fingerprints))))
		if 2*distinct > len(c.fingerprints) || c.identifies() || reading.HasNames(c.title()) {
			return &offer.Refusal{Reason: "personal", Field: name + "-column"}
		}
	}
	return nil
}
