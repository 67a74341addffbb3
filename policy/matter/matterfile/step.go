package matterfile

import (
	"slices"
	"strings"

	"xinqiao/policy/matter"
	"xinqiao/policy/rule"
)

// steps reads the steps, and orders them so that each follows those that it waits for.
func (p *parser) steps(entries []rule.Node) {
	var after []rule.Node
	for _, n := range entries {
		o := n.Object("id!", "title!", "department!", "purpose", "after", "working_days!", "optional")
		s := matter.Step{ID: newID(o["id"], p.stepIDs()), Title: title(o["title"]), Department: department(o["department"]),
			Purpose: p.Purpose, WorkingDays: number(o["working_days"], 1, maxWorkingDays, 0),
			Optional: o["optional"].Bool()}
		if o["purpose"].Present() {
			s.Purpose = purpose(o["purpose"])
		}
		p.Steps, after = append(p.Steps, s), append(after, o["after"])
	}
	known := p.stepIDs()
	for i := range p.Steps {
		s := &p.Steps[i]
		s.After = references(after[i], "step", known)
		for _, id := range s.After {
			if j := slices.Index(known, id); j >= 0 && p.Steps[j].Optional && !s.Optional {
				after[i].Fail("required step %s waits for optional step %s: make %s optional or %s required",
					s.ID, id, s.ID, id)
			}
		}
	}
	if len(entries) == 0 || entries[0].Err() != nil {
		return
	}
	if !slices.ContainsFunc(p.Steps, func(s matter.Step) bool { return !s.Optional }) {
		entries[0].Fail("every step is optional: make at least one required")
	}
	ordered, cycle := order(p.Steps)
	if cycle != nil {
		after[slices.Index(known, cycle[0])].Fail("the steps wait for each other in a cycle, %s: remove one from after",
			strings.Join(cycle, " -> "))
		return
	}
	p.Steps = ordered
}

// order sorts steps with valid references topologically, or returns a cycle whose first id is repeated at its end.
func order(steps []matter.Step) (ordered []matter.Step, cycle []string) {
	done := map[string]bool{}
	var visit func(path []string, id string) []string
	visit = func(path []string, id string) []string {
		if i := slices.Index(path, id); i >= 0 {
			return append(path[i:], id)
		}
		if done[id] {
			return nil
		}
		s := steps[slices.IndexFunc(steps, func(s matter.Step) bool { return s.ID == id })]
		for _, earlier := range s.After {
			if cycle := visit(append(path, id), earlier); cycle != nil {
				return cycle
			}
		}
		done[id], ordered = true, append(ordered, s)
		return nil
	}
	for _, s := range steps {
		if cycle := visit(nil, s.ID); cycle != nil {
			return nil, cycle
		}
	}
	return ordered, nil
}
