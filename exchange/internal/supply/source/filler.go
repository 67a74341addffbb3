package source

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/width"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/material"
	"xinqiao/exchange/internal/core/normalize"
)

// A rowKind tells a list's records from the rows that only look like records.
type rowKind int

const (
	recordRow  rowKind = iota
	totalRow           // a subtotal of the subject's other rows
	noneRow            // it says that the subject has no record
	unclearRow         // its key is a placeholder, and it may still be a record
)

// These match the result of label.
var (
	totalLabel = regexp.MustCompile(`^(?:本页|个人|本人|以上)?(?:小计|合计|总计|共计|汇总|累计|(?:sub-?|grand)?totals?)` +
		`(?:$|[:(\d])|^共[\d一二两三四五六七八九十]+[套处条笔项宗个]$`)
	totalSuffix = regexp.MustCompile(`(?:小计|合计|总计|汇总):?$`)
	noneLabel   = regexp.MustCompile(`^(?:(?:名下|暂|查)?(?:无|没有)(?:住?房产?|房屋|不动产|登记|记录|信息|数据)*|none|nil)$`)
	placeholder = regexp.MustCompile(`^(?:[\pP\pS]+|x{2,}|n/?a|nan|unknown|tbd|空|不详|未知|缺失?|略|不适用|查无.*|` +
		`无证号?|[未待](?:办理?|办证|登记|定|补|查.*|发证|取得)|办理中)$`)
)

const unclearCause, unclearRemedy = "the row's key is a placeholder or a total's label",
	"give the row a real key, or delete it if it is no record"

// label returns a cell without differences of spacing, width and case, or "" if it cannot be a label.
func label(cell string) string {
	if len(cell) > 60 || strings.ContainsAny(cell, "123456789") && !strings.Contains(cell, "计") &&
		!strings.Contains(cell, "总") && !strings.Contains(cell, "共") {
		return ""
	}
	s := strings.ToLower(width.Fold.String(strings.Join(strings.Fields(normalize.Text(cell)), "")))
	return strings.Trim(s, "()[]【】。")
}

func isPlaceholder(cell string) bool {
	s := label(cell)
	return s != "" && (placeholder.MatchString(s) || noneLabel.MatchString(s))
}

// isTotalLabel recognises a subtotal by a cell other than the key, where words such as "total" can be values.
func isTotalLabel(cell string) bool {
	return strings.IndexByte(cell, "计"[2]) >= 0 && strings.Contains(cell, "计") && // the first test is the fastest
		slices.Contains([]string{"小计", "合计", "总计"}, strings.TrimSuffix(label(cell), ":"))
}

func isNothing(cell string) bool {
	return strings.Trim(normalize.Text(cell), "0.") == "" || isPlaceholder(cell)
}

// kindOf classifies a row by its values, which are in the catalogue's order.
func (m *Mapping) kindOf(values []string) rowKind {
	if m.key < 0 {
		return recordRow
	}
	decoded, _ := m.decode(m.Fields[m.key], values[m.key])
	key := label(decoded)
	empty := func() bool {
		return !slices.ContainsFunc(values, func(v string) bool { return v != values[m.key] && !isNothing(v) })
	}
	switch {
	case key == "":
	case totalLabel.MatchString(key):
		return totalRow
	case noneLabel.MatchString(key) && empty():
		return noneRow
	case totalSuffix.MatchString(key), isPlaceholder(key), isNothing(key) && empty():
		return unclearRow
	}
	return recordRow
}

// ValuesOf returns a record's values in the catalogue's order.
func (m *Mapping) ValuesOf(r Record) []string {
	values := make([]string, len(m.Fields))
	for i, f := range m.Fields {
		values[i] = r.Values[f.Name]
	}
	return values
}

// withoutFiller returns a subject's records without subtotals and the rows that say "none".
func (m *Mapping) withoutFiller(all []Record) (kept []Record, err error) {
	var total *Record
	for i, r := range all {
		switch m.kindOf(m.ValuesOf(r)) {
		case recordRow:
			kept = append(kept, r)
		case totalRow:
			total = &all[i]
		case unclearRow:
			return nil, r.BadValue(m.Rows.Key, fmt.Errorf("%w: %s", ErrMapping, unclearCause))
		}
	}
	if total != nil && kept == nil {
		return nil, total.BadValue(m.Rows.Key, fmt.Errorf("%w: a total has no rows", ErrMapping))
	}
	return kept, nil
}

// CheckTotals refuses to count a placeholder as a value, or to add up a row that is labelled as a total.
func CheckTotals(r Record, fields []material.FieldValue, views []exchange.View) error {
	for _, v := range views {
		if _, isTotal := v.Total(); isTotal && slices.ContainsFunc(fields, func(f material.FieldValue) bool {
			return isTotalLabel(f.Value) || f.Field == v.Field && isPlaceholder(f.Value)
		}) {
			return r.BadValue(v.Field, fmt.Errorf("%w: a placeholder or a subtotal cannot be counted: "+
				"map the placeholder to '' with codes, or delete the row", ErrMapping))
		}
	}
	return nil
}
