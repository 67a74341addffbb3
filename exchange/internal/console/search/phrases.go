package search

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"golang.org/x/text/width"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
)

// A phrase is a way to say a period or an outcome in the search box.
type phrase struct {
	pattern *regexp.Regexp
	// read gets the pattern's submatches. It reports false if they name a day that does not exist.
	read func(w *phraseValues, match []string) bool
}

func saying(pattern string, read func(*phraseValues, []string) bool) phrase {
	return phrase{regexp.MustCompile(`(?i)` + pattern), read}
}

func meaning(parameter, value, pattern string) phrase {
	return saying(pattern, func(w *phraseValues, _ []string) bool {
		w.values[parameter] = append(w.values[parameter], value)
		return true
	})
}

const (
	numeral      = `(\d{1,3}|[一二两三四五六七八九十]{1,3})`
	englishMonth = `(jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|sep(?:t|tember)?|` +
		`oct(?:ober)?|nov(?:ember)?|dec(?:ember)?)`
)

// phrases are tried in this order, so one that contains another comes first.
var phrases = []phrase{
	saying(`(?:最近|近|过去|last|past)\s*`+numeral+`\s*(天|日|周|个?星期|个月|年|days?|weeks?|months?)`, (*phraseValues).recent),
	saying(`past\s+()(week|month)`, (*phraseValues).recent),
	saying(`(?:(\d{4}|今|去)\s*年\s*)?第?([1-4一二三四])季度`, (*phraseValues).quarter),
	saying(`(?:(\d{4}|今|去)\s*年\s*)?`+numeral+`\s*月份?(?:\s*`+numeral+`\s*[日号])?`, (*phraseValues).date),
	saying(`(\d{4})[-/.](\d{1,2})(?:[-/.](\d{1,2}))?`, (*phraseValues).date),
	saying(`(?:\b(\d{1,2})\s+)?`+englishMonth+`(?:\s+(\d{1,2})\b,?)?(?:\s+(\d{4}))?`, (*phraseValues).englishDate),
	saying(`[至到~～-]\s*`+numeral+`\s*[日号]`, (*phraseValues).lastDay),
	saying(`(20\d\d)(?:\s*年度?)?()()`, (*phraseValues).date),
	saying(`前天`, func(w *phraseValues, _ []string) bool { return w.earlier("yesterday", 0, 1) }),
	saying(`上上个?月份?`, func(w *phraseValues, _ []string) bool { return w.earlier("last-month", 1, 0) }),
	saying(`以来|至今|since`, (*phraseValues).since),
	meaning("period", "today", `今天|今日|当天|today`),
	meaning("period", "yesterday", `昨天|昨日|yesterday`),
	meaning("period", "this-week", `[本这]个?(?:周|星期|礼拜)|this\s+week`),
	meaning("period", "last-week", `上一?个?(?:周|星期|礼拜)|(?:last|previous)\s+week`),
	meaning("period", "this-month", `[本这当]个?月份?|this\s+month`),
	meaning("period", "last-month", `上一?个?月份?|(?:last|previous)\s+month`),
	meaning("period", "this-quarter", `[本这]个?季度?|this\s+quarter`),
	meaning("period", "last-quarter", `上一?个?季度?|(?:last|previous)\s+quarter`),
	meaning("period", "this-year", `[今本]年度?|this\s+year`),
	meaning("period", "last-year", `去年|上一?年度?|(?:last|previous)\s+year`),
	meaning("cases", view.NoCase, `(?:查?无此?|没有?)办件|(?:no|without(?:\s+a)?|unknown)\s+case`),
	meaning("outcome", "no_record", `(?:查?无|没有?)记录|查无此人|[未没]查到|no[\s_-]record|not\s+found`),
	meaning("outcome", "denied", `被?拒绝|被拒|驳回|[未不](?:通过|获准|允许|准予|成功)|`+
		`denied|denials?|refused|refusals?|rejected|not\s+allowed`),
	meaning("outcome", "allowed", `准予|允许|获准|通过|成功|allowed|permitted|granted`),
}

