package verify

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"html"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/ledger/checkpoint"
	"xinqiao/ledger/merkle"
)

// Evidence is what an evidence file says, entry by entry.
type Evidence struct {
	Partial   Partial         `json:"partial,omitzero"`
	Origin    string          `json:"origin,omitempty"`
	Exporter  exchange.Dept   `json:"exporter,omitempty"`
	Created   time.Time       `json:"created,omitzero"`
	Size      uint64          `json:"size,omitempty"` // of the tree whose head was cosigned
	Root      string          `json:"root,omitempty"`
	Cosigners []exchange.Dept `json:"cosigners,omitempty"`
	Cosigned  time.Time       `json:"cosigned,omitzero"` // the latest of the cosignatures' times
	Entries   []Finding       `json:"entries,omitempty"`
	Range     *Stretch        `json:"range,omitempty"` // instead of entries
	// Chains say whether accesses about one person are missing among the entries; no file says it.
	Chains []*Chain `json:"chains,omitempty"`
	// List is set in a person's access list. Entries then are what proves it.
	List *AccessList `json:"list,omitempty"`
}

// Finding is one entry.
type Finding struct {
	Index     uint64        `json:"index"`
	Entry     string        `json:"entry"`
	Kind      string        `json:"kind"`
	Result    string        `json:"result"`             // committed | stale | refused
	Because   string        `json:"because,omitempty"`  // the slot that made it stale or refused
	Time      time.Time     `json:"time"`               // ledger time
	Author    exchange.Dept `json:"author"`             // who signed it
	Frame     uint64        `json:"frame"`              // the number of the author's frame that holds it
	LeafHash  string        `json:"leafHash"`           //
	Requester exchange.Dept `json:"requester,omitzero"` // of accesses
	Holder    exchange.Dept `json:"holder,omitzero"`    //
	Class     string        `json:"class,omitempty"`    //
	Outcome   string        `json:"outcome,omitempty"`  // allowed | no_record | denied
	Fact      string        `json:"fact,omitempty"`     // of fact changes: "set grant …"
	Denials   *Denials      `json:"denials,omitempty"`  // of summed up denials
	Erasure   *Erasure      `json:"erasure,omitempty"`  // of erasures
	Disposal  *Disposal     `json:"disposal,omitempty"` // of certificates of disposal
	Detail    *Detail       `json:"detail,omitempty"`   // when a party disclosed the body
	Decision  *Decided      `json:"decision,omitempty"` // of accesses, when somebody has judged them; no file says it
}

// Denials is how many requests the author has denied to the finding's requester
// without an entry for each, and when.
type Denials struct {
	Count uint64    `json:"count"`
	From  time.Time `json:"from"`
	To    time.Time `json:"to"`
}

// Erasure is whose access the author has had the detail of erased, and why.
type Erasure struct {
	Holder exchange.Dept `json:"holder"`
	Entry  string        `json:"entry"` // the access's id
	Reason string        `json:"reason"`
	Basis  string        `json:"basis"` // the article it rests on
}

// Disposal is what the author has got and disposed of.
type Disposal struct {
	Holder  exchange.Dept     `json:"holder"`
	Entries []string          `json:"entries"` // ids of the accesses
	How     exchange.Disposal `json:"how"`
}

// Detail is what a disclosed body adds. The subject's identifier is masked, except with Options.FullNumbers.
type Detail struct {
	Item       exchange.Item     `json:"item"`
	Subject    string            `json:"subject"`
	Views      []string          `json:"views"`
	Purpose    exchange.Purpose  `json:"purpose"`
	Matter     exchange.Matter   `json:"matter"`
	Case       exchange.Case     `json:"case"`
	Operator   exchange.Operator `json:"operator"`
	Unit       exchange.Unit     `json:"unit,omitempty"`       // the operator's, where they are of one
	Supervisor exchange.Operator `json:"supervisor,omitempty"` // who approved it
	// Signed are those of the two with whose signature the request came.
	Signed  []exchange.Operator `json:"signed,omitempty"`
	Rule    string              `json:"rule,omitempty"`
	Reasons []exchange.Code     `json:"reasons,omitempty"`
}

