package source

import (
	"cmp"
	"slices"

	"xinqiao/exchange"
)

// Reports describes what is loaded now, ordered by source and item. Errors are those of the last Probe.
func (d *Department) Reports() []Report {
	reports := []Report{}
	for _, l := range d.live {
		for item, a := range l.items {
			if !a.retired.Load() {
				reports = append(reports, l.report(item))
			}
		}
	}
	slices.SortFunc(reports, func(a, b Report) int {
		return cmp.Or(cmp.Compare(a.Source, b.Source), cmp.Compare(a.Item, b.Item))
	})
	return reports
}

func (l *live) report(name exchange.Item) (r Report) {
	item := l.items[name]
	if system, ok := l.system.(reporter); item.table != nil {
		r = item.table.lastReport()
	} else if ok {
		r = system.report(name)
	}
	r.Source = l.name
	r.Item = name
	r = item.completeReport(r, l.office.Clock())
	probed := *cmp.Or(item.probed.Load(), new(error))
	if probed != nil {
		r.Error = probed.Error()
	}
	if system, ok := l.system.(inspector); ok {
		r.Checks = append(system.checks(name, probed), r.Checks...)
	}
	return r
}