var (
	// A phrase does not count inside an ID such as ZJ-2026-12, after a negation, or after "before last".
	wordEnd   = regexp.MustCompile(`\w[/-]*$`)
	wordStart = regexp.MustCompile(`^[\w/-]`)
	modified  = regexp.MustCompile(`(?i)(?:[未不非没上]|没有|\bnot\s+)被?$`)
	rangeWord = regexp.MustCompile(`(?i)(?:^|\s)(?:[-~～–—至到]+|\.\.|to)(?:\s|$)`)
	// filler is what remains of a sentence once its phrases are taken out.
	filler = regexp.MustCompile(`(?i)^(?:[-~～–—、，,.从至到在和与]+|to|in|on|from|and|the|requests|accesses)$|` +
		`^[的被]+|[的被]*(?:查询|访问|记录)*$`)
)

// phraseValues collects what the phrases of one text say.
type phraseValues struct {
	now    time.Time
	values map[string][]string // by parameter
	dates  []view.Period
	year   int  // of the last date that had one
	ranged bool // two periods are the ends of a range
}

// readPhrases takes the periods and outcomes out of the text of the search box. It returns their parameters, and the
// rest of the text. A phrase for which isName is true stays in the text.
func readPhrases(text string, now time.Time, isName func(string) bool) (f view.Filter, rest string, err error) {
	w := phraseValues{now: now.In(exchange.Zone()), values: map[string][]string{}}
	rest = strings.Map(narrow, text)
	for _, p := range phrases {
		for _, at := range p.pattern.FindAllStringIndex(rest, -1) {
			before, found, after := rest[:at[0]], rest[at[0]:at[1]], rest[at[1]:]
			if wordEnd.MatchString(before) && wordStart.MatchString(found) || modified.MatchString(before) ||
				wordEnd.MatchString(found) && wordStart.MatchString(after) || isName(found) {
				continue
			}
			if !p.read(&w, p.pattern.FindStringSubmatch(found)) {
				return nil, text, web.Invalid("q", "search.no_date", found)
			}
			rest = before + strings.Repeat(" ", len(found)) + after
		}
	}
	w.ranged = w.ranged || rangeWord.MatchString(rest)
	f, err = w.filter()
	var names []string
	for name := range strings.FieldsSeq(rest) {
		name = filler.ReplaceAllString(name, "")
		if utf8.RuneCountInString(name) == 1 { // such as 前, which changes the meaning but is part of many names
			return nil, text, nil
		}
		names = append(names, name)
	}
	return f, strings.Join(strings.Fields(strings.Join(names, " ")), " "), err
}

// narrow replaces full-width letters, digits and date separators.
func narrow(r rune) rune {
	folded := width.LookupRune(r).Narrow()
	if folded != 0 && (folded == '.' || wordStart.MatchString(string(folded))) {
		return folded
	}
	return r
}

func (w *phraseValues) filter() (view.Filter, error) {
	f := view.Filter{}
	for parameter, values := range w.values {
		f[parameter] = values[0]
	}
	if w.ranged && slices.Equal(w.values["period"], []string{"today"}) && len(w.dates) == 0 { // "since" what?
		return nil, web.Invalid("q", "search.periods")
	}
	if len(slices.Compact(w.values["outcome"])) > 1 {
		return nil, web.Invalid("q", "search.outcomes")
	}
	if len(w.dates) == 0 && len(w.values["period"]) < 2 {
		return f, nil
	}
	for _, name := range w.values["period"] {
		p, _ := view.NamedPeriod(name, w.now) // the phrases have only valid names
		w.dates = append(w.dates, p)
	}
	slices.SortFunc(w.dates, func(a, b view.Period) int { return a.From.Compare(b.From) })
	whole := w.dates[0]
	for _, p := range w.dates[1:] {
		if p.From.After(whole.To) && !(w.ranged && len(w.dates) == 2) { // a search cannot leave out the days between
			return nil, web.Invalid("q", "search.periods")
		}
		if p.To.After(whole.To) {
			whole.To = p.To
		}
	}
	return f.With("period", "").During(whole.From, whole.To), nil
}

