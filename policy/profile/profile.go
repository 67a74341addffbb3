package profile

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/goccy/go-yaml"

	"xinqiao/crypto/gm"
	"xinqiao/policy/calendar"
)

// Profile is what the law of one jurisdiction sets, and where it leaves a number open, what
// is held to instead. No rule relaxes it. The zero Profile has no basis for any access, takes
// everybody for a child, and whatever has to be done under it is late.
type Profile struct {
	Ref
	ZH, EN string            // the jurisdiction
	Bases  map[string]string // what an access may rest on, with the article
	// Denials has the article behind each code of denial. It lies beside the profile's text, which ledgers
	// name by its hash: what is decided does not depend on it.
	Denials map[string]Article

	ConsentAge int // full years; before it the guardian consents
	HeardAge   int // full years; from then on a guardian hears the minor first
	FullAge    int // full years; before it one is a minor

	DutyLasts          calendar.Period // a statutory duty that is registered
	ConsentLasts       calendar.Period // a consent given on the identity platform
	WindowConsentLasts calendar.Period
	RefusalRests       calendar.Period // nobody who has refused is asked again before

	EmergencyLasts  calendar.Period // of one incident, however many records are made for it
	EmergencyReview calendar.Period // from its end

	// Guesses is how many different guesses about one person's record of an item a department
	// has answered within GuessesCount, under any rule: the expected values of fields in mode
	// compare, and predicates. Each narrows down what may not be seen as such. An application
	// form has about six fields to check, each perhaps once more after a typing error; of the
	// days of a year, twelve guesses find one in thirty birthdays.
	Guesses      int
	GuessesCount calendar.Period

	ShareAnswerUnconditional calendar.Period // of what is shared with whoever asks
	ShareAnswer              calendar.Period
	ShareDelay               calendar.Period // the most that the authority adds, in the unit of ShareAnswer
	ShareProvide             calendar.Period // from the agreement

	CatalogueReview calendar.Period
	Correction      calendar.Period

	NoticeDeferred calendar.Period // the longest at a time
	UseKept        calendar.Period // how data was used, at least
	LogKept        calendar.Period // searches by people, at least
}

// Article is an article of a law, in both languages.
type Article struct {
	ZH string `yaml:"zh"`
	EN string `yaml:"en"`
}

// Ref names a profile and its exact text. The authority's baseline has it, so that all nodes of
// a ledger go by the same.
type Ref struct {
	Name string `json:"name"`
	SM3  string `json:"sm3"` // of the file, in hexadecimal
}

// Errors of this package.
var (
	ErrProfile = errors.New("unusable profile")
	ErrUnknown = errors.New("this program does not have the profile that the baseline names")
)

//go:embed *.yaml cn
var shipped embed.FS

// Find returns the profile of that name and text, if this program has it.
func Find(r Ref) (Profile, error) {
	if !slices.Contains(Names(), r.Name) {
		return Profile{}, fmt.Errorf("%w: it has no %q, but %s: run a version of xinqiao that has it", ErrUnknown, r.Name, strings.Join(Names(), ", "))
	}
	p, err := open(r.Name)
	if err == nil && p.Ref != r {
		return Profile{}, fmt.Errorf("%w: here %s has the SM3 value %s, there %s: run a version of xinqiao that has that one", ErrUnknown, r.Name, p.SM3, r.SM3)
	}
	return p, err
}

// embeddedProfiles parses the embedded files once: every baseline that is read names a profile.
var embeddedProfiles = sync.OnceValues(func() (all map[string]Profile, err error) {
	all = map[string]Profile{}
	for _, name := range Names() {
		if all[name], err = read(name); err != nil {
			return nil, err
		}
	}
	return all, nil
})

// open returns a copy of a shipped profile.
func open(name string) (Profile, error) {
	all, err := embeddedProfiles()
	p := all[name]
	p.Bases, p.Denials = maps.Clone(p.Bases), maps.Clone(p.Denials)
	return p, err
}

// read parses a shipped profile and its articles of denial.
func read(name string) (Profile, error) {
	text, err := Text(name)
	if err != nil {
		return Profile{}, err
	}
	p, err := Parse(text)
	if err != nil {
		return p, err
	}
	denials, err := shipped.ReadFile(name + "/denials.yaml")
	if err == nil {
		err = yaml.UnmarshalWithOptions(denials, &p.Denials, yaml.Strict())
	}
	return p, err
}

// Names lists the profiles that are shipped.
func Names() (names []string) {
	files, err := fs.Glob(shipped, "*.yaml")
	if err != nil {
		panic(err) // the pattern is a constant
	}
	for _, f := range files {
		names = append(names, strings.TrimSuffix(f, ".yaml"))
	}
	return names
}

// Text returns the file of a shipped profile as it was written.
func Text(name string) ([]byte, error) { return shipped.ReadFile(name + ".yaml") }

// Notices returns the texts by which people are told of an access under a profile's law ("access"),
// or what a consent of theirs would open ("consent"), the oldest version first, and Consents what
// else they are given to read about their consents. Package broker
// fills them in. Other than the profile's own text they are this program's: each notice has the
// hash of the one that it was made from.
func Notices(name, about string) (files [][]byte, err error) {
	for version := 1; ; version++ {
		text, err := shipped.ReadFile(fmt.Sprintf("%s/%s-%d.json", name, about, version))
		if errors.Is(err, fs.ErrNotExist) && version > 1 {
			return files, nil
		}
		if err != nil {
			return nil, err
		}
		files = append(files, text)
	}
}

