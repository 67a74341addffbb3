package table

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"xinqiao/exchange/normalize"
)

// lineBreak stands for <br> until white space is collapsed. A line ending in the markup is only a space.
const lineBreak = "\u2028"

var (
	lineThrough = regexp.MustCompile(`(?i)decoration[^;]*line-through|line-through:\s*(single|double)`)
	cssRule     = regexp.MustCompile(`([^{}]+)\{([^{}]*)\}`)
	cssSelector = regexp.MustCompile(`([.#][-\pL\w]+)(?:[\s>]+(?:tr|td|span|\*))*\s*(?:,|$)`)
	shownNumber = regexp.MustCompile(`^[¥￥]?(-?[\d,.]+)(E[-+]\d+|%)?元?$`)
)

// struckSelectors has the classes (.name) and IDs (#name) that a page's style sheets strike through.
type struckSelectors map[string]bool

func (s struckSelectors) add(css string) error {
	for _, rule := range cssRule.FindAllStringSubmatch(css, -1) {
		if !lineThrough.MatchString(rule[2]) {
			continue
		}
		for _, m := range cssSelector.FindAllStringSubmatch(rule[1], -1) {
			if len(s) > maxColumns || len(m[1]) > 1024 {
				return tooLarge("too many styles")
			}
			s[strings.Clone(m[1])] = true
		}
	}
	return nil
}

// match reports whether an element strikes its content through.
func (s struckSelectors) match(t html.Token) bool {
	for class := range strings.FieldsSeq(htmlAttribute(t, "class")) {
		if s["."+class] {
			return true
		}
	}
	return t.Data == "s" || t.Data == "strike" || t.Data == "del" || s["#"+htmlAttribute(t, "id")] ||
		lineThrough.MatchString(htmlAttribute(t, "style"))
}

func htmlAttribute(t html.Token, name string) string {
	for _, a := range t.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

// htmlCell collects the content of a cell.
type htmlCell struct {
	tag      html.Token
	text     []byte // for joinRuns
	struck   bool
	struckBy []atom.Atom // the open elements, from the outermost that strikes its content through
	picture  bool        // an image or a control could stand for the value
	unknown  bool        // markup has taken part of the value
}

func (c *htmlCell) write(text string) {
	switch {
	case len(c.text) == 0 && strings.TrimSpace(text) == "":
	case len(c.struckBy) > 0:
		c.text = append(c.text, struckRun+text+cellRun...)
	default:
		c.text = append(c.text, text...)
	}
}

func (c *htmlCell) readTag(t html.Token, strikes bool) {
	switch t.Data {
	case "br", "p", "div", "li", "h1", "h2", "h3", "h4":
		c.write(lineBreak)
	case "img", "input":
		c.picture = true
	case "select":
		c.unknown = true
	default: // an unescaped < starts a tag that neither HTML nor Office defines
		c.unknown = c.unknown || t.DataAtom == 0 && !strings.Contains(t.Data, ":")
	}
	if t.Type == html.StartTagToken && (strikes || len(c.struckBy) > 0) {
		c.struckBy = append(c.struckBy, t.DataAtom)
	}
	for i, open := range slices.Backward(c.struckBy) {
		if t.Type == html.EndTagToken && open == t.DataAtom {
			c.struckBy = c.struckBy[:i]
			break
		}
	}
}

// value returns the cell's text, and a marker if it is a bad cell. Excel adds the stored value as x:str or x:num.
func (c *htmlCell) value() (text, marker string) {
	text, struck := joinRuns(string(c.text), c.struck)
	text = unguard(collapseSpace(text))
	if stored := htmlAttribute(c.tag, "x:str"); stored != "" {
		text = strings.TrimPrefix(stored, "'")
	} else if stored := htmlAttribute(c.tag, "x:num"); stored != "" && isRounding(text, stored) {
		text = numberFormat{}.apply(stored, false)
	}
	switch {
	case struck && text != "":
		return text, normalize.Struck
	case c.unknown, c.picture && text == "":
		return text, normalize.UnknownFormat
	case text == "" && htmlAttribute(c.tag, "x:fmla") != "":
		return text, normalize.Uncomputed
	}
	return text, ""
}

// collapseSpace treats white space as a browser does, and drops empty lines.
func collapseSpace(text string) string {
	var lines []string
	for line := range strings.SplitSeq(text, lineBreak) {
		words := strings.FieldsFunc(line, func(r rune) bool { return r == ' ' || r == '\t' || isLineEnd(r) })
		if !isBlank(words) {
			lines = append(lines, strings.ReplaceAll(strings.Join(words, " "), "\u00a0", " "))
		}
	}
	return strings.Join(lines, "\n")
}

// isRounding reports whether a cell shows less than its stored number. A date or a padded code shows more.
func isRounding(shown, stored string) bool {
	m := shownNumber.FindStringSubmatch(strings.TrimSpace(shown))
	if m == nil {
		return shown == "" || shown == "-"
	}
	a, shownErr := strconv.ParseFloat(strings.ReplaceAll(m[1], ",", ""), 64)
	b, storedErr := strconv.ParseFloat(stored, 64)
	return shownErr == nil && storedErr == nil && (m[2] != "" || a != b && math.Abs(a-b) < 1 || b >= 1e15)
}
