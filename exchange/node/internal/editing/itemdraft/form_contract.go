package itemdraft

import (
	"cmp"
	"context"
	"fmt"
	"hash/crc32"
	"net/url"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/source"
)

// A FormQuestion is answered with yes or no in the form's field meaning-Number.
type FormQuestion struct {
	Number int // stays the same while the mapping changes
	Text   *exchange.Message
}

// mapContract takes the terms that the officer has typed.
func (d *draft) mapContract(answers url.Values) error {
	d.contract = nil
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

// completeContract refuses a mapping with an open question, and returns the report too.
func (f *Form) completeContract(ctx context.Context, answers url.Values) (source.Report, error) {
	f.Questions = nil
	var open error
	report, err := f.d.completeContract(ctx, func(p source.Proposal, text *exchange.Message) source.Setting {
		number := int(crc32.ChecksumIEEE([]byte(p.Column+"\x00"+p.Value)) >> 1)
		f.Questions = append(f.Questions, FormQuestion{number, text})
		field := fmt.Sprint("meaning-", number)
		setting := map[string]source.Setting{"yes": p.Yes, "no": p.No}[answers.Get(field)]
		if setting == "" && open == nil {
			open = &offer.Refusal{Reason: "meaning", Field: field}
		}
		return setting
	})
	return report, cmp.Or(err, open)
}
