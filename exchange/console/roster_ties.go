package console

import (
	"cmp"
	"regexp"
	"slices"

	"xinqiao/exchange/internal/oversight/staff"
)

var listSeparator = regexp.MustCompile(`[\n,;，；、]`)

// bindTies adds the fields for an operator's own number, their relatives and their ID as an administrator.
func (c *console) bindTies(b *binder, t staff.Ties, administrators []string) staff.Ties {
	if c.cfg.Staff == nil {
		return t
	}
	own := c.bindTags(b, "self", "text", []string{t.Self})
	b.check(len(own) < 2, "roster.error.self")
	choices := b.Plain(administrators)
	if t.Administrator != "" && !slices.Contains(administrators, t.Administrator) {
		choices = append(choices, option{t.Administrator, t.Administrator})
	}
	return staff.Ties{Self: cmp.Or(own...), Relatives: c.bindTags(b, "relatives", "textarea", t.Relatives),
		Administrator: b.text(b.Field("roster.administrator", "select", b.Options("roster.administrator", ""), choices),
			t.Administrator)}
}

// bindTags binds declared numbers. A valid number becomes its tag at once, so that no later step of the form has it.
func (c *console) bindTags(b *binder, name, kind string, tags []string) []string {
	kept := name + "-kept"
	if b.typed != nil {
		typed := listSeparator.Split(b.typed.Get(name), -1)
		b.typed.Del(name)
		for _, number := range typed {
			if tag, valid := c.cfg.Staff.Tag(number); !valid {
				b.typed.Set(name, b.typed.Get(name)+number+"\n")
			} else if !slices.Contains(b.typed[kept], tag) {
				b.typed.Add(kept, tag)
			}
		}
		tags = b.typed[kept]
	}
	tags = slices.DeleteFunc(slices.Clone(tags), func(tag string) bool { return !staff.ValidTag(tag) })
	var options []option
	for i, tag := range tags {
		options = append(options, option{tag, b.T("roster.tag.keep", i+1)})
	}
	if options != nil {
		bind(b, b.Field("roster."+kept, "checkbox", options), tags...)
	}
	b.check(b.text(b.Field("roster."+name, kind), "") == "", "roster.error.number")
	return tags
}
