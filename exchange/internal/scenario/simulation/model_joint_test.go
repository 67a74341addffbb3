//go:build long && !race

package simulation

// This file is the model of joint cases. It keeps only what no restore may undo.

// A use is a department's need for an item.
type use struct {
	dept string
	item item
}

// A jointMatter has a step at the lead, and then one at another department. Each step needs one material, and both are
// named after their department.
type jointMatter struct {
	code  string
	other use
}

type jointCase struct {
	matter      string
	number      string
	person      person
	lead, other *part
	closed      bool
}

// A part is what one department has of a joint case.
type part struct {
	use
	id, clerk string
	line      int    // of the sheet
	consent   string // empty if the line was left empty
	withdrawn bool   // the lead has acknowledged a withdrawal or a closing
	response  string // the last one that the case has shown
	// invalid says for each response what has made it invalid. Only a new request, with a new response, repairs that.
	invalid map[string]string
}

func (c *jointCase) parts() []*part { return []*part{c.lead, c.other} }

// checkConsent says whether a department may get a value under its consent.
func (c *jointCase) checkConsent(p *part, v *value) *prohibition {
	switch {
	case v.record != record{p.item, c.person}:
		return &prohibition{entitled, "the consent is for another person or item"}
	case p.consent == "":
		return &prohibition{entitled, "the person has not agreed"}
	case p.withdrawn:
		return &prohibition{revoked, "the lead has acknowledged the end of the consent"}
	}
	return nil
}

// checkMaterial says whether a department's case may show a value.
func (m *model) checkMaterial(c *jointCase, p *part, v *value) *prohibition {
	switch cause := p.invalid[p.response]; {
	case cause != "":
		return &prohibition{revoked, "a material is readable after " + cause}
	case m.operators[p.clerk].suspended:
		return &prohibition{revoked, "the operator is suspended"}
	}
	return c.checkConsent(p, v)
}

// checkApproval says whether the lead may approve a case.
func (c *jointCase) checkApproval() *prohibition {
	for _, p := range c.parts() {
		switch {
		case p.consent == "":
			return &prohibition{entitled, "a case is approved without a required material"}
		case p.withdrawn:
			return &prohibition{revoked, "a case is approved on a withdrawn consent"}
		case p.invalid[p.response] != "":
			return &prohibition{revoked, "a case is approved after " + p.invalid[p.response]}
		}
	}
	return nil
}