// describe reads what the files say. It proves nothing; it is a pure function
// of the files, so that exporter and verifier write the same report.
func describe(files map[string][]byte, m Manifest, head checkpoint.Note, stretch *Stretch) (Evidence, error) {
	h := signedHead(head)
	d := Evidence{Partial: m.Partial, Range: stretch, Origin: m.Origin, Exporter: m.Exporter, Created: m.Created.UTC(),
		Size: h.Size, Root: h.Root, Cosigners: h.Cosigners, Cosigned: h.Cosigned}
	for _, index := range m.Entries {
		f, err := finding(files, index)
		if err != nil {
			return d, fmt.Errorf("entry %d: %w", index, err)
		}
		d.Entries = append(d.Entries, f)
	}
	var err error
	if _, ok := files[fileList]; ok {
		d.List, err = listIn(files, m)
	}
	return d, err
}

func finding(files map[string][]byte, index uint64) (Finding, error) {
	raw := files[leafFile(index)]
	leaf, entry, err := ledger.DecodeLeaf(raw)
	if err != nil {
		return Finding{}, err
	}
	_, frame, err := ledger.DecodeFrameRecord(files[frameFile(leaf.Frame)])
	if err != nil {
		return Finding{}, err
	}
	hash := merkle.LeafHash(gm.Emmansun(), raw)
	f := Finding{Index: index, Entry: entry.ID.String(), Kind: entry.Name(), Result: leaf.Result.String(), Time: leaf.At(),
		Author: entry.Author, Frame: frame.Seq, LeafHash: hex.EncodeToString(hash[:])}
	if leaf.Slot != ledger.SlotNone {
		f.Because = leaf.Slot.String()
	}
	if c := entry.Fact; c != nil {
		f.Fact = fmt.Sprintf("%s %s %s", c.Action, c.Type, c.Key)
	}
	if a := entry.Access; a != nil {
		f.Requester, f.Holder, f.Class, f.Outcome = a.Requester, a.Holder, a.Class, a.Outcome.String()
	}
	if s := entry.Denied; s != nil {
		f.Requester, f.Holder = s.Requester, entry.Author
		f.Denials = &Denials{s.Count, time.UnixMilli(s.From).UTC(), time.UnixMilli(s.To).UTC()}
	}
	if x := entry.Erase; x != nil {
		f.Erasure = &Erasure{x.Holder, x.Entry.String(), x.Reason.String(), x.Reason.Basis()}
	}
	if a := entry.Ack; a != nil && a.Disposed != "" {
		f.Disposal = &Disposal{Holder: a.Holder, How: a.Disposed}
		for _, id := range a.Entries {
			f.Disposal.Entries = append(f.Disposal.Entries, id.String())
		}
	}
	if b, ok := files[bodyFile(index)]; ok {
		body, _, err := ledger.DecodeBody(gm.Emmansun(), b)
		if err != nil {
			return f, err
		}
		f.Detail = detailOf(body)
	}
	return f, nil
}

// named returns a person's name, and whether their signature came with the request. Without
// one it is the word of the requester's system, who can call somebody "op-17 (with their signature)": what
// is no identifier stands between quotation marks.
func (d *Detail) named(who exchange.Operator, w labels) string {
	name := string(who)
	if who != "" && !who.Valid() {
		name = `"` + strings.ReplaceAll(name, `"`, string(unicode.ReplacementChar)) + `"`
	}
	if slices.Contains(d.Signed, who) {
		name += " (" + w.signed + ")"
	}
	return name
}

func detailOf(b ledger.Body) *Detail {
	d := &Detail{Item: b.Item, Subject: cmp.Or(string(b.Subject.Document),
		string(b.Subject.Kind)) + " " + shownID(b.Subject), Purpose: b.Purpose, Matter: b.Matter,
		Case: b.Case, Operator: b.Operator, Unit: b.Unit, Supervisor: b.Supervisor, Signed: b.Signed, Rule: b.Rule}
	for _, v := range b.Views {
		s := string(v.Field) + ":" + v.Mode.String()
		if v.Predicate != "" {
			s += ":" + v.Predicate
		}
		if b.Watch {
			s = string(v.Field) + ":changed"
		}
		d.Views = append(d.Views, s)
	}
	for _, r := range b.Reasons {
		d.Reasons = append(d.Reasons, r.Code)
	}
	return d
}

// masked shows the last four characters of an identifier.
func masked(id string) string {
	r := []rune(id)
	if len(r) <= 4 {
		return strings.Repeat("*", len(r))
	}
	return strings.Repeat("*", len(r)-4) + string(r[len(r)-4:])
}

