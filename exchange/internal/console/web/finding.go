package web

// A Finding is the result of one check of the monthly report. Its texts are in the officer's language.
type Finding struct {
	Check  string // names the check; it is the finding's anchor on the page
	Status FindingStatus
	Sentence
	Details []Sentence
	Hint    string // how to read the finding, or what it leaves out
	// FromDetails is set if the check can pass only while the node has all of the month's accesses and their details.
	FromDetails bool
}

// A Sentence states something, and is followed by links to the entries behind its numbers.
type Sentence struct {
	Text  string
	Links []Figure
}

// A FindingStatus says how a check ended.
type FindingStatus int

// The results of a check.
const (
	Unchecked FindingStatus = iota // the node lacks what it needs to tell
	Clear
	Found // the officer should look into it
)

// String returns the name under which the status has texts and styles.
func (s FindingStatus) String() string {
	return [...]string{Unchecked: "unchecked", Clear: "clear", Found: "found"}[s]
}

// Sentencef returns a sentence with links.
func Sentencef(text string, links ...Figure) Sentence { return Sentence{Text: text, Links: links} }
