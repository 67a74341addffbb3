package catalogue

import (
	"fmt"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"unicode/utf8"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// Limits of an item, and of what is said about it. Any member can publish one, and every
// node checks it: what is over a limit is not looked at, nor repeated in a message.
const (
	maxList  = 64
	maxText  = 600 // bytes of one text
	maxFound = 100 // errors that are told one by one
)

// MaxPurposes bounds the purposes of one item.
const MaxPurposes = 1000

// HasManyPurposes reports whether an item has more purposes than were valid before ledger.FeatureParts.
// Decisions of that time are re-evaluated by that limit.
func HasManyPurposes(c exchange.CatalogueItem) bool {
	return c.Conditions != nil && len(c.Conditions.Purposes) > maxList
}

var hashForm = regexp.MustCompile(`^[0-9a-f]{64}$`)

// promulgated says by whose documents each kind of legal basis is made known. Of nothing
// else can a department conclude that it need not share (Art. 14): a local rule has no such number.
var promulgated = map[string]*regexp.Regexp{
	"law":                       regexp.MustCompile(`(主席|委员长)令`),
	"administrative-regulation": regexp.MustCompile(`国务院(令|批准)`),
	"state-council-decision":    regexp.MustCompile(`^国(发|函)[〔\[]`),
}

// item gathers what is wrong with one item.
type item struct {
	exchange.CatalogueItem
	found []*exchange.Error
}

// unless notes that a member, a JSON pointer, is not as it has to be, and the remedy.
func (c *item) unless(ok bool, pointer, wrong, remedy string) {
	switch n := len(c.found); {
	case ok || n > maxFound:
		return
	case n == maxFound:
		wrong, remedy = "also invalid; further errors are not shown", "fix the errors above, then check again"
	}
	c.found = append(c.found, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: pointer, Hint: remedy,
		Msg: fmt.Sprintf("%s: %s: %s", c.Item, strings.TrimPrefix(pointer, "/"), wrong)})
}

// text wants one line that shows what it says. A secrecy mark (GB/T 9704: 秘密★10年) keeps
// anything out, whatever was declared.
func (c *item) text(pointer, text string) {
	c.unless(text != "", pointer, "it is missing", "state it: the regulation on government data sharing asks for it in Art. 13")
	c.unless(len(text) <= maxText && policy.Printable(text), pointer,
		"it is too long, or has a line break or an invisible character",
		fmt.Sprintf("write one line of at most %d bytes", maxText))
	c.unless(!strings.Contains(text, "密★"), pointer, "it bears a secrecy mark", "keep it out of the exchange: state secrets and work secrets are not shared here (Art. 2)")
}

// among wants one of a closed list.
func (c *item) among(pointer, have string, known ...string) {
	c.unless(slices.Contains(known, have), pointer, fmt.Sprintf("%.64q is not a valid value", have),
		"use one of: "+strings.Join(known, ", "))
}

func (c *item) list(pointer string, n int) { c.listWithin(pointer, n, maxList) }

func (c *item) listWithin(pointer string, n, limit int) {
	c.unless(n > 0 && n <= limit, pointer, "the list is empty, or too long", fmt.Sprintf("list 1 to %d", limit))
}

// first is as much of a list as is looked at.
func first[T any](list []T) []T { return list[:min(len(list), maxList)] }

