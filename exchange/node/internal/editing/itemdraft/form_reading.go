package itemdraft

import (
	"cmp"
	"context"
	"fmt"
	"hash/crc32"
	"net/url"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/source"
)

// A FormQuestion is answered with yes or no in the form's field meaning-Number.
type FormQuestion struct {
	Number int // stays the same while the mapping changes
	Text   *exchange.Message
	Answer string // the officer's or the proposed one; empty if there is neither
}

// FormValues lets the officer say which values of a column count, beside those in Form.Questions.
type FormValues struct {
	Title     string
	Questions []FormQuestion
	// The values of RareRows cannot be shown. They are typed into rare-counted-Number and rare-ended-Number.
	Number, RareRows int
	// Typed is true if further rows count whose values cannot be shown. Those can be typed into rare-ended-Number.
	Typed bool
}

// QuestionNumber identifies the question about a value in a form. It stays the same while the data changes.
func QuestionNumber(column, value string) int {
	return int(crc32.ChecksumIEEE([]byte(column+"\x00"+value)) >> 1)
}

func meaningField(number int) string { return fmt.Sprint("meaning-", number) }

// IsReadingField reports whether a form's field belongs to the step in which the officer confirms the reading.
func IsReadingField(name string) bool {
	return strings.HasPrefix(name, "meaning-") || strings.HasPrefix(name, "rare-")
}

// readAll reads the data with the officer's answers, and with the proposals where there are none.
func (f *Form) readAll(ctx context.Context, answers url.Values) (source.Report, error) {
	f.Questions = nil
	f.Values = nil
	answer := func(p source.Proposal, text *exchange.Message) source.Setting {
		q := FormQuestion{Number: QuestionNumber(p.Column, p.Value), Text: text}
		settings := map[string]source.Setting{"yes": p.Yes, "no": p.No}
		q.Answer = map[source.Setting]string{p.Yes: "yes", p.No: "no"}[p.Proposed]
		if given := answers.Get(meaningField(q.Number)); settings[given] != "" {
			q.Answer = given
		}
		if !f.asks(q.Number) {
			f.Questions = append(f.Questions, q)
		}
		return settings[q.Answer]
	}
	report, err := f.d.completeContract(ctx, answer)
	if err != nil || report.Profile == nil {
		return report, err
	}
	before := fmt.Sprint(f.d.contract)
	for _, c := range report.Profile.Reading.Columns {
		err = cmp.Or(err, f.correctValues(c, answers)) // the page keeps all columns beside a refusal
	}
	if err != nil || fmt.Sprint(f.d.contract) == before {
		return report, err
	}
	return f.d.completeContract(ctx, answer)
}

func (f *Form) asks(number int) bool {
	return slices.ContainsFunc(f.Questions, func(q FormQuestion) bool { return q.Number == number })
}

// correctValues offers the values of a column that raise no question, and takes the officer's changes.
func (f *Form) correctValues(c source.ColumnReading, answers url.Values) error {
	offered := FormValues{Title: c.Label, Number: QuestionNumber(c.Name, ""), RareRows: c.OpenRareRows,
		Typed: c.OpenRareRows == 0 && c.ReadersRareRows+c.OtherRemarks > 0}
	for _, v := range c.Values {
		q := FormQuestion{Number: QuestionNumber(c.Name, v.Value), Text: v.Text()}
		if f.asks(q.Number) {
			continue
		}
		q.Answer = map[source.Setting]string{source.SetInForce: "yes", source.SetNotInForce: "no"}[v.Effect]
		if given := answers.Get(meaningField(q.Number)); given != q.Answer && (given == "yes" || given == "no") {
			q.Answer = given
			f.d.contract.decide(c, v, given == "yes")
		}
		offered.Questions = append(offered.Questions, q)
	}
	f.Values = append(f.Values, offered)
	for _, list := range []struct {
		name    string
		setting source.Setting
	}{{"rare-counted", source.SetInForce}, {"rare-ended", source.SetNotInForce}} {
		field := fmt.Sprint(list.name, "-", offered.Number)
		typed := strings.TrimSpace(answers.Get(field))
		if typed == "" {
			continue
		}
		values, err := f.d.valuesIn(source.ColumnReading{Name: c.Name, OtherRemarks: c.OtherRemarks}, typed)
		if err != nil {
			return &offer.Refusal{Reason: "no-such-value", Field: field}
		}
		for _, value := range values {
			f.d.contract.declare(c.Name, list.setting, value)
		}
	}
	return nil
}

// Unanswered refuses the first question of the last Check that the officer's answers leave out.
func (f *Form) Unanswered(answers url.Values) error {
	for _, q := range f.Questions {
		if field := meaningField(q.Number); q.Answer == "" || answers.Get(field) != q.Answer {
			return &offer.Refusal{Reason: "meaning", Field: field}
		}
	}
	return nil
}
