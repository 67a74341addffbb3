package sharing

import (
	"cmp"
	"regexp"
	"slices"

	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/oversight/staff"
)

var listSeparator = regexp.MustCompile(`[\n,;，；、]`)

// bindTies adds the fields for an operator's own number, their relatives and their ID as an administrator.
func (c *pages) bindTies(r *web.Request, t staff.Ties, administrators []string) staff.Ties {
	if c.Staff == nil {
		return t
	}
	own := c.bindTags(r, "self", "private", []string{t.Self})
	r.Form.CheckLast(len(own) < 2, "roster.error.self")
	choices := r.Plain(administrators)
	if t.Administrator != "" && !slices.Contains(administrators, t.Administrator) {
		choices = append(choices, web.Option{Value: t.Administrator, Label: t.Administrator})
	}
	field := r.Field("roster.administrator", "select", r.Options("roster.administrator", ""), choices)
	return staff.Ties{Self: cmp.Or(own...), Relatives: c.bindTags(r, "relatives", "textarea", t.Relatives),
		Administrator: field.BindText(t.Administrator)}
}

// bindTags binds declared numbers. A valid number becomes its tag at once, so that no later step of the form has it.
func (c *pages) bindTags(r *web.Request, name, kind string, tags []string) []string {
	kept := name + "-kept"
	if r.Form.Filled {
		typed := listSeparator.Split(r.Form.Get(name), -1)
		r.Form.Del(name)
		for _, number := range typed {
			if tag, valid := c.Staff.Tag(number); !valid {
				r.Form.Set(name, r.Form.Get(name)+number+"\n")
			} else if !slices.Contains(r.Form.Values[kept], tag) {
				r.Form.Add(kept, tag)
			}
		}
		tags = r.Form.Values[kept]
	}
	tags = slices.DeleteFunc(slices.Clone(tags), func(tag string) bool { return !staff.ValidTag(tag) })
	var options []web.Option
	for i, tag := range tags {
		options = append(options, web.Option{Value: tag, Label: r.T("roster.tag.keep", i+1)})
	}
	if options != nil {
		web.Bind(r.Field("roster."+kept, "checkbox", options), tags...)
	}
	r.Form.CheckLast(r.Field("roster."+name, kind).BindText("") == "", "roster.error.number")
	return tags
}
