package signing

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"xinqiao/exchange/lang"
	"xinqiao/policy/authority"
	"xinqiao/policy/matter/matterfile"
	"xinqiao/policy/profile"
	"xinqiao/policy/rule"
)

// A Section is a rule, a matter, a person or the restrictions in sentences, compared with the previous version.
type Section struct {
	Title lang.Text `json:"title"`
	Op    Op        `json:"op"`
	Lines []Line    `json:"lines"`
}

// Changes returns the sentences that were added or removed.
func (s Section) Changes() []Line {
	return slices.DeleteFunc(slices.Clone(s.Lines), func(l Line) bool { return l.Op == Kept })
}

// Rest returns the other sentences.
func (s Section) Rest() []Line {
	return slices.DeleteFunc(slices.Clone(s.Lines), func(l Line) bool { return l.Op != Kept })
}

// What happens to a Section, besides Added, Removed and Kept.
const (
	Changed     Op = "changed"
	Reworded    Op = "reworded"    // only comments, examples or layout differ
	Unconfirmed Op = "unconfirmed" // kept, according to a previous version that the officer has not signed
)

// A passage is a title followed by sentences.
type passage []lang.Text

// A narrator words bundles in both languages.
type narrator struct{ zh, en wording }

func (v *Viewer) narrator(names Names) narrator {
	law := profile.CN() // the page's own copy: with the node's, it could understate a rule's limits
	return narrator{zh: wording{lang.ZH, names, law}, en: wording{lang.EN, names, law}}
}

func narrate[T any](n narrator, write func(wording, T) []string, subject T) (p passage) {
	english := write(n.en, subject)
	for i, chinese := range write(n.zh, subject) {
		p = append(p, lang.Text{ZH: chinese, EN: english[i]})
	}
	return p
}

func (n narrator) file(kind rule.Kind, name string, text []byte) (passage, error) {
	switch kind {
	case rule.KindMatters:
		f, err := matterfile.Parse(name, text)
		return narrate(n, wording.matter, f.Definition), err
	case rule.KindRestrictions:
		r, err := rule.ReadRestrictions(name, text)
		return narrate(n, wording.restrictions, r), err
	}
	r, err := rule.ReadRule(name, text)
	return narrate(n, wording.rule, r), err
}

// files has a section for each file of either version. It fails unless it understands all of the new one.
func (n narrator) files(kind rule.Kind, before, after map[string][]byte) (sections []Section, err error) {
	for _, name := range keysOfBoth(before, after) {
		var was, is passage
		if text, ok := after[name]; ok {
			if is, err = n.file(kind, name, text); err != nil {
				return nil, fmt.Errorf("%w: %w", errMalformed, err)
			}
		}
		same := is != nil && bytes.Equal(before[name], after[name])
		if same {
			was = is
		} else if text, ok := before[name]; ok {
			if was, err = n.file(kind, name, text); err != nil {
				was = narrate(n, wording.unreadable, name)
			}
		}
		s := compareSentences(was, is)
		if s.Op == Kept && !same {
			s.Op = Reworded
		}
		sections = append(sections, s)
	}
	return sections, nil
}

// people has a section for each operator on either version of a roster.
func (n narrator) people(before, after map[string][]authority.Ticket) (sections []Section) {
	for _, id := range keysOfBoth(before, after) {
		was := narrate(n, wording.person, before[id])
		is := narrate(n, wording.person, after[id])
		if slices.Equal(was, is) && !slices.Equal(before[id], after[id]) { // only the salt differs
			is = append(is, messages.Lookup("ticket.anew"))
		}
		sections = append(sections, compareSentences(was, is))
	}
	return sections
}

func keysOfBoth[V any](a, b map[string]V) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(keys)
	return slices.Compact(keys)
}

// compareSentences lists every sentence of both passages, one of which may be nil.
func compareSentences(was, is passage) (s Section) {
	add := func(op Op, sentences ...lang.Text) {
		for _, text := range sentences {
			s.Lines = append(s.Lines, Line{op, text})
		}
	}
	switch {
	case is == nil:
		s = Section{Title: was[0], Op: Removed}
		add(Removed, was[1:]...)
		return s
	case was == nil:
		s = Section{Title: is[0], Op: Added}
		add(Added, is[1:]...)
		return s
	}
	s = Section{Title: is[0], Op: Changed}
	if slices.Equal(was, is) {
		s.Op = Kept
	}
	for i, sentence := range is {
		for len(was) > 0 && !slices.Contains(is[i:], was[0]) {
			add(Removed, was[0])
			was = was[1:]
		}
		if len(was) > 0 && was[0] == sentence {
			add(Kept, sentence)
			was = was[1:]
		} else {
			add(Added, sentence)
		}
	}
	add(Removed, was...)
	if s.Lines[0].Op == Kept { // the title
		s.Lines = s.Lines[1:]
	}
	return s
}

// changesFirst orders the sections. Unless the previous version is confirmed, it calls none of them unchanged.
func changesFirst(sections []Section, confirmed bool) {
	for i, s := range sections {
		if !confirmed && (s.Op == Kept || s.Op == Reworded) {
			sections[i].Op = Unconfirmed
		}
	}
	rank := map[Op]int{Reworded: 1, Unconfirmed: 2, Kept: 2}
	slices.SortStableFunc(sections, func(a, b Section) int { return rank[a.Op] - rank[b.Op] })
}
