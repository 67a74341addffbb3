// Package disclosure keeps the disclosure register (公开档案), topic requests (点题公开) and feedback. The ledger has
// the hash of each published text; the texts stay outside it, so that they can be taken down.
package disclosure

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
)

// Limits of a register item, in characters.
const (
	maxContent = 5000
	maxField   = 200 // every other field
)

// maxText bounds an encoded Text, in bytes.
const maxText = 64 << 10

// Fields is what a department writes about a register item.
type Fields struct {
	Title    string `json:"title" cbor:"1,keyasint"`
	Audience string `json:"audience,omitempty" cbor:"2,keyasint"`
	Form     string `json:"form,omitempty" cbor:"3,keyasint"` // where and how it is made public
	Content  string `json:"content,omitempty" cbor:"4,keyasint"`
	Until    string `json:"until,omitempty" cbor:"5,keyasint"`    // the last day of its period, as in 2027-06-30
	Feedback string `json:"feedback,omitempty" cbor:"6,keyasint"` // how the public can respond
}

// A Text is one published version of a register item, or the outcome of a topic request. The ledger has the SM3 hash
// of its JSON form.
type Text struct {
	ID         string        `json:"id"`
	Version    int           `json:"version"`
	Department exchange.Dept `json:"department"`
	Fields
	Review string `json:"review,omitempty"` // the second administrator's opinion

	// The outcome of a topic request has a title, and one of these.
	Answer  string  `json:"answer,omitempty"` // the ID of a register item
	Article Article `json:"article,omitempty"`

	Salt string `json:"salt"` // so that the hash does not confirm a guess about a text that was taken down
}

// ParseText decodes a published text.
func ParseText(raw []byte) (t Text, err error) {
	if len(raw) > maxText {
		return t, fmt.Errorf("decode a disclosure text: %d bytes are over the limit of %d", len(raw), maxText)
	}
	if err := json.Unmarshal(raw, &t); err != nil {
		return Text{}, fmt.Errorf("decode a disclosure text: %w", err)
	}
	return t, nil
}

// An Article is a ground for refusing a topic request: an article of the Regulation on the Disclosure of Government
// Information (State Council Decree 711), with its item after a hyphen.
type Article string

type ground struct {
	article Article
	text    lang.Text
}

func grounds() []ground {
	return []ground{
		{"14", lang.Text{ZH: "第十四条（国家秘密或危及安全）", EN: "14 (state secrets or a risk to security)"}},
		{"15", lang.Text{ZH: "第十五条（商业秘密、个人隐私）", EN: "15 (trade secrets or personal privacy)"}},
		{"16", lang.Text{ZH: "第十六条（内部事务、过程性信息）", EN: "16 (internal or preparatory information)"}},
		{"36-4", lang.Text{ZH: "第三十六条第四项（信息不存在）", EN: "36(4) (the information does not exist)"}},
		{"36-5", lang.Text{ZH: "第三十六条第五项（不由本机关公开）", EN: "36(5) (another body is responsible)"}},
		{"36-6", lang.Text{ZH: "第三十六条第六项（重复申请）", EN: "36(6) (a repeated request)"}},
		{"39", lang.Text{ZH: "第三十九条（属于信访、投诉、举报）", EN: "39 (a petition, complaint or accusation)"}},
	}
}

// Articles lists the grounds for a refusal.
func Articles() (list []Article) {
	for _, g := range grounds() {
		list = append(list, g.article)
	}
	return list
}

// Citation returns the article's citation, or "" for an unknown one.
func (a Article) Citation(l lang.Language) string {
	all := grounds()
	i := slices.IndexFunc(all, func(g ground) bool { return g.article == a })
	if i < 0 {
		return ""
	}
	return lang.Text{ZH: "《政府信息公开条例》", EN: "Government Information Disclosure Regulation, Art. "}.In(l) +
		all[i].text.In(l)
}

// A Cause says why an act is refused.
type Cause string

// The causes.
const (
	Empty       Cause = "empty"
	TooLong     Cause = "too-long"
	Unprintable Cause = "unprintable"
	BadDate     Cause = "bad-date" // malformed, or in the past
	NoSuchValue Cause = "no-such-value"

	HasCitizenNumber Cause = "citizen-number"
	HasMobileNumber  Cause = "mobile-number"
	HasBankCard      Cause = "bank-card"
	HasEmail         Cause = "email"

	OwnDraft Cause = "own-draft" // the reviewer wrote it
	Changed  Cause = "changed"   // somebody else has acted in the meantime
	Full     Cause = "full"      // a limit on the number of records is reached

)

// A Refusal names the cause and, if there is one, the field. It never quotes the input.
type Refusal struct {
	Field string
	Cause Cause
	Limit int // of TooLong and Full
}

// Error returns the field and the cause, for a log.
func (r Refusal) Error() string { return strings.TrimPrefix(r.Field+": "+string(r.Cause), ": ") }

// Refusal implements webui.Refusal.
func (r Refusal) Refusal() (kind exchange.Kind, field, key string, args []any) {
	kind = exchange.Invalid
	if r.Field == "" {
		kind = exchange.Conflict
	}
	return kind, r.Field, "disclosure.refused." + string(r.Cause), []any{r.Limit}
}

// clean trims a text, unifies its line ends and checks its form. Only a multiline text keeps line breaks.
func clean(field string, text *string, limit int, multiline bool) error {
	*text = strings.TrimSpace(strings.ReplaceAll(*text, "\r\n", "\n"))
	unprintable := func(r rune) bool {
		return (unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r)) && r != '\t' && (r != '\n' || !multiline)
	}
	switch {
	case *text == "":
		return Refusal{Field: field, Cause: Empty}
	case utf8.RuneCountInString(*text) > limit:
		return Refusal{Field: field, Cause: TooLong, Limit: limit}
	case !utf8.ValidString(*text) || strings.ContainsFunc(*text, unprintable):
		return Refusal{Field: field, Cause: Unprintable}
	}
	return nil
}

// cleanPublic is clean for a text that will be published.
func (s *Scanner) cleanPublic(field string, text *string, limit int) error {
	if err := clean(field, text, limit, field == "content"); err != nil {
		return err
	}
	if cause := s.Scan(*text); cause != "" {
		return Refusal{Field: field, Cause: cause}
	}
	return nil
}

func (f *Fields) clean(s *Scanner, now time.Time) error {
	for _, err := range []error{s.cleanPublic("title", &f.Title, maxField),
		s.cleanPublic("audience", &f.Audience, maxField), s.cleanPublic("form", &f.Form, maxField),
		s.cleanPublic("content", &f.Content, maxContent), s.cleanPublic("feedback", &f.Feedback, maxField)} {
		if err != nil {
			return err
		}
	}
	if !periodEnd(f.Until).After(now) {
		return Refusal{Field: "until", Cause: BadDate}
	}
	return nil
}

// periodEnd returns the first instant after a day, or the zero time if the day is malformed.
func periodEnd(day string) time.Time {
	t, err := time.ParseInLocation(time.DateOnly, day, exchange.Zone())
	if err != nil {
		return time.Time{}
	}
	return t.AddDate(0, 0, 1)
}

func notFound() error {
	return &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "disclosure.Read",
		Msg: "there is no such register item, draft or topic"}
}