// shownID masks an identifier, except a roll's, which has its size and names nobody.
func shownID(s exchange.Subject) string {
	if s.Kind == exchange.Roll {
		return s.ID
	}
	return masked(s.ID)
}

// line is one labelled value of the readable report.
type line struct{ label, value string }

// section is one block of it. The title is optional.
type section struct {
	title string
	lines []line
}

// Text returns what the evidence says in Chinese ("zh") or English ("en"). Times
// are those of China.
func (d Evidence) Text(lang string) string { return plainText(d.sections(displayLabels(lang))) }

func plainText(sections []section) string {
	var b strings.Builder
	for i, s := range sections {
		if s.title != "" {
			b.WriteString("\n" + s.title + "\n")
		} else if i > 0 {
			b.WriteString("\n")
		}
		for _, l := range s.lines {
			b.WriteString("  " + l.label + ": " + l.value + "\n")
		}
	}
	return b.String()
}

func (d Evidence) sections(w labels) []section {
	if d.hasNames() {
		return append(d.List.sections(w), d.List.named(w.lang).proof(d))
	}
	out := []section{{lines: []line{
		{w.ledger, d.Origin},
		{w.head, fmt.Sprintf("%d, SM3 %s", d.Size, d.Root)},
		{w.cosigned, fmt.Sprintf("%s (%s)", join(d.Cosigners), clock(d.Cosigned))},
		{w.exported, fmt.Sprintf("%s (%s)", d.Exporter, clock(d.Created))},
	}}}
	if d.List != nil {
		return append(out, d.List.sections(w)...)
	}
	if d.Range != nil {
		out = append(out, d.Range.section(w))
	}
	for _, f := range d.Entries {
		lines := f.lines(w)
		for i := range lines {
			lines[i].value = visible(lines[i].value)
		}
		out = append(out, section{fmt.Sprintf("%s %d", w.entry, f.Index), lines})
	}
	if d.Chains != nil {
		s := section{title: w.chains}
		for _, c := range d.Chains {
			s.lines = append(s.lines, c.line(w))
		}
		out = append(out, s)
	}
	return out
}

// visible replaces characters that end a line, turn it round, speak to a terminal or are not seen, and all
// spaces but single ones: with enough of them a terminal begins a new line. A body repeats what a denied request said,
// whatever that was, and may not write the report.
func visible(s string) string {
	before := rune(0)
	return strings.Map(func(r rune) rune {
		again := r == ' ' && before == ' '
		if before = r; again || unseen(r) {
			return unicode.ReplacementChar
		}
		return r
	}, s)
}

// unseen is a list of its own, part of the format: that of a library changes with Unicode's.
func unseen(r rune) bool {
	for _, span := range [...][2]rune{{0, 0x1f}, {0x7f, 0xa0}, {0xad, 0xad}, {0x34f, 0x34f}, {0x61c, 0x61c}, {0x115f, 0x1160}, {0x1680, 0x1680}, {0x17b4, 0x17b5},
		{0x180b, 0x180f}, {0x2000, 0x200f}, {0x2028, 0x202f}, {0x205f, 0x206f}, {0x2800, 0x2800}, {0x3000, 0x3000}, {0x3164, 0x3164}, {0xfe00, 0xfe0f},
		{0xfeff, 0xfeff}, {0xffa0, 0xffa0}, {0xfff0, 0xfffb}, {0xe0000, 0xe0fff}} {
		if span[0] <= r && r <= span[1] {
			return true
		}
	}
	return false
}

