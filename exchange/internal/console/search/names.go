package search

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/width"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/normalize"
)

var (
	likeIdentifier = regexp.MustCompile(`^[0-9][0-9A-Z]{14,18}$`)
	likeMask       = regexp.MustCompile(`\*{4}|^[A-Z2-7]{4}$`) // or like the code beside it
	separators     = regexp.MustCompile(`[，、；;]|,\s`)
	namedOperator  = regexp.MustCompile(`([^\s，、,]+?) ?[（(]([\w.-]+)[)）]`) // as pages show one
)

// interpretText returns f with the text of the search box. It takes out periods and outcomes, unless they are a name
// or a part of one, and reads the rest as names.
func (c *pages) interpretText(r *web.Request, text string, f view.Filter, d view.Directory) (view.Filter, error) {
	isName := func(text string) bool {
		parameter, _, err := c.knownValue(r.Context(), text) // after an error, interpret meets it again
		_, item := view.LookUp(d.Items, text)
		_, purpose := view.LookUp(d.Purposes, text)
		return parameter != "" || err != nil || item || purpose || r.OperatorsNamed(text) != nil
	}
	if text == "" || isName(text) {
		return c.interpretAll(r, text, f, d)
	}
	plain := namedOperator.ReplaceAllStringFunc(text, func(shown string) string {
		m := namedOperator.FindStringSubmatch(shown)
		if name := r.RosterName(exchange.Operator(m[2])); name != "" && strings.HasSuffix(m[1], name) {
			if len(r.OperatorsNamed(name)) == 1 { // unlike an ID, a name cannot be another department's
				return strings.TrimSuffix(m[1], name) + " " + name + " "
			}
			return strings.TrimSuffix(m[1], name) + " " + m[2] + " "
		}
		return shown
	})
	said, rest, why := readPhrases(plain, r.Clock(), isName)
	rest = strings.TrimSpace(separators.ReplaceAllString(rest, " "))
	if why == nil && (len(said) > 0 || rest != text && rest != "") {
		narrowed := f.With()
		if said["period"] != "" || said["from"] != "" {
			narrowed = f.With("period", "", "from", "", "to", "")
		}
		maps.Copy(narrowed, said)
		if narrowed, why = c.interpretAll(r, rest, narrowed, d); !refused(why) {
			return narrowed, why
		}
	}
	whole, err := c.interpretAll(r, text, f, d)
	if refused(err) && why != nil && !looksLikeIdentifier(text) {
		return whole, why
	}
	return whole, err
}

// interpretAll returns f with a text, read as one name or else as several.
func (c *pages) interpretAll(r *web.Request, text string, f view.Filter, d view.Directory) (view.Filter, error) {
	const maxWords = 5
	whole := f.With()
	if text == "" {
		return whole, nil
	}
	why := c.interpret(r, text, whole, d)
	words := strings.Fields(text)
	if !refused(why) || len(words) < 2 || len(words) > maxWords {
		return whole, why
	}
	named := view.Filter{}
	for _, word := range words {
		one := view.Filter{}
		if err := c.interpret(r, word, one, d); refused(err) && looksLikeIdentifier(text) {
			return whole, why
		} else if err != nil {
			return whole, err
		}
		for name, value := range one { // its only parameter
			if named[name] != "" && d.Of(name) == nil {
				return whole, web.Invalid("q", "search.several", named[name], value)
			}
			named[name] = strings.TrimSpace(named[name] + " " + value)
		}
	}
	maps.Copy(whole, named)
	return whole, nil
}

// knownValue returns the parameter and value by which the ledger has rows for text, in any letter case.
func (c *pages) knownValue(ctx context.Context, text string) (name, value string, err error) {
	narrow := width.Fold.String(text)
	for _, spelling := range slices.Compact([]string{narrow, strings.ToLower(narrow), strings.ToUpper(narrow)}) {
		for _, q := range []exchange.LedgerQuery{{Operator: exchange.Operator(spelling)},
			{Case: normalize.Case(exchange.Case(spelling))}, {Unit: exchange.Unit(text)}, {Authority: spelling}} {
			counts, err := c.Ledger.Count(ctx, q)
			for name, value := range q.Looked() { // its only parameter
				if err != nil || counts.Rows > 0 {
					return name, value, err
				}
			}
		}
	}
	return "", "", nil
}

// interpret adds a name to the filter, as the parameter that it belongs to.
func (c *pages) interpret(r *web.Request, text string, f view.Filter, d view.Directory) error {
	if name, value, err := c.knownValue(r.Context(), text); err != nil || name != "" {
		f[name] = value
		return err
	}
	if r.OperatorsNamed(text) != nil {
		f["operator"] = text
		return nil
	}
	var parameters []string
	for _, name := range []string{"department", "item", "purpose"} {
		found, exact := view.LookUp(d.Of(name), text)
		if exact || len(found) > 0 && name == "department" {
			parameters = []string{name}
			break
		} else if len(found) > 0 {
			parameters = append(parameters, name)
		}
	}
	switch {
	case len(parameters) == 1:
		f[parameters[0]] = text
		return nil
	case len(parameters) > 1:
		f["about"] = text
		return nil
	case !strings.Contains(text, " ") && d.Everyday(text) != "":
		f["item"] = d.Everyday(text)
		return nil
	case looksLikeIdentifier(text):
		return web.Invalid("q", "person.bad")
	case likeMask.MatchString(text):
		return web.Invalid("q", "search.masked", text)
	}
	return web.Invalid("q", unknownName, text)
}

func looksLikeIdentifier(text string) bool {
	return likeIdentifier.MatchString(strings.ToUpper(strings.Join(strings.Fields(width.Fold.String(text)), "")))
}
