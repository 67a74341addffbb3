package repository

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	changelogPage = "deploy/CHANGELOG.md"
	olderReleases = "Steps for older releases"
	enableSection = "Last step: enable the features"
)

var (
	stepSections    = []string{"Before the upgrade", "During the upgrade", "After the upgrade", enableSection}
	releaseSections = slices.Concat(
		[]string{"Changes that affect programs"}, stepSections, []string{"Added", "Changed", "Fixed"})
	upgradeRoles = []string{
		"Node operators", "Integrators", "Department administrators", "Auditors", "Sharing authority",
	}

	numberedStep  = regexp.MustCompile(`(?m)^ *\d+\. `)
	anyListItem   = regexp.MustCompile(`(?m)^ *(\d+\.|-) `)
	stepOfRelease = regexp.MustCompile(`(?m)^\d+\. \*\*\d+\.\d+\.\d+:\*\* `)
	// instruction matches the usual beginnings of a step that was written into a description.
	instruction = regexp.MustCompile(`(^- |[.:;] )(Upgrade|Enable|Run|Load|Give|Set|Rebuild|Install) |then enable `)
)

func TestChangelogOrder(t *testing.T) {
	t.Parallel()
	releases := splitAtHeadings(string(repository(t)[changelogPage]), "##")
	if len(releases) != 2 || releases[1].title != olderReleases {
		t.Fatalf("%s has %d parts, want this release and %q", changelogPage, len(releases), olderReleases)
	}
	for _, problem := range releaseProblems(releases[0].text) {
		t.Error(problem)
	}
	for _, section := range splitAtHeadings(releases[1].text, "###") {
		steps := len(anyListItem.FindAllString(section.text, -1))
		if !slices.Contains(stepSections, section.title) || !groupedByRole(section.text) ||
			steps != len(stepOfRelease.FindAllString(section.text, -1)) {
			t.Errorf("%s: %s: want only steps, by role, each with its release", olderReleases, section.title)
		}
	}
}

func TestChangelogChecksFindMistakes(t *testing.T) {
	t.Parallel()
	const (
		enable = "1. Run `xinqiao feature enable`.\n"
		valid  = "### Changes that affect programs\n- A field is new.\n" +
			"### Before the upgrade\n#### Node operators\n1. Back up.\n#### Integrators\n1. Check.\n" +
			"### During the upgrade\nNothing.\n### After the upgrade\nNothing.\n" +
			"### " + enableSection + "\n#### Sharing authority\n" + enable +
			"### Added\n- Matches.\n### Changed\n### Fixed\n"
	)
	if problems := releaseProblems(valid); len(problems) != 0 {
		t.Fatalf("a valid release has problems: %q", problems)
	}
	for name, edit := range map[string][2]string{
		"a missing section":       {"### During the upgrade\n", ""},
		"a step without a role":   {"#### Node operators\n", ""},
		"an unknown role":         {"#### Integrators", "#### Everyone"},
		"roles out of order":      {"#### Node operators", "#### Auditors"},
		"features enabled early":  {"1. Check.\n", enable},
		"a step after enabling":   {enable, enable + "2. Check.\n"},
		"a role after enabling":   {enable, enable + "#### Auditors\n1. Check.\n"},
		"another last step":       {enable, "1. Check.\n"},
		"a numbered step later":   {"- Matches.", "1. Check."},
		"an instruction in Added": {"- Matches.", "- Matches.\n  Upgrade `xqverify` first."},
	} {
		if len(releaseProblems(strings.Replace(valid, edit[0], edit[1], 1))) == 0 {
			t.Errorf("%s was not found", name)
		}
	}
}

// releaseProblems reports where one release's text departs from the order in which an upgrade is done.
func releaseProblems(text string) []string {
	var problems, titles []string
	for _, section := range splitAtHeadings(text, "###") {
		titles = append(titles, section.title)
		report := func(problem string) { problems = append(problems, section.title+": "+problem) }
		unwrapped := regexp.MustCompile(`\n +`).ReplaceAllString(section.text, " ")
		enables := strings.Contains(unwrapped, "xinqiao feature enable")
		steps := len(anyListItem.FindAllString(section.text, -1))
		switch {
		case section.title == enableSection:
			if steps > 1 || (steps == 1) != enables {
				report("its only step must be xinqiao feature enable")
			}
		case enables:
			report("features are enabled before the last step")
		}
		if slices.Contains(stepSections, section.title) {
			if !groupedByRole(section.text) {
				report(fmt.Sprintf("steps must be under the headings %q, in that order", upgradeRoles))
			}
			continue
		}
		for line := range strings.Lines(unwrapped) {
			if numberedStep.MatchString(line) || instruction.MatchString(line) {
				report("move this step to the steps of the upgrade: " + line)
			}
		}
	}
	if !slices.Equal(titles, releaseSections) {
		problems = append(problems, fmt.Sprintf("the sections are %q, want %q", titles, releaseSections))
	}
	return problems
}

// groupedByRole reports whether every step is under a known role, and the roles are in their usual order.
func groupedByRole(text string) bool {
	if intro, _, _ := strings.Cut(text, "#### "); anyListItem.MatchString(intro) {
		return false
	}
	previous := -1
	for _, group := range splitAtHeadings(text, "####") {
		position := slices.Index(upgradeRoles, group.title)
		if position <= previous {
			return false
		}
		previous = position
	}
	return true
}

type headedText struct{ title, text string }

// splitAtHeadings returns the text under each heading of one level, such as "##".
func splitAtHeadings(text, level string) []headedText {
	var parts []headedText
	for _, part := range strings.Split("\n"+text, "\n"+level+" ")[1:] {
		title, body, _ := strings.Cut(part, "\n")
		parts = append(parts, headedText{title, body})
	}
	return parts
}
