package itemdraft

import (
	"hash/crc32"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
)

// The answers that are not one of a question's choices.
const (
	yes   = "yes"
	no    = "no"
	none  = "none"
	all   = "all"
	never = "never" // the column never ends a row
	later = "later"

	unsure = "?" // behind a choice, it leaves that one open
)

// A DataQuestion asks the owner what the data means. None has a default.
type DataQuestion struct {
	// Number identifies it in a form. It changes with the choices, so that no answer covers one that was not shown.
	Number int
	Text   *exchange.Message
	// Choices are answered by any number of their keys. Instead, the owner may give one of the Others.
	Choices, Others []Choice
	Count           bool // the answer is a number
	Optional        bool // it only offers a change

	vague string // the key that stands for a typed yes or no, if there is a safe one
}

// A Choice is one answer to a DataQuestion.
type Choice struct {
	Key  string
	Text *exchange.Message

	value string // what may be typed in its place
}

// An owner answers questions with keys. It returns nil if there is no answer yet.
type owner func(DataQuestion) []string

// QuestionNumber identifies the question about a value in a form. It stays the same while the data changes.
func QuestionNumber(column, value string) int {
	return int(crc32.ChecksumIEEE([]byte(column+"\x00"+value)) >> 1)
}

func yesNoQuestion(number int, text *exchange.Message) DataQuestion {
	return DataQuestion{Number: number, Text: text, Others: []Choice{{Key: yes, Text: exchange.Messagef("yes")},
		{Key: no, Text: exchange.Messagef("no")}, laterChoice()}}
}

func laterChoice() Choice {
	return Choice{Key: later, Text: exchange.Messagef("later; the rows concerned get no answer until then")}
}

// asOptional returns the question about something that is settled, and that "later" therefore does not reopen.
func (q DataQuestion) asOptional() DataQuestion {
	q.Optional = true
	q.Others[len(q.Others)-1].Text = exchange.Messagef("leave it as it is")
	return q
}

// choiceQuestion gives the choices their keys.
func choiceQuestion(topic string, text *exchange.Message, choices []Choice, others ...Choice) DataQuestion {
	var values []string
	for i := range choices {
		choices[i].Key = strconv.Itoa(i + 1)
		values = append(values, choices[i].value)
	}
	return DataQuestion{Number: QuestionNumber(topic, strings.Join(values, "\x00")), Text: text, Choices: choices,
		Others: append(others, laterChoice())}
}

// accepts reports whether keys answer the question.
func (q DataQuestion) accepts(keys []string) bool {
	among := func(choices []Choice, key string) bool {
		return slices.ContainsFunc(choices, func(c Choice) bool { return c.Key == key })
	}
	if len(keys) == 1 && among(q.Others, keys[0]) {
		return true
	}
	if q.Count {
		n, err := strconv.Atoi(strings.Join(keys, " "))
		return err == nil && n >= 0
	}
	return len(keys) > 0 &&
		!slices.ContainsFunc(keys, func(key string) bool { return !among(q.Choices, strings.TrimSuffix(key, unsure)) })
}

// label returns what to type for a choice. Where values are numbers themselves, a bare number means the value.
func (q DataQuestion) label(c Choice) string {
	isCode := func(c Choice) bool { return c.value != "" && strings.Trim(c.value, "0123456789") == "" }
	switch {
	case isCode(c):
		return c.value
	case slices.ContainsFunc(q.Choices, isCode):
		return "#" + c.Key
	}
	return c.Key
}

// chineseKeys are typed in place of the keys.
func chineseKeys() map[string]string {
	return map[string]string{yes: "是", no: "否", none: "没有", all: "全部", never: "从不", later: "稍后", unknownCount: "不知道",
		neverReloaded: "从不重装", storedRows: "原样存储"}
}

// parse returns the keys that a typed answer names. They may be invalid.
func (q DataQuestion) parse(typed string) (keys []string) {
	keyOf := func(word string) (string, bool) {
		for _, c := range q.Choices {
			if word == q.label(c) || word != "" && word == normalize.Fold(c.value) {
				return c.Key, true
			}
		}
		return word, false
	}
	typed = normalize.Fold(typed)
	if key, found := keyOf(typed); found { // a remark may have commas
		return []string{key}
	}
	for _, c := range q.Others {
		if yesOrNo(typed) == c.Key || typed == chineseKeys()[c.Key] {
			return []string{c.Key}
		}
	}
	if q.Count && yesOrNo(typed) == later {
		return []string{unknownCount}
	}
	if answer := yesOrNo(typed); q.vague != "" && (answer == yes || answer == no) {
		return []string{q.vague}
	}
	if q.Count {
		return []string{strings.NewReplacer(",", "", "人", "").Replace(typed)}
	}
	for _, word := range strings.FieldsFunc(typed, func(r rune) bool { return strings.ContainsRune(",、; ", r) }) {
		bare := strings.TrimSuffix(word, unsure)
		key, found := keyOf(bare)
		if !found {
			return nil
		}
		keys = append(keys, key+word[len(bare):])
	}
	return keys
}

// askOnTerminal is the owner who answers prompts.
func (d *draft) askOnTerminal(q DataQuestion) []string {
	lines := []string{d.localise(q.Text)}
	for _, c := range q.Choices {
		lines = append(lines, "    "+q.label(c)+"  "+d.localise(c.Text))
	}
	var help []string
	if q.Choices != nil {
		help = append(help, d.sprintf("Type their numbers, as in 1,3, or one of these words:"))
	} else if q.Count {
		help = append(help, d.sprintf("Type the number, or:"))
	}
	for _, c := range q.Others {
		word := "    " + c.Key + " (" + chineseKeys()[c.Key] + ")"
		if c.Key != yes && c.Key != no {
			word += "  " + d.localise(c.Text)
		}
		help = append(help, word)
	}
	for prompt := "\n" + strings.Join(append(lines, help...), "\n"); d.aborted == nil; {
		var typed string
		typed, d.aborted = d.prompt(prompt)
		if keys := q.parse(typed); q.accepts(keys) && d.aborted == nil {
			return keys
		}
		prompt = d.sprintf("That is not one of the answers.") + "\n" + strings.Join(append(lines, help...), "\n")
	}
	return nil
}
