package verify

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"html"
	"strconv"
	"strings"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
)

// maxPrinted is the length in bytes up to which the page shows a value itself.
const maxPrinted = 64 << 10

// A responseWriter writes a response certificate in one language. Its page is part of the format: verifiers compare it
// byte for byte. Another wording or layout needs another responseStart.
type responseWriter struct {
	ResponseCertificate
	shared certificateWriter // for what a person's certificate writes alike
	texts  map[string]phrase
}

func (c ResponseCertificate) in(lang string) responseWriter {
	return responseWriter{c, CertifiedRecord{}.in(lang), responseTexts()}
}

func (w responseWriter) text(key string, args ...any) string {
	return fmt.Sprintf(w.texts[key].in(w.shared.lang), args...)
}

func (w responseWriter) line(label, value string) line { return line{w.text(label), value} }

// name returns a name in the page's language, or else the code.
func (w responseWriter) name(n ListName, code string) string { return cmp.Or(w.pick(n), code) }

func (w responseWriter) pick(n ListName) string { return cmp.Or(w.shared.text(n.ZH, n.EN), n.ZH) }

// stated keeps the signed code beside a name that only the recipient has supplied.
func (w responseWriter) stated(n ListName, code string) string {
	if w.pick(n) == "" {
		return code
	}
	return w.text("named", w.pick(n), code)
}

func (w responseWriter) recipient() string { return w.name(w.RecipientName, string(w.Recipient)) }

func (w responseWriter) title() string { return oneLine(w.text("title", w.recipient())) }

func (w responseWriter) page(proof []byte) []byte {
	lang := w.shared.lang
	return []byte(fmt.Sprintf(printableHead, lang, html.EscapeString(w.title())) +
		htmlSection(lang, w.title(), w.text("claim"), w.sections()) + printableFoot +
		responseStart + base64.StdEncoding.EncodeToString(proof) + proofEnd)
}

func (w responseWriter) sections() []section {
	out := []section{w.summary()}
	for i, m := range w.Materials {
		out = append(out, w.material(i+1, m))
		out = append(out, w.content(i+1, m)...)
	}
	out = append(out, w.limits())
	for i, s := range out {
		out[i].title = oneLine(s.title)
		for j, l := range s.lines {
			s.lines[j] = line{oneLine(l.label), oneLine(l.value)}
		}
	}
	return out
}

func (w responseWriter) summary() section {
	lines := []line{w.line("recipient", w.recipient()), w.line("count", strconv.Itoa(len(w.Materials)))}
	var retracted []string
	for i, m := range w.Materials {
		if m.Retraction != "" {
			retracted = append(retracted, strconv.Itoa(i+1))
		}
	}
	if len(retracted) > 0 {
		lines = append(lines, w.line("caution", w.text("retracted", strings.Join(retracted, ", "))))
	}
	if w.Omitted > 0 {
		lines = append(lines, w.line("omitted", w.text("omitted-count", w.Omitted)))
	}
	return section{w.text("summary"), append(lines,
		w.line("downloaded", beijingTime(w.Downloaded)),
		w.line("download-entry", fmt.Sprintf("%s %d", w.Origin, w.Download)),
		w.line("use", w.text("use-limit")))}
}

func (w responseWriter) material(number int, m CertifiedResponse) section {
	var lines []line
	if m.Retraction != "" {
		lines = append(lines, w.line("caution", w.text(string(m.Retraction))))
	}
	lines = append(lines,
		w.line("holder", w.name(m.HolderName, string(m.Holder))),
		w.line("about", w.shared.identifier(m.Subject)))
	if m.SubjectName != "" {
		lines = append(lines, w.line("subject-name", m.SubjectName))
	}
	for _, p := range m.Period {
		lines = append(lines, w.line("period", w.name(p.Title, p.Name)+" "+p.Value))
	}
	return section{w.text("material", number, w.name(m.ItemName, string(m.Item))), append(lines,
		w.line("case", string(m.Case)),
		w.line("exchange", m.Exchange),
		w.line("matter", w.stated(m.MatterName, string(m.Matter))),
		w.line("purpose", w.stated(m.PurposeName, string(m.Purpose))),
		w.line("as-of", beijingTime(m.AsOf)),
		w.line("recorded", beijingTime(m.Recorded)),
		w.line("retention", w.text("retention-from", w.period(m.Retain))),
		w.line("entry", w.text("named", strconv.FormatUint(m.Index, 10), m.Entry)))}
}

