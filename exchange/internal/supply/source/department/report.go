package department

import (
	"cmp"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/quality"
)

// Reports describes what is loaded now, ordered by source and item. Errors are those of the last Probe.
func (d *Sources) Reports() []quality.Report {
	reports := []quality.Report{}
	for _, l := range d.live {
		for item, a := range l.items {
			if !a.retired.Load() {
				reports = append(reports, l.report(item))
			}
		}
	}
	slices.SortFunc(reports, func(a, b quality.Report) int {
		return cmp.Or(cmp.Compare(a.Source, b.Source), cmp.Compare(a.Item, b.Item))
	})
	return reports
}

func (l *live) report(name exchange.Item) (r quality.Report) {
	item := l.items[name]
	if system, ok := l.system.(source.Reporter); item.table != nil {
		r = item.table.LastReport()
	} else if ok {
		r = system.Report(name)
	}
	r.Source = l.name
	r.Item = name
	r = item.CompleteReport(r, l.office.Clock())
	probed := *cmp.Or(item.probed.Load(), new(error))
	if probed != nil {
		r.Error = probed.Error()
	}
	if system, ok := l.system.(source.Inspector); ok {
		r.Checks = append(system.Checks(name, probed), r.Checks...)
	}
	return r
}
