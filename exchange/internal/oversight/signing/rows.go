package signing

import (
	"maps"
	"regexp"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
)

// With returns the names together with those of the departments and operators in a view's rows. A function returns
// an empty name for a code that it does not know.
func (n Names) With(view View, dept func(exchange.Dept) lang.Text, operator func(exchange.Operator) string) Names {
	all := Names{}
	for _, row := range view.Rows {
		for _, key := range row.codes {
			if kind, code, _ := strings.Cut(key, " "); kind == "dept" {
				all[key] = dept(exchange.Dept(code))
			} else {
				all[key] = lang.Text{ZH: operator(exchange.Operator(code))}
			}
		}
	}
	maps.Copy(all, n)
	return all
}

// markedName matches a name from the node with the code after it.
var markedName = regexp.MustCompile(`〖([^〗]*)〗 \([^()]*\)`)

// NamesOnly drops the marks around names, and the codes beside them. It is for the console, which trusts its node.
func NamesOnly(text string) string { return markedName.ReplaceAllString(text, "$1") }

var finalCode = regexp.MustCompile(` \([a-z][\w/-]*\)$`)

// Plain returns the row's value for the console.
func (r Row) Plain(l lang.Language) string {
	if r.endsInCode {
		return finalCode.ReplaceAllString(r.Value.In(l), "")
	}
	if r.codes == nil {
		return r.Value.In(l)
	}
	return NamesOnly(r.Value.In(l))
}

func departmentRow(label lang.Text, d exchange.Dept, names Names) Row {
	return Row{Label: label, Value: names.text("dept", string(d)), Department: d, codes: []string{"dept " + string(d)}}
}

var operatorForm = regexp.MustCompile(`^(?:([\w.-]+)/)?([\w.-]+)$`)

// operatorRow names the operators in a list such as "zhujian/op-1, op-2", one on each line. Any other text stays as it
// is. The node knows only its own department's people by name.
func operatorRow(label lang.Text, list string, own exchange.Dept, names Names) Row {
	row := Row{Label: label}
	separator := ""
	add := func(kind, code string, text lang.Text) {
		row.Value.ZH += separator + text.ZH
		row.Value.EN += separator + text.EN
		row.codes = append(row.codes, kind+" "+code)
	}
	for person := range strings.SplitSeq(list, ", ") {
		m := operatorForm.FindStringSubmatch(person)
		if m == nil {
			return Row{Label: label, Value: literal(list)}
		}
		dept := m[1]
		if dept != "" {
			add("dept", dept, names.text("dept", dept))
			separator = " "
		}
		if dept == "" || dept == string(own) {
			add("operator", m[2], names.text("operator", m[2]))
		} else {
			add("operator", m[2], literal(m[2]))
		}
		separator = "\n"
	}
	return row
}

func (v *Viewer) signerRow(by exchange.Operator, at time.Time, names Names) Row {
	row := operatorRow(messages.Lookup("row.signer"), string(by), "", names)
	when := " · " + at.In(exchange.Zone()).Format(time.DateTime)
	row.Value.ZH += when
	row.Value.EN += when
	return row
}

// entriesRow counts the ledger entries in a result of Ranges. Any other text stays as it is.
func (v *Viewer) entriesRow(label lang.Text, ranges string) Row {
	var count, least uint64
	for part := range strings.SplitSeq(ranges, ", ") {
		from, to, isRange := strings.Cut(part, "-")
		if !isRange {
			to = from
		}
		first, firstErr := strconv.ParseUint(from, 10, 63)
		last, lastErr := strconv.ParseUint(to, 10, 63)
		if firstErr != nil || lastErr != nil || first < least || last < first {
			return Row{Label: label, Value: literal(ranges)}
		}
		count += last - first + 1
		least = last + 1
	}
	return Row{Label: label, Value: messages.Text("entries", count), Detail: ranges}
}