// Check returns everything that keeps an item from being published; nothing when it may
// be. Each error says which item, which member and what to do; Pointer is the member
// within the item. Of an item without a proper name it says that alone, and of a hundred
// errors that there are more.
func Check(of exchange.CatalogueItem) []*exchange.Error {
	c := &item{CatalogueItem: of}
	if !c.Item.Valid() { // every message would repeat it
		c.Item = exchange.Item(fmt.Sprintf("%.64q", of.Item))
		c.unless(false, "/item", "it does not have the form class/name",
			"use lower-case letters, digits and hyphens, as in civil/marriage-record")
		return c.found
	}
	c.unless(c.Holder.Valid(), "/holder", "not a department ID", "use the ID with which the department was admitted")
	c.unless(c.Source.Valid(), "/sourceDepartment", "not a department ID",
		"name the one department where the data originates (Art. 19), often the holder")
	c.text("/title", c.Title)
	c.text("/titleEn", c.TitleEN)
	c.text("/class", c.Class)
	c.text("/approval", c.Approval)
	c.unless(c.Version > 0, "/version", "it is missing", "begin with 1, and raise it with each change")
	c.unless(credit(c.Provider), "/provider", "not a unified social credit code",
		"use the 18 characters of the unit that provides the data")
	c.among("/format", c.Format, "database", "document", "spreadsheet", "image", "media")
	c.among("/updated", c.Updated, "realtime", "daily", "weekly", "monthly", "quarterly", "yearly", "irregular")
	c.list("/methods", len(c.Methods))
	for i, m := range first(c.Methods) {
		c.among(fmt.Sprintf("/methods/%d", i), m, "interface", "batch", "file")
	}
	c.list("/about", len(c.About))
	for i, a := range first(c.About) {
		c.among(fmt.Sprintf("/about/%d", i), string(a), string(exchange.Person), string(exchange.Organisation),
			string(exchange.Area), string(exchange.Roll))
	}
	c.unless(c.MaterialType == "" || exchange.Field(c.MaterialType).Valid(), "/materialType", "not a code",
		"use a code from materials in the baseline")
	for i, d := range first(c.Documents) {
		c.unless(slices.Contains(exchange.Documents(), d), fmt.Sprintf("/documents/%d", i), "unknown document",
			fmt.Sprintf("use one of %q", exchange.Documents()))
	}
	c.unless(len(c.IssuedCodes) <= maxIssuedCodes && !slices.ContainsFunc(c.IssuedCodes, func(code string) bool {
		return exchange.Subject{Kind: exchange.Organisation, ID: code}.Check(exchange.Synthetic) != nil
	}), "/issuedCodes", "not a list of credit codes with a wrong check character",
		"list at most 1000 codes, each with 18 digits and capital letters")
	c.keywords()
	c.fields()
	c.unless(c.NameField == "" || slices.ContainsFunc(first(c.Fields), func(f exchange.CatalogueField) bool {
		return f.Type == "text" && f.Permits(exchange.View{Field: c.NameField, Mode: exchange.Compare})
	}), "/nameField", "not a field of type text with the mode compare", "name the field with the subject's name, "+
		"or omit it if requests need not check names")
	c.rows()
	c.params()
	c.deposit()
	c.table()
	c.match()
	c.sharing()
	c.safety()
	return c.found
}

const maxIssuedCodes = 1000

func (c *item) keywords() {
	const maxWords, maxLength = 20, 20
	c.unless(len(c.Keywords) <= maxWords, "/keywords", "there are too many", fmt.Sprintf("list at most %d", maxWords))
	for i, word := range first(c.Keywords) {
		at := fmt.Sprintf("/keywords/%d", i)
		fits := word != "" && utf8.RuneCountInString(word) <= maxLength
		c.unless(fits, at, "it is empty or too long", fmt.Sprintf("write 1 to %d characters", maxLength))
		if fits {
			c.text(at, word)
		}
	}
}

func credit(code string) bool {
	s := exchange.Subject{Kind: exchange.Organisation, ID: code}
	return s.Check(exchange.Real) == nil || s.Check(exchange.Synthetic) == nil
}

func (c *item) fields() {
	c.list("/fields", len(c.Fields))
	seen := map[exchange.Field]bool{}
	for i, f := range first(c.Fields) {
		at := fmt.Sprintf("/fields/%d", i)
		c.unless(f.Name.Valid() && !seen[f.Name], at+"/name", fmt.Sprintf("%.64q is malformed or appears twice",
			f.Name), "use lower-case letters, digits, underscores and hyphens, each name once")
		seen[f.Name] = true
		c.text(at+"/title", f.Title)
		c.text(at+"/titleEn", f.TitleEN)
		c.among(at+"/type", f.Type, "text", "date", "number", "code", "image", exchange.PartType)
		c.unless(f.Category == "" || f.Sensitive && slices.Contains(exchange.Categories(), f.Category), at+"/category",
			"not a category of sensitive information, or the field is not sensitive",
			"use one of: "+strings.Join(exchange.Categories(), ", "))
		c.values(at, f)
		c.totals(at, f)
		c.unit(at, f)
		c.keyPart(at, f)
		ordered := len(f.Modes) > 0 && f.Modes[0] > exchange.Never
		for j, m := range f.Modes {
			ordered = ordered && m <= exchange.Value && (j == 0 || f.Modes[j-1] < m)
		}
		c.unless(ordered, at+"/modes", "it lists no mode, or not each once in their order", "list what rules may permit at most, of: exists, compare, predicate, mask, value")
		c.unless(len(f.Predicates) <= maxList, at+"/predicates", "there are too many", fmt.Sprintf("list at most %d", maxList))
		for j, p := range first(f.Predicates) {
			c.text(fmt.Sprintf("%s/predicates/%d", at, j), p)
		}
		c.unless(!slices.Contains(f.Modes, exchange.Predicate) || len(f.Predicates) > 0, at+"/predicates",
			"the mode predicate is listed without predicates",
			"list the predicates, such as age>=18, or remove the mode")
	}
}