func (f Finding) lines(w labels) []line {
	list := []line{
		{w.id, f.Entry},
		{w.kind, w.term(f.Kind)},
		{w.when, clock(f.Time)},
		{w.signedBy, fmt.Sprintf("%s, %s %d", f.Author, w.frame, f.Frame)},
	}
	if f.Outcome != "" {
		list = append(list, line{w.asked, string(f.Requester)}, line{w.of, string(f.Holder)}, line{w.class, f.Class},
			line{w.outcome, w.term(f.Outcome)})
	}
	if s := f.Denials; s != nil {
		list = append(list, line{w.asked, string(f.Requester)}, line{w.of, string(f.Holder)}, line{w.count, strconv.FormatUint(s.Count, 10)},
			line{w.span, clock(s.From) + " – " + clock(s.To)})
	}
	if x := f.Erasure; x != nil {
		list = append(list, line{w.erased, fmt.Sprintf("%s, %s", x.Holder, x.Entry)}, line{w.because, fmt.Sprintf("%s (%s)", w.term("erase-"+x.Reason), x.Basis)})
	}
	if d := f.Disposal; d != nil {
		list = append(list, line{w.disposed, fmt.Sprintf("%s, %s", d.Holder, join(d.Entries))}, line{w.how, w.term(string(d.How))})
	}
	if f.Fact != "" {
		list = append(list, line{w.fact, f.Fact})
	}
	if d := f.Detail; d != nil {
		list = append(list, line{w.item, string(d.Item)}, line{w.subject, d.Subject}, line{w.views, strings.Join(d.Views, ", ")},
			line{w.purpose, string(d.Purpose)}, line{w.matter, string(d.Matter)}, line{w.case_, string(d.Case)},
			line{w.operator, d.named(d.Operator, w)})
		if d.Unit != "" {
			list = append(list, line{w.unit, string(d.Unit)})
		}
		if d.Supervisor != "" {
			list = append(list, line{w.supervisor, d.named(d.Supervisor, w)})
		}
		if d.Rule != "" {
			list = append(list, line{w.rule, d.Rule})
		}
		if len(d.Reasons) > 0 {
			list = append(list, line{w.reasons, join(d.Reasons)})
		}
	} else if f.Outcome != "" {
		list = append(list, line{w.item, w.sealed})
	}
	if d := f.Decision; d != nil && d.Judged {
		list = append(list, line{w.decision, w.judged})
	} else if d != nil {
		list = append(list, line{w.decision, fmt.Sprintf("%s: %s (%s)", w.unjudged, w.term("gap-"+string(d.Why)), d.Why)})
	}
	result := w.term(f.Result)
	if f.Because != "" {
		result += " (" + f.Because + ")"
	}
	return append(list, line{w.result, result}, line{w.leaf, f.LeafHash})
}

func (d Evidence) text() []byte {
	page := func(w labels) string { return w.title + "\n" + w.claim + "\n\n" + plainText(d.sections(w)) }
	return []byte(d.Partial.Text("zh") + d.Partial.Text("en") + page(labelsOf("zh")) + "\n" + page(labelsOf("en")))
}

func (d Evidence) html() []byte {
	if d.hasNames() {
		return d.listPage("zh", "en")
	}
	var b strings.Builder
	b.WriteString("<!DOCTYPE html>\n<html lang=\"zh-CN\">\n<head>\n<meta charset=\"utf-8\">\n<title>" +
		html.EscapeString(labelsOf("zh").title) + "</title>\n<style>\n" +
		"body{font-family:sans-serif;max-width:60em;margin:2em auto;padding:0 1em;line-height:1.5}\n" +
		"table{border-collapse:collapse;width:100%;margin:0 0 1.5em}\n" +
		"th{text-align:left;font-weight:normal;color:#555;width:12em;vertical-align:top}\n" +
		"th,td{border-bottom:1px solid #ddd;padding:.25em .5em;overflow-wrap:anywhere}\n" +
		"@media print{table{break-inside:avoid}}\n</style>\n</head>\n<body>\n")
	b.WriteString(d.Partial.html("zh") + d.Partial.html("en"))
	for _, lang := range []string{"zh", "en"} {
		w := labelsOf(lang)
		b.WriteString(htmlSection(lang, w.title, w.claim, d.sections(w)))
	}
	b.WriteString("</body>\n</html>\n")
	return []byte(b.String())
}

func htmlSection(lang, title, claim string, sections []section) string {
	var b strings.Builder
	fmt.Fprintf(&b, "<section lang=%q>\n<h1>%s</h1>\n<p>%s</p>\n", lang, html.EscapeString(title),
		html.EscapeString(claim))
	for _, s := range sections {
		if s.title != "" {
			b.WriteString("<h2>" + html.EscapeString(s.title) + "</h2>\n")
		}
		b.WriteString("<table>\n")
		for _, l := range s.lines {
			b.WriteString("<tr><th>" + html.EscapeString(l.label) + "</th><td>" +
				html.EscapeString(l.value) + "</td></tr>\n")
		}
		b.WriteString("</table>\n")
	}
	b.WriteString("</section>\n")
	return b.String()
}

func clock(t time.Time) string {
	return t.In(exchange.Zone()).Format("2006-01-02 15:04:05 -07:00")
}

func join[T ~string](list []T) string {
	out := make([]string, len(list))
	for i, s := range list {
		out[i] = string(s)
	}
	return strings.Join(out, ", ")
}