// Consents returns the file that Notices speaks of.
func Consents(name string) ([]byte, error) { return shipped.ReadFile(name + "/consents.json") }

// CN returns the profile of China.
func CN() Profile {
	p, err := open("cn")
	if err != nil {
		panic(err) // the files are compiled in, and a test reads them
	}
	return p
}

// file is a profile as it is written.
type file struct {
	Profile string            `yaml:"profile"`
	ZH      string            `yaml:"zh"`
	EN      string            `yaml:"en"`
	Bases   map[string]string `yaml:"bases"`
	Terms   map[string]term   `yaml:"terms"`
}

type term struct {
	Is   string `yaml:"is"`
	Law  string `yaml:"law"`
	Note string `yaml:"note"`
}

// Parse reads a profile. It has every term, each with the article it comes from, and no other.
func Parse(text []byte) (Profile, error) {
	var f file
	if err := yaml.NewDecoder(bytes.NewReader(text), yaml.Strict()).Decode(&f); err != nil {
		return Profile{}, fmt.Errorf("%w: %s", ErrProfile, yaml.FormatError(err, false, true))
	}
	p := Profile{Ref: Ref{Name: f.Profile, SM3: fmt.Sprintf("%x", gm.Emmansun().Sum(text))}, ZH: f.ZH, EN: f.EN, Bases: f.Bases}
	var problems []error
	bad := func(format string, args ...any) { problems = append(problems, fmt.Errorf(format, args...)) }
	if f.Profile == "" || f.ZH == "" || f.EN == "" || len(f.Bases) == 0 {
		bad("it wants a name, the jurisdiction in both languages, and bases")
	}
	for _, name := range slices.Sorted(maps.Keys(f.Bases)) {
		if f.Bases[name] == "" {
			bad("bases: %s: name the article that it comes from", name)
		}
	}
	places := p.terms()
	for _, name := range slices.Sorted(maps.Keys(places)) {
		t, stated := f.Terms[name]
		if !stated || t.Law == "" {
			bad("terms: %s: say what it is, and the article that it comes from", name)
			continue
		}
		if err := places[name].set(t.Is); err != nil {
			bad("terms: %s: %w", name, err)
		}
		delete(f.Terms, name)
	}
	for _, name := range slices.Sorted(maps.Keys(f.Terms)) {
		bad("terms: there is no %s", name)
	}
	if len(problems) == 0 && (p.ConsentAge > p.FullAge || p.ShareDelay.Unit != p.ShareAnswer.Unit) {
		bad("terms: nobody is of full age before they may consent, and share_delay is in the unit of share_answer")
	}
	if len(problems) > 0 {
		return Profile{}, fmt.Errorf("%w: %w", ErrProfile, errors.Join(problems...))
	}
	return p, nil
}

// place is where a term goes, and in which units it can be stated.
type place struct {
	period *calendar.Period
	number *int // of years, or of times
	unit   string
	units  []calendar.Unit
}

func (p *Profile) terms() map[string]place {
	// What has to be done by a day, and what holds for a time.
	due := func(to *calendar.Period) place {
		return place{period: to, units: []calendar.Unit{calendar.Workdays, calendar.Days, calendar.Months}}
	}
	lasts := func(to *calendar.Period) place {
		return place{period: to, units: []calendar.Unit{calendar.Hours, calendar.Days, calendar.Months, calendar.Years}}
	}
	return map[string]place{
		"consent_age":                {number: &p.ConsentAge, unit: "years"},
		"heard_age":                  {number: &p.HeardAge, unit: "years"},
		"full_age":                   {number: &p.FullAge, unit: "years"},
		"duty_lasts":                 lasts(&p.DutyLasts),
		"consent_lasts":              lasts(&p.ConsentLasts),
		"window_consent_lasts":       lasts(&p.WindowConsentLasts),
		"refusal_rests":              lasts(&p.RefusalRests),
		"emergency_lasts":            lasts(&p.EmergencyLasts),
		"emergency_review":           due(&p.EmergencyReview),
		"guesses":                    {number: &p.Guesses, unit: "times"},
		"guesses_count":              lasts(&p.GuessesCount),
		"share_answer_unconditional": due(&p.ShareAnswerUnconditional),
		"share_answer":               due(&p.ShareAnswer),
		"share_delay":                due(&p.ShareDelay),
		"share_provide":              due(&p.ShareProvide),
		"catalogue_review":           due(&p.CatalogueReview),
		"correction":                 due(&p.Correction),
		"notice_deferred":            lasts(&p.NoticeDeferred),
		"use_kept":                   lasts(&p.UseKept),
		"log_kept":                   lasts(&p.LogKept),
	}
}

func (p place) set(is string) error {
	if p.number != nil {
		var n int
		if _, err := fmt.Sscanf(is, "%d", &n); err != nil || n <= 0 || is != fmt.Sprintf("%d %s", n, p.unit) {
			return fmt.Errorf("%q: want a number of %s", is, p.unit)
		}
		*p.number = n
		return nil
	}
	period, err := calendar.ParsePeriod(is)
	if err != nil {
		return err
	}
	if !slices.Contains(p.units, period.Unit) {
		return fmt.Errorf("%q: this unit is not valid for this period", is)
	}
	*p.period = period
	return nil
}