func (c *item) unit(at string, f exchange.CatalogueField) {
	const maxLength = 20
	if f.Unit == "" {
		return
	}
	c.text(at+"/unit", f.Unit)
	c.unless(f.Type == "number" && utf8.RuneCountInString(f.Unit) <= maxLength, at+"/unit",
		"it is too long, or the field is not a number",
		fmt.Sprintf("give a number's unit in at most %d characters", maxLength))
}

// values looks at what a field says of its values. A pattern is only read here: it is for its owner
// to run.
func (c *item) values(at string, f exchange.CatalogueField) {
	free := f.Type == "text" || f.Type == "code"
	c.unless(free || len(f.Values) == 0, at+"/values", "only text and code have a list of values", "leave it out: the type says enough")
	c.unless(len(f.Values) <= maxList, at+"/values", "there are too many", fmt.Sprintf("list at most %d, or describe them by a pattern", maxList))
	for i, v := range first(f.Values) {
		c.text(fmt.Sprintf("%s/values/%d", at, i), v)
		c.unless(!slices.Contains(f.Values[:i], v), fmt.Sprintf("%s/values/%d", at, i), "it stands twice", "list each once")
	}
	c.unless(free || f.Pattern == "", at+"/pattern", "only text and code have a pattern", "leave it out: the type says enough")
	_, err := syntax.Parse(f.Pattern[:min(len(f.Pattern), maxText)], syntax.Perl)
	c.unless(len(f.Pattern) <= maxText && err == nil, at+"/pattern", "not a regular expression, or too long",
		fmt.Sprintf("write one of at most %d bytes, as in [0-9]{6}-[A-Z]", maxText))
}

// sharing holds an item to Arts. 14 and 15.
func (c *item) sharing() {
	c.among("/sharing", string(c.Sharing), string(exchange.Unconditional), string(exchange.Conditional), string(exchange.NotShared))
	c.unless((c.Sharing == exchange.Conditional) == (c.Conditions != nil), "/conditions", "a conditional item has conditions, and no other has any",
		"state scope and purposes, or share it unconditionally (Art. 14)")
	c.unless((c.Sharing == exchange.NotShared) == (c.Denial != nil), "/denial", "a denied item has a reason and a legal basis, and no other has any",
		"state both, or share it (Art. 14)")
	if c.Conditions != nil {
		c.list("/conditions/scope", len(c.Conditions.Scope))
		for i, s := range first(c.Conditions.Scope) {
			c.text(fmt.Sprintf("/conditions/scope/%d", i), s)
		}
		purposes := c.Conditions.Purposes
		c.listWithin("/conditions/purposes", len(purposes), MaxPurposes)
		for i, p := range purposes[:min(len(purposes), MaxPurposes)] {
			c.unless(p.Valid(), fmt.Sprintf("/conditions/purposes/%d", i), fmt.Sprintf("%.64q is not a purpose code",
				p), "use the codes of the authority's baseline")
		}
		c.unless(len(c.Conditions.Terms) <= maxList, "/conditions/terms", "there are too many", fmt.Sprintf("list at most %d", maxList))
		for i, t := range first(c.Conditions.Terms) {
			at := fmt.Sprintf("/conditions/terms/%d", i)
			c.text(at+"/text", t.Text)
			c.basis(at+"/basis", t.Basis)
		}
	}
	if c.Denial != nil {
		c.text("/denial/reason", c.Denial.Reason)
		c.list("/denial/basis", len(c.Denial.Basis))
		for i, b := range first(c.Denial.Basis) {
			c.basis(fmt.Sprintf("/denial/basis/%d", i), b)
		}
	}
}

