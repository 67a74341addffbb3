package itemdesk

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/quality"
)

// answered returns a source's configuration after the answer "no" to a question about a status column.
func answered(t *testing.T, config, column string) string {
	t.Helper()
	var before struct{ Register department.Config }
	if err := fileedit.Decode([]byte(config), &before); err != nil {
		t.Fatal(err)
	}
	text, err := itemSettings{Item: "a/b", Config: before.Register}.encode()
	if err != nil {
		t.Fatal(err)
	}
	next, err := decodeSettings(text)
	if err != nil {
		t.Fatal(err)
	}
	question := quality.Proposal{Column: column, Value: "02", Yes: quality.SetInForce, No: quality.SetNotInForce}
	profile := &quality.Profile{Proposals: []quality.Proposal{question,
		{Column: column, Value: "01", Proposed: quality.SetInForce},
		{Column: "other", Value: "x", Proposed: quality.SetInForce}}}
	if next.answer(profile, nil) == nil {
		t.Error("a question can be skipped")
	}
	if err := next.answer(profile, url.Values{fmt.Sprint("meaning-", questionNumber(question)): {"no"}}); err != nil {
		t.Fatal(err)
	}
	text, err = fileedit.Patch([]byte(config), []string{"register"}, before.Register, next.Config)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestAnswersChangeOnlyTheirColumn(t *testing.T) {
	const mapping = `register:
  within: 3s
  tables:
    dir: exports
    items:
      a/b: # from the bureau
        about: person
        file: b.csv
        subject: 号码
        fields: {sex: 性别}
        codes: {sex: {01: 男}}
`
	const contract = "        contract:\n          strict: true\n          max_age_days: 1.5\n          columns:\n"
	for _, old := range []string{"", "        contract: {}\n", contract + "            状态: {unconfirmed: [02]}\n"} {
		got := answered(t, mapping+old, "状态")
		for line := range strings.Lines(mapping) {
			if !strings.Contains(got, line) {
				t.Errorf("the line %q is lost:\n%s", line, got)
			}
		}
		for _, want := range []string{`in_force: ["01"]`, `not_in_force: ["02"]`, "confirmed: true"} {
			if !strings.Contains(got, want) {
				t.Errorf("%s is missing:\n%s", want, got)
			}
		}
		if strings.Contains(got, "unconfirmed") || strings.Contains(got, "other") ||
			strings.Contains(got, contract) != strings.Contains(old, contract) {
			t.Errorf("other terms have changed:\n%s", got)
		}
	}
}

func TestAnswerAddsItsColumnToADraftedLookup(t *testing.T) {
	got := answered(t, `register:
  database:
    url_file: db.url
    queries:
      a/b:
        about: person
        sql: SELECT "id" AS subject_id FROM (SELECT * FROM t) AS q WHERE q."id" = $1
        scan: SELECT "id" AS subject_id, "zt" AS "_zt", "bz" AS "_bz" FROM (SELECT * FROM t) AS q
`, "_zt")
	if want := `AS subject_id, \"zt\" AS \"_zt\" FROM (SELECT * FROM t) AS q WHERE`; !strings.Contains(got, want) {
		t.Errorf("the lookup lacks the column:\n%s", got)
	}
}

const pageItem = `item: a/b
source: exports
config:
  tables:
    dir: exports
    items:
      a/b: {about: person, file: b.xlsx, sheet: 名册, subject: 身份证号, fields: {rent: 租金}, contract: %s}
`

func settingsWith(t *testing.T, contract string) itemSettings {
	t.Helper()
	settings, err := decodeSettings(fmt.Appendf(nil, pageItem, contract))
	if err != nil {
		t.Fatal(err)
	}
	return settings
}

// answerOnPage gives each question its answer, and returns the contract.
func answerOnPage(t *testing.T, contract string, answers map[quality.Proposal]string) (*source.Contract, error) {
	t.Helper()
	settings := settingsWith(t, contract)
	profile := &quality.Profile{}
	form := url.Values{}
	for q, answer := range answers {
		profile.Proposals = append(profile.Proposals, q)
		form.Set(fmt.Sprint("meaning-", questionNumber(q)), answer)
	}
	err := settings.answer(profile, form)
	return settings.options().Contract, err
}

func rowQuestion(column, value string) quality.Proposal {
	return quality.Proposal{Column: column, Value: value, Yes: quality.SetInForce, No: quality.SetNotInForce}
}

func TestAnswerConfirmsNoOtherGuess(t *testing.T) {
	got, err := answerOnPage(t, "{columns: {结果: {in_force: [不予保障, 待定], reader_decides: true}, 状态: {in_force: [甲]}}}",
		map[quality.Proposal]string{rowQuestion("结果", "不予保障"): "no", rowQuestion("结果", "待定"): "later",
			rowQuestion("状态", "甲"): "later"})
	const want = "[{状态 in_force [甲]} {结果 not_in_force [不予保障]} {结果 unconfirmed [待定]} {结果 confirmed [true]}]"
	if err != nil || fmt.Sprint(got.Terms()) != want || got.Columns["结果"].ReaderDecides {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestLaterAloneNeedsNoSignature(t *testing.T) {
	_, err := answerOnPage(t, "null", map[quality.Proposal]string{rowQuestion("状态", "甲"): "later"})
	if !strings.HasPrefix(fmt.Sprint(err), "all-later") {
		t.Error(err)
	}
}

func TestAnswerAcceptsAShareOfRowsWithoutANumber(t *testing.T) {
	question := quality.Proposal{Value: "0.74", Yes: quality.SetMaxNobodys, No: quality.SetMaxUnidentified}
	for answer, want := range map[string]string{"yes": "[{ max_nobodys_percent [0.74]}]",
		"no": "[{ max_unidentified_percent [0.74]}]"} {
		settings := settingsWith(t, "null")
		err := settings.answer(&quality.Profile{Proposals: []quality.Proposal{question}},
			url.Values{fmt.Sprint("meaning-", questionNumber(question)): {answer}})
		if got := fmt.Sprint(settings.options().Shares()); err != nil || got != want {
			t.Errorf("%s: %s, %v", answer, got, err)
		}
	}
}