// period puts an ISO 8601 duration into words.
func (w responseWriter) period(duration string) string {
	units := map[rune]string{'Y': "years", 'M': "months", 'W': "weeks", 'D': "days"}
	var parts []string
	digits := ""
	for _, r := range duration {
		if '0' <= r && r <= '9' {
			digits += string(r)
			continue
		}
		if unit, known := units[r]; known && digits != "" {
			parts = append(parts, w.text(unit, digits))
		}
		digits = ""
	}
	return strings.Join(parts, " ")
}

func (w responseWriter) content(number int, m CertifiedResponse) (out []section) {
	if m.NoRecord {
		result := w.text("no-record")
		if len(m.Period) > 0 {
			result = w.text("no-record-in")
		}
		out = append(out, section{w.text("content", number), []line{w.line("result", result)}})
	}
	for i, row := range m.Rows {
		s := section{w.text("content", number), w.values(row.Fields)}
		if len(m.Rows) > 1 {
			s.title = w.text("content-of", number, i+1, len(m.Rows))
		}
		if m.Subject.Kind.IsGroup() {
			s.lines[0].label = w.text("table")
		}
		if !row.ValidFrom.IsZero() {
			s.lines = append(s.lines, w.line("valid-from", beijingTime(row.ValidFrom)))
		}
		if !row.ValidTo.IsZero() {
			s.lines = append(s.lines, w.line("valid-until", beijingTime(row.ValidTo.Add(-time.Second))))
		}
		out = append(out, s)
	}
	if len(m.Totals) > 0 {
		out = append(out, section{w.text("totals", number), w.values(m.Totals)})
	}
	return out
}

func (w responseWriter) values(fields []CertifiedValue) (lines []line) {
	for _, v := range fields {
		lines = append(lines, line{w.name(v.Title, string(v.Field)), w.value(v)})
	}
	return lines
}

func (w responseWriter) value(v CertifiedValue) string {
	if v.Holds != nil {
		return w.finding(v)
	}
	value := *v.Value
	file, isFile := exchange.ParsePart(value)
	switch {
	case value == "":
		return w.text("empty")
	case v.Mode == exchange.Mask.String():
		return w.text("masked", value)
	case isFile:
		return w.text("file", file.Type, file.Size, file.Hash)
	case v.Type == "image":
		return w.text("image", len(value), Fingerprint(gm.Emmansun(), []byte(value)))
	case len(value) > maxPrinted:
		return w.text("large", len(value), Fingerprint(gm.Emmansun(), []byte(value)))
	case oneLine(value) != value:
		return w.text("cleaned", value)
	}
	return value
}

func (w responseWriter) finding(v CertifiedValue) string {
	either := func(yes, no string, args ...any) string {
		if *v.Holds {
			return w.text(yes, args...)
		}
		return w.text(no, args...)
	}
	switch v.Mode {
	case exchange.Exists.String():
		return either("exists", "absent")
	case exchange.Compare.String():
		return either("same", "differs", v.Expect)
	}
	return either("holds", "fails", w.condition(v))
}

// condition puts a predicate into words.
func (w responseWriter) condition(v CertifiedValue) string {
	sign := "≥"
	left, number, atLeast := strings.Cut(v.Predicate, ">=")
	if !atLeast {
		sign = "≤"
		left, number, _ = strings.Cut(v.Predicate, "<=")
	}
	quantity := "value"
	switch {
	case left == "age" && v.Field != "age":
		quantity = "age"
	case strings.HasPrefix(left, "count("):
		quantity = "rows"
	case strings.HasPrefix(left, "sum("):
		quantity = "sum"
	}
	return w.text(quantity) + " " + sign + " " + number
}

func (w responseWriter) limits() section {
	s := section{title: w.text("limits")}
	for _, key := range []string{"later", "complete", "names", "paper"} {
		s.lines = append(s.lines, w.line(key, w.text(key+"-limit")))
	}
	return s
}