func (c *item) basis(pointer string, b exchange.LegalBasis) {
	c.text(pointer+"/title", b.Title)
	c.text(pointer+"/article", b.Article)
	number, known := promulgated[b.Kind]
	c.unless(known, pointer+"/kind", fmt.Sprintf("%.64q is not a valid kind of legal provision", b.Kind),
		"cite a law, an administrative-regulation or a state-council-decision; local rules and a department's own do not count (Art. 14)")
	c.unless(!known || number.MatchString(b.Number), pointer+"/document", "it is not the number by which such a text was promulgated",
		"copy it from the text: 中华人民共和国主席令第…号, 国务院令第…号 or 国发〔…〕…号")
}

// safety asks for what has to have happened before data is shared.
func (c *item) safety() {
	c.unless(c.NoStateSecret, "/noStateSecret", "it is not declared that there is no state secret in it", "have it examined, then declare it; what holds one stays out (Art. 2)")
	c.unless(c.NoWorkSecret, "/noWorkSecret", "it is not declared that there is no work secret in it", "have it examined, then declare it; what holds one stays out (Art. 2)")
	c.unless(c.Grade != "core", "/grade", "core data is not shared through an exchange", "take the item out (Data Security Law, Art. 21)")
	if c.Grade != "core" {
		c.among("/grade", c.Grade, "general", "important")
	}
	sensitive := func(f exchange.CatalogueField) bool { return f.Sensitive }
	personal := slices.Contains(c.About, exchange.Person) || c.IsMatch() || c.Table != nil && c.Table.Person != ""
	c.assessed("/privacyAssessment", c.Privacy, personal || slices.ContainsFunc(c.Fields, sensitive),
		"its fields are personal information, and no impact assessment is named", "make the assessment first (PIPL, Art. 55), then state its number and the SM3 of the report")
	c.assessed("/riskAssessment", c.Risk, c.Grade == "important",
		"it is important data, and no risk assessment is named", "make the assessment first (Data Security Law, Art. 30), then state its number and the SM3 of the report")
}

func (c *item) assessed(pointer string, a *exchange.Assessment, needed bool, missing, remedy string) {
	c.unless(a != nil || !needed, pointer, missing, remedy)
	if a != nil {
		c.text(pointer+"/document", a.Number)
		c.unless(hashForm.MatchString(a.Hash) && strings.Trim(a.Hash, "0") != "", pointer+"/sm3", "not an SM3 hash",
			"copy the 64 digits that xinqiao sm hash prints for the report")
	}
}

// Open reports whether an item can be asked for through an exchange at all.
func Open(c exchange.CatalogueItem) bool {
	return (c.Sharing == exchange.Unconditional || c.Sharing == exchange.Conditional) &&
		(slices.Contains(c.Methods, "interface") || c.Table != nil || c.IsMatch())
}

// Windowed reports whether a consent that was given at a window opens the views: the value of
// biometric or medical information it does not.
func Windowed(c exchange.CatalogueItem, views []exchange.View) bool {
	return !slices.ContainsFunc(views, func(v exchange.View) bool {
		return v.Mode == exchange.Value && slices.ContainsFunc(c.Fields, func(f exchange.CatalogueField) bool { return f.Name == v.Field && f.Bodily() })
	})
}

// Offers reports whether an item can be asked for about such a subject, for the purpose
// and in these views. No rule goes beyond it.
func Offers(c exchange.CatalogueItem, about exchange.SubjectKind, purpose exchange.Purpose, views []exchange.View) bool {
	if !Open(c) || !slices.Contains(c.About, about) || c.Conditions != nil && !slices.Contains(c.Conditions.Purposes, purpose) {
		return false
	}
	if c.Table != nil && c.Table.Missing(views) != "" {
		return false
	}
	for _, v := range views {
		if !slices.ContainsFunc(c.Fields, func(f exchange.CatalogueField) bool { return f.Permits(v) }) {
			return false
		}
		if v.IsTotal() && !totalOffered(c, v) {
			return false
		}
	}
	return true
}
