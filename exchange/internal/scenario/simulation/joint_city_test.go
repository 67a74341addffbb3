//go:build long && !race

package simulation

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/policy/rule"
)

// This file sets up the matters of joint cases. Their items serve nothing else, so an action may take away a rule or a
// grant without the rest of the model knowing.

func jointItems() []item {
	return []item{{"register/carers", civil, registerItem}, {"register/drivers", police, registerItem}}
}

func leadUse() use { return use{requester, jointItems()[0]} }

// jointMatters have the centre twice. It is no voter, so it can be down together with a holder that has no standby.
func jointMatters() []jointMatter {
	return []jointMatter{
		{"000800001000", use{civil, jointItems()[1]}},
		{"000800002000", use{centre, jointItems()[0]}},
		{"000800003000", use{centre, jointItems()[1]}},
	}
}

func jointUses() []use {
	uses := []use{leadUse()}
	for _, m := range jointMatters() {
		uses = append(uses, m.other)
	}
	return uses
}

func filledIn(template string, replacements ...string) string {
	return strings.NewReplacer(replacements...).Replace(string(must(os.ReadFile("testdata/" + template))))
}

func (s *simulation) writeJointFiles() {
	for _, it := range jointItems() {
		for _, p := range people() {
			s.newValue(record{it, p}, "valid")
		}
		s.writeRegister(it)
	}
	for _, m := range jointMatters() {
		s.WriteMatter(s.t, requester, m.code+".yaml", filledIn("joint-matter.yaml",
			"CODE", m.code, "OTHER", m.other.dept, "HOLDER", m.other.item.holder, "ITEM", m.other.item.name))
	}
}

func (s *simulation) writeJointRule(it item) {
	path := filepath.Join(s.config(it.holder).Rules, it.fileName()+".yaml")
	if it == s.unruled {
		check(os.RemoveAll(path))
		return
	}
	var codes, recipients []string
	for _, m := range jointMatters() {
		codes = append(codes, m.code)
	}
	for _, u := range filter(jointUses(), func(u use) bool { return u.item == it }) {
		recipients = append(recipients,
			fmt.Sprintf("{dept: %s, matters: [%s], roles: [%s, %s]}", u.dept, strings.Join(codes, ", "), handler, reviewer))
	}
	writeFile(path, []byte(filledIn("joint-rule.yaml",
		"RULE", it.fileName(), "ITEM", it.name, "HOLDER", it.holder, "RECIPIENTS", strings.Join(recipients, ", "))))
}

func (s *simulation) listJointMatters() {
	heading := []byte("\nmatters:\n")
	listed := slices.Clone(heading)
	for _, m := range jointMatters() {
		listed = fmt.Appendf(listed, "  - {code: %q, zh: 联办事项, en: Joint matter}\n", m.code)
	}
	text := must(rule.DecodeBundle(s.standing(centre).Rules.Baseline))[rule.BaselineFile]
	s.setBaseline(bytes.Replace(text, heading, listed, 1))
}

func (s *simulation) grantJointUses() {
	s.jointGrants = map[use]string{}
	for _, u := range jointUses() {
		s.grantUse(u)
	}
}

func (s *simulation) grantUse(u use) {
	s.jointGrants[u] = s.share(u.item, u.dept, demodata.StoryPurpose, u.item.fields())
}
