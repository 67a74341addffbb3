package itemdraft

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// Question is something that Add may need to know. The word in backquotes in Help names the flag's value.
type Question struct{ Flag, Help string }

// Questions lists the questions that Add may ask.
func (Request) Questions() []Question {
	return []Question{
		{"service", "the `name` of the configured service, if there are several"},
		{"path", "the request's `path` after the service's URL; {subject} stands for the identifier"},
		{"body", "the request's JSON or XML `template`, if it is a POST"},
		{"record", "the `path` of the record or the rows in the response"},
		{"total", "the `path` of a list's number of rows in the response; or none, if the service never pages"},
		{"declare", "the `fact` that rules out a total over a half-loaded table: never-reloaded, if the query's " +
			"tables are never emptied and loaded again; or stored-rows, if no value is computed from other rows"},
		{"subject", "the `column` that identifies whom a row is about; several for spouses or co-owners"},
		{"not-subject", "the `columns` with identifiers of others, such as an agent, whom a row is not about"},
		{"issued-code", "credit `codes` that were really issued although their check character is wrong"},
		{"field", "the `columns` to put in the catalogue, by title or position: COLUMN,field_name=COLUMN,…"},
		{"name-column", "the `column` with the subject's own name, against which a name is checked; or none. " +
			"A match takes one for each subject column"},
		{"codes", "the `meanings` of a field's codes, as FIELD:1=男,2=女; or FIELD:keep, or FIELD:number"},
		{"date-order", "the `order` of day and month in dates such as 03/04/2017"},
		{"param", "the `parameters` by which requests select rows, each as year:FIELD or months:FIELD"},
		{"rows", "the `key` of a list and its most rows per response, as FIELD:MAX or FIELD+FIELD:MAX; " +
			"or none, for one row per subject"},
		{"in-force", "the `values` with which a row counts, as COLUMN:现势,查封; COLUMN:* if the column never ends a row"},
		{"not-in-force", "the `values` with which a row does not count, as COLUMN:已注销"},
		{"household-in-force", "the `values` that are only about their own row of a household, as COLUMN:本人死亡"},
		{"household-not-in-force", "the `values` with which no row of the household counts, as COLUMN:整户取消"},
		{"expect-subjects", "the `number` of people or organisations that should have a record, as a check"},
		{"no-value", "the `values` that stand for no value, as COLUMN:1970-01-01"},
		{"no-end", "the `values` that stand for a date without end, as COLUMN:另行通知"},
		{"real-values", "the `values` that only look like a stand-in or a cancellation, as COLUMN:VALUE"},
		{"groups", "the `values` that must have rows in every load, as COLUMN:东区,西区"},
		{"sheets", "the further `sheets` of the register"},
		{"ignored-sheets", "the `sheets` that are no part of the register"},
		{"max-age-days", "how many `days` old an export may be (default: by --updated)"},
		{"max-unidentified-percent", "the accepted `share` of rows without a usable number; only requests with " +
			`another name then get "no record"`},
		{"max-nobodys-percent", "the `share` of rows without a usable number that you declare to be nobody's"},
		{"unit", "the `units` of numbers, each as FIELD:元 (default: what the data states)"},
		{"allow", "the `fields` that the rule permits, each as FIELD or FIELD:MODE (exists, compare, mask, value); " +
			"of a list also totals, as count(FIELD)<=0 or sum(FIELD)>=1000"},
		{"to", "the `departments` that may request the item"},
		{"purpose", "the permitted `purposes`"},
		{"matter", "the permitted `matters`"},
		{"role", "the `roles` that may request the item"},
		{"basis", "the accepted legal `bases`"},
		{"statute", "the `statute` and article that create the statutory duty"},
		{"batch", "the most `people` on the roll of a match (default 1000000)"},
		{"matches", "the most `matches` of one department in 30 days (default 12)"},
		{"title", "the item's Chinese `title` (名称)"},
		{"class", "your `classification` of the data (分类)"},
		{"updated", "the update `frequency` (更新频率)"},
		{"grade", "the data's `grade` (分级)"},
		{"sensitive", "the `fields` with sensitive personal information, each as FIELD:CATEGORY; or none"},
		{"privacy-assessment", "the `number` of the privacy impact assessment (个人信息保护影响评估)"},
		{"privacy-report", "the `file` with the privacy impact assessment; only its hash is recorded"},
		{"risk-assessment", "the `number` of the risk assessment of important data (风险评估)"},
		{"risk-report", "the `file` with the risk assessment; only its hash is recorded"},
		{"approval", "the `number` of the document by which the head of the department approved publication"},
		{"secrets", "`none` declares that the data was examined and has no state or work secret (非涉密声明)"},
	}
}

