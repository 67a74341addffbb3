package table

import (
	"regexp"
	"strings"

	"golang.org/x/net/html"
)

// An effect is what an element's style does to its text. Several effects combine as bits.
type effect uint8

const (
	strikes effect = 1 << iota
	hides
	raises
	unclear // the text may be hidden, or set apart from the text beside it
)

var (
	cssRule     = regexp.MustCompile(`([^{}]+)\{([^{}]*)\}`)
	cssSelector = regexp.MustCompile(`([.#][-\pL\w]+)(?:[\s>]+(?:tr|td|span|\*))*\s*(?:,|$)`)

	lineThrough = regexp.MustCompile(`(?i)decoration[^;]*line-through|line-through:\s*(single|double)`)
	cssHidden   = regexp.MustCompile(`(?i)^(?:display:none|visibility:(?:hidden|collapse)|mso-hide:all|` +
		`(?:opacity|font-size):0[a-z%]*)(?:!important)?$`)
	cssRaised = regexp.MustCompile(`(?i)^vertical-align:super`)
	cssWhite  = regexp.MustCompile(`(?i)^color:(?:white|transparent|#fff(?:fff)?$|rgba|rgb\(255,255,255)`)
	// cssHarmless matches the declarations that leave text in its place and in its size.
	cssHarmless = regexp.MustCompile(`(?i)^(?:$|color:|background|font-(?:family|weight|style)|` +
		`text-(?:align|decoration)|white-space|mso-)`)
)

// styleSheet has the effects of the classes (.name) and IDs (#name) that a page defines.
type styleSheet struct {
	selectors map[string]effect
	paints    map[string]paint
	// byExcel is set for a page that Excel has saved. It hides the end of a text that is too long for its column.
	byExcel bool
}

func (s styleSheet) add(css string) error {
	for _, rule := range cssRule.FindAllStringSubmatch(css, -1) {
		effects := effectsOfCSS(rule[2])
		colours := paintOfCSS(rule[2])
		for _, m := range cssSelector.FindAllStringSubmatch(rule[1], -1) {
			switch {
			case len(s.selectors) <= maxColumns && len(m[1]) <= 1024:
				s.selectors[strings.Clone(m[1])] |= effects
				s.paints[strings.Clone(m[1])] = colours.over(s.paints[m[1]])
			case effects&^unclear != 0: // an undefined class is unclear anyway
				return tooLarge("too many styles")
			}
		}
	}
	return nil
}

func effectsOfCSS(declarations string) (effects effect) {
	if declarations == "" {
		return 0
	}
	if lineThrough.MatchString(declarations) {
		effects = strikes
	}
	for declaration := range strings.SplitSeq(strings.Join(strings.Fields(declarations), ""), ";") {
		switch {
		case cssHidden.MatchString(declaration):
			effects |= hides
		case cssRaised.MatchString(declaration):
			effects |= raises
		case cssWhite.MatchString(declaration), !cssHarmless.MatchString(declaration):
			effects |= unclear
		}
	}
	return effects
}

// effectsOf returns what an element does to its content.
func (s styleSheet) effectsOf(t html.Token) effect {
	effects := effectsOfCSS(htmlAttribute(t, "style")) | s.selectors["#"+htmlAttribute(t, "id")]
	for class := range strings.FieldsSeq(htmlAttribute(t, "class")) {
		defined, ok := s.selectors["."+class]
		if !ok {
			defined = unclear // it is in a style sheet that the file does not include
		}
		effects |= defined
	}
	for _, a := range t.Attr {
		if a.Key == "hidden" {
			effects |= hides
		}
	}
	switch t.Data {
	case "s", "strike", "del":
		effects |= strikes
	case "sup":
		effects |= raises
	case "sub", "small", "a":
		effects |= unclear
	}
	return effects
}

// strikes reports whether a cell, a row or a group of rows is struck through.
func (s styleSheet) strikes(t html.Token) bool {
	for class := range strings.FieldsSeq(htmlAttribute(t, "class")) {
		if s.selectors["."+class]&strikes != 0 {
			return true
		}
	}
	return s.selectors["#"+htmlAttribute(t, "id")]&strikes != 0 || lineThrough.MatchString(htmlAttribute(t, "style"))
}
