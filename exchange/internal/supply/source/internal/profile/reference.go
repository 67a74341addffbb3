package profile

import (
	"cmp"
	"maps"
	"slices"
)

// Raise returns the reference after a load that was not held. The load raises its counts and lowers none, so small
// losses add up. Raising the zero Profile gives the reference of an accepted load.
func (p *Profile) Raise(load *Profile) *Profile {
	next := *load
	if load.Filter == p.Filter {
		next.InForce = max(p.InForce, load.InForce)
	}
	next.Units = slices.Compact(slices.Sorted(slices.Values(slices.Concat(p.Units, load.Units))))
	next.Columns = nil
	before := p.columnsByName()
	for _, now := range load.Columns {
		next.Columns = append(next.Columns, cmp.Or(before[Fold(now.Name)], &Column{}).raise(&now))
	}
	return &next
}

func (c *Column) raise(now *Column) Column {
	next := Column{Name: now.Name, Shape: c.Shape, StandIns: map[string]int{}, Groups: map[string]*Group{},
		Alignment: now.Alignment, LastBlank: now.Shape.Blank, LastZero: now.Shape.Zero}
	if c.Shape.Rows < minRows || now.Role == Amount && c.Shape.Numbers < minRows || now.Role == Unused || now.Varies {
		next.Shape = now.Shape // the accepted one was not compared
	}
	maps.Copy(next.StandIns, c.StandIns)
	maps.Copy(next.StandIns, now.StandIns)
	if !now.Coded() {
		return next
	}
	if periods := now.periods(); periods != nil {
		next.Periods = max(c.Periods, len(periods))
	}
	partitions := now.partitions()
	for name, g := range now.Groups {
		before, known := c.Groups[name]
		smallPart := partitions && g.Rows > FewRows && len(g.Subjects) >= FewRows && 50*g.Rows >= now.Shape.Rows
		if known || g.Common() || smallPart {
			next.Groups[name] = &Group{Rows: g.Rows, Peak: max(g.Rows, c.group(name).Peak), Subjects: g.Subjects,
				Rare: !g.Common() && (!known || before.Rare)}
		}
	}
	return next
}