// InputError lists every missing or invalid answer.
type InputError struct{ Problems []string }

// Error returns one problem per line.
func (e *InputError) Error() string {
	return "missing or invalid input; nothing was written:\n  " + strings.Join(e.Problems, "\n  ")
}

// interview takes answers from flags or prompts. Without a prompt it collects problems and continues.
type interview struct {
	answers   map[string][]string
	prompt    func(string) (string, error)
	translate func(error) string // may be nil
	problems  []string
	aborted   error
}

func (v *interview) err() error {
	if v.aborted == nil && v.problems != nil {
		return &InputError{v.problems}
	}
	return v.aborted
}

func (v *interview) given(flag string) bool { return len(v.answers[flag]) > 0 }

// localise returns a message in the user's language.
func (v *interview) localise(message error) string {
	if v.translate == nil {
		return message.Error()
	}
	return v.translate(message)
}

func (v *interview) sprintf(format string, args ...any) string {
	return v.localise(exchange.Messagef(format, args...))
}

// ask passes the answer to a question to accept. Repeated flags are joined with commas.
func (v *interview) ask(flag, choices string, accept func(string) error) {
	all := Request{}.Questions()
	help := all[slices.IndexFunc(all, func(q Question) bool { return q.Flag == flag })].Help
	help = v.localise(errors.New(strings.ReplaceAll(help, "`", ""))) // the flag's help has the same key
	if choices != "" {
		help += "\n      " + choices
	}
	v.resolve("--"+flag, help, strings.Join(v.answers[flag], ","), accept)
}

// reprompt prompts for a new answer.
func (v *interview) reprompt(flag, choices string, accept func(string) error) {
	delete(v.answers, flag)
	v.ask(flag, choices, accept)
}

// resolve prompts until accept takes an answer, starting with the one given.
func (v *interview) resolve(label, help, answer string, accept func(string) error) {
	for v.aborted == nil {
		question := label + ": " + help
		if answer = strings.TrimSpace(answer); answer != "" {
			err := accept(answer)
			if err == nil {
				return
			}
			question = v.sprintf("%s: %v\n      expected: %s", label, err, help)
		}
		if v.prompt == nil {
			v.problems = append(v.problems, question)
			return
		}
		answer, v.aborted = v.prompt(question)
	}
}

func (v *interview) text(flag string) (text string) {
	v.ask(flag, "", func(answer string) error {
		text = answer
		if !policy.Printable(answer) {
			return exchange.Errorf("write one line of printable text")
		}
		return nil
	})
	return text
}

func (v *interview) oneOf(flag string, choices ...string) (choice string) {
	v.ask(flag, v.sprintf("one of: %s", strings.Join(choices, ", ")), func(answer string) error {
		choice = answer
		return checkChoices(choices, answer)
	})
	return choice
}

// someOf does not ask if there is only one choice.
func (v *interview) someOf(flag string, terms []policy.Term) (chosen []string) {
	var choices, labels []string
	for _, term := range terms {
		choices, labels = append(choices, term.Code), append(labels, strings.TrimSpace(term.Code+" "+term.ZH))
	}
	if len(choices) == 1 && !v.given(flag) {
		return choices
	}
	v.ask(flag, v.sprintf("one or more of these codes: %s", strings.Join(labels, ", ")), func(answer string) error {
		chosen = splitList(answer)
		return checkChoices(choices, chosen...)
	})
	return chosen
}

func checkChoices(choices []string, answers ...string) error {
	for _, answer := range answers {
		if !slices.Contains(choices, answer) {
			return exchange.Errorf("%q is not one of the choices", answer)
		}
	}
	return nil
}

// splitList splits at commas of either width and drops repeats. The result is never empty.
func splitList(answer string) (list []string) {
	for part := range strings.SplitSeq(strings.Trim(strings.ReplaceAll(answer, "，", ","), ", "), ",") {
		if part = strings.TrimSpace(part); !slices.Contains(list, part) {
			list = append(list, part)
		}
	}
	return list
}

// cutColon splits at the first colon of either width.
func cutColon(s string) (before, after string) {
	i := strings.IndexAny(s, ":：")
	if i < 0 {
		return s, ""
	}
	return strings.TrimSpace(s[:i]), strings.TrimLeft(s[i:], ":： ")
}

// yesOrNo returns "yes" or "no" for their usual spellings, and any other answer in lower case.
func yesOrNo(answer string) string {
	answer = strings.ToLower(answer)
	return cmp.Or(map[string]string{"y": "yes", "是": "yes", "n": "no", "否": "no", "稍后": "later"}[answer], answer)
}