// since makes today the end of a range.
func (w *phraseValues) since([]string) bool {
	w.values["period"] = append(w.values["period"], "today")
	w.ranged = true
	return true
}

// earlier adds the period before a named one.
func (w *phraseValues) earlier(name string, months, days int) bool {
	p, ok := view.NamedPeriod(name, w.now)
	w.dates = append(w.dates, view.Period{From: p.From.AddDate(0, -months, -days), To: p.From})
	return ok
}

// lastDay reads a day that ends a range, in the month of the date before it.
func (w *phraseValues) lastDay(m []string) bool {
	if len(w.dates) == 0 {
		return false
	}
	year, month, _ := w.dates[len(w.dates)-1].From.Date()
	w.ranged = true
	return w.date([]string{"", strconv.Itoa(year), strconv.Itoa(int(month)), m[1]})
}

// quarter reads a year, which may be missing, and the number of a quarter.
func (w *phraseValues) quarter(m []string) bool {
	ok := w.date([]string{"", m[1], strconv.Itoa(3*number(m[2]) - 2), ""})
	p := &w.dates[len(w.dates)-1]
	p.To = p.From.AddDate(0, 3, 0)
	return ok
}

// englishDate reads a day, the name of a month, a day and a year. Only the month is required.
func (w *phraseValues) englishDate(m []string) bool {
	month, err := time.Parse("Jan", m[2][:3])
	return err == nil && w.date([]string{"", m[4], strconv.Itoa(int(month.Month())), cmp.Or(m[1], m[3])})
}

// recent reads a number and a unit. A month counts as 30 days.
func (w *phraseValues) recent(m []string) bool {
	days := number(cmp.Or(m[1], "1"))
	switch unit := strings.ToLower(m[2]); {
	case strings.ContainsAny(unit, "周星") || strings.HasPrefix(unit, "week"):
		days *= 7
	case unit == "个月" || strings.HasPrefix(unit, "month"):
		days *= 30
	case unit == "年":
		days *= 365
	}
	w.values["period"] = append(w.values["period"], view.RecentDays(days))
	_, ok := view.NamedPeriod(view.RecentDays(days), w.now)
	return ok
}

// date reads a year, a month and a day, of which the last parts or the year may be missing. A month without a year is
// in the year of the date before it, or else the latest one that has begun.
func (w *phraseValues) date(m []string) bool {
	year := cmp.Or(map[string]int{"今": w.now.Year(), "去": w.now.Year() - 1}[m[1]], number(m[1]))
	month, day := time.Month(number(cmp.Or(m[2], "1"))), number(cmp.Or(m[3], "1"))
	switch {
	case m[1] != "":
		w.year = year
	case w.year != 0:
		year = w.year
		if month < w.dates[len(w.dates)-1].From.Month() {
			year++
		}
	case month > w.now.Month():
		year = w.now.Year() - 1
	default:
		year = w.now.Year()
	}
	p := view.Period{From: time.Date(year, month, day, 0, 0, 0, 0, exchange.Zone())}
	switch {
	case m[3] != "":
		p.To = p.From.AddDate(0, 0, 1)
	case m[2] != "":
		p.To = p.From.AddDate(0, 1, 0)
	default:
		p.To = p.From.AddDate(1, 0, 0)
	}
	w.dates = append(w.dates, p)
	return year >= 2000 && year < 2100 && p.From.Month() == month && p.From.Day() == day
}

// number reads digits, or a Chinese numeral below 100. It returns 0 for anything else.
func number(text string) int {
	if n, err := strconv.Atoi(text); err == nil {
		return n
	}
	digit := func(s string) int {
		return slices.Index(strings.Split("一二三四五六七八九", ""), strings.ReplaceAll(s, "两", "二")) + 1
	}
	tens, ones, found := strings.Cut(text, "十")
	if !found {
		return digit(text)
	}
	return 10*digit(cmp.Or(tens, "一")) + digit(ones)
}
