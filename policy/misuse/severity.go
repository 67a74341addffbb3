package misuse

// Severity says how soon an officer should look at a rule's findings. The most urgent sorts first.
type Severity int

// The severities.
const (
	Serious Severity = iota // the pattern rarely has an innocent cause
	Notable                 // it needs an explanation
	Routine                 // ordinary work often causes it
)

// Severity returns the rule's severity. A rule that is not listed here is serious.
func (r Rule) Severity() Severity {
	switch r {
	case OffHours, Dormant:
		return Routine
	case Emergency, WitnessPair, RepeatSubject, NoRecord, Rereads, UnknownCase, Children:
		return Notable
	}
	return Serious
}

// String returns the severity's name.
func (s Severity) String() string { return [...]string{"serious", "notable", "routine"}[s] }
