package table

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/html"
	"golang.org/x/net/html/atom"

	"xinqiao/exchange/internal/core/normalize"
)

// lineBreak stands for <br> until white space is collapsed. A line ending in the markup is only a space.
const lineBreak = "\u2028"

var (
	shownNumber = regexp.MustCompile(`^[¥￥]?(-?[\d,.]+)(E[-+]\d+|%)?元?$`)
)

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
	tag     html.Token
	text    []byte // for readRuns
	struck  bool
	paint   paint
	open    []styledElement // from the outermost that has an effect
	picture bool            // an image or a control could stand for the value
	unknown bool            // markup has taken part of the value
}

// styledElement is an open element with its own effects and those that it inherits.
type styledElement struct {
	name    atom.Atom
	effects effect
}

func (c *htmlCell) effects() effect {
	if len(c.open) == 0 {
		return 0
	}
	return c.open[len(c.open)-1].effects
}

func (c *htmlCell) write(text string) {
	switch effects := c.effects(); {
	case len(c.text) == 0 && strings.TrimSpace(text) == "":
	case effects&hides != 0:
		c.text = append(c.text, hiddenRun+text+cellRun...)
	case effects&strikes != 0:
		c.text = append(c.text, struckRun+text+cellRun...)
	case effects&raises != 0:
		c.text = append(c.text, raisedRun+text+cellRun...)
	case effects&unclear != 0:
		c.text = append(c.text, seam+text+seam...)
	default:
		c.text = append(c.text, text...)
	}
}

func (c *htmlCell) readTag(t html.Token, effects effect) {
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
	void := slices.Contains([]atom.Atom{atom.Br, atom.Img, atom.Input, atom.Col, atom.Hr, atom.Wbr}, t.DataAtom)
	if t.Type == html.StartTagToken && !void && (effects != 0 || len(c.open) > 0) {
		c.open = append(c.open, styledElement{t.DataAtom, effects | c.effects()})
	}
	for i, open := range slices.Backward(c.open) {
		if t.Type == html.EndTagToken && open.name == t.DataAtom {
			c.open = c.open[:i]
			break
		}
	}
}

// value returns the cell's text, and a marker if it is a bad cell. Excel adds the stored value as x:str or x:num.
func (c *htmlCell) value() (text, marker string) {
	text, marker = readRuns(string(c.text), c.struck)
	text = unguard(collapseSpace(text))
	if stored := htmlAttribute(c.tag, "x:str"); stored != "" {
		text = strings.TrimPrefix(stored, "'")
	} else if stored := htmlAttribute(c.tag, "x:num"); stored != "" && isRounding(text, stored) {
		text = numberFormat{}.apply(stored, false)
	}
	switch {
	case marker == normalize.Struck && text != "":
		return text, marker
	case c.unknown, marker == normalize.UnknownFormat, c.picture && text == "":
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
