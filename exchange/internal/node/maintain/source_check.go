package maintain

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/node/sources"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/department"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/internal/supply/source/service"
	"xinqiao/exchange/lang"
)

// CheckSources reads every source as a starting node would, and reports on each item. It needs neither keys nor a
// running node. progress may be nil; see source.Office.
func CheckSources(ctx context.Context, c host.Config, progress func(exchange.Item, int)) ([]quality.Report, error) {
	items, err := host.ReadAllItems(c)
	if err != nil {
		return nil, err
	}
	reports, err := CheckItems(ctx, c, items, time.Now, progress)
	if slices.ContainsFunc(reports, func(r quality.Report) bool { return r.Uncompared }) {
		loaded, _ := loadedSources(ctx, c) // without a node, the reports say what was not compared
		addHolds(reports, loaded)
	}
	return reports, err
}

// addHolds takes the comparison with the reference from the node, which has the keys, where it has read as many rows.
func addHolds(reports, loaded []quality.Report) {
	for i := range reports {
		r := &reports[i]
		at := slices.IndexFunc(loaded, func(l quality.Report) bool { return l.Item == r.Item && l.Rows == r.Rows })
		if at < 0 || !r.Uncompared {
			continue
		}
		r.Uncompared = false
		if loaded[at].Held {
			r.Held = true
			r.Incomplete = loaded[at].Incomplete
			r.IncompleteKey = loaded[at].IncompleteKey
		}
	}
}

// CheckItems is CheckSources with a catalogue that need not be on file.
func CheckItems(ctx context.Context, c host.Config, items []exchange.CatalogueItem, clock func() time.Time,
	progress func(exchange.Item, int)) ([]quality.Report, error) {
	office := source.Office{Items: items, Engine: gm.Emmansun(), Clock: clock, Population: c.Population,
		Progress: progress, IndexDir: c.Data, RowCounts: source.ReadRowCounts(c.Vault)}
	var all department.Sources
	var refused []quality.Report
	for _, name := range slices.Sorted(maps.Keys(c.Sources)) {
		if err := all.Attach(name, c.Sources[name], office); err != nil {
			refused = append(refused, quality.Report{Source: name, Error: err.Error()})
		}
	}
	all.Retire(sources.Retired(c))
	_ = all.Probe(ctx) // the reports carry its errors
	return append(all.Reports(), refused...), all.Close()
}

// sources reports what the running node has loaded. Where none runs, it reads the sources itself.
func (d *doctor) sources(ctx context.Context) {
	items, err := host.ReadAllItems(d.cfg)
	if err != nil {
		return // ownFiles has said so
	}
	loaded, err := loadedSources(ctx, d.cfg)
	running := err == nil
	office := source.Office{Items: items, Engine: gm.Emmansun(), Clock: d.clock, Population: d.cfg.Population,
		IndexDir: d.cfg.Data, RowCounts: source.ReadRowCounts(d.cfg.Vault)}
	for _, name := range slices.Sorted(maps.Keys(d.cfg.Sources)) {
		var own department.Sources
		if err := own.Attach(name, d.cfg.Sources[name], office); err != nil {
			d.add("source "+name, FindingFail, ReasonSource, err.Error())
			continue
		}
		own.Retire(sources.Retired(d.cfg))
		if running {
			d.notLoaded(own.Reports(), loaded)
		}
		if !running || d.otherProgram {
			loaded = d.readSource(ctx, name, &own, loaded, running)
		}
		_ = own.Close() // nothing was written
	}
	for _, r := range loaded {
		d.found = append(d.found, sourceFindings(r)...)
	}
}

// readSource reads a source as this release does. If no node has reported, it adds the reports to loaded.
func (d *doctor) readSource(ctx context.Context, name string, own *department.Sources, loaded []quality.Report,
	reported bool) []quality.Report {
	if err := own.Probe(ctx); errors.Is(err, source.ErrMapping) { // the reports carry its other errors
		d.add("source "+name, FindingFail, ReasonSource, err.Error())
		return loaded
	}
	next := own.Reports()
	if reported {
		d.found = append(d.found, upgradeFindings(loaded, next)...)
		return loaded
	}
	if d.otherProgram { // it cannot say what it denies now, so every row that this version denies may be new
		for _, r := range next {
			d.found = append(d.found, upgradeWarnings(r, rowEffects(quality.Report{}, r))...)
		}
	}
	return append(loaded, next...)
}

// sourceFindings returns the state of an item's data, and a warning for each of its open questions.
func sourceFindings(r quality.Report) (found []Finding) {
	const maxQuestions = 20 // source check has all
	questions := r.Profile.QuestionsWithRemedies()
	checks := r.OpenChecks()
	r.Checks = nil // they get findings of their own
	state, why, value := sourceState(r)
	if state == FindingFail || r.Warning != "" || len(questions) == 0 && (len(checks) == 0 || state != FindingOK) {
		f := Finding{Check: "source " + r.Source, State: state, Reason: why,
			Value: fmt.Sprintf("%s: %s", r.Item, value)}
		if value == r.Incomplete && r.IncompleteKey != nil {
			f.ValueKey = exchange.Messagef("%s: %v", r.Item, r.IncompleteKey)
		}
		found = append(found, f)
	}
	if expiry := r.Expiry(); expiry != nil {
		message := exchange.Messagef("%s: %v", r.Item, expiry)
		found = append(found, Finding{Check: "source " + r.Source, State: FindingWarn, Reason: ReasonSourceAgeing,
			Value: message.Error(), ValueKey: message})
	}
	for _, c := range checks {
		f := checkFinding(r, c.Message(), c.Detail)
		if c.Withholds != "" {
			f.State = FindingFail
		}
		found = append(found, f)
	}
	for _, q := range questions[:min(len(questions), maxQuestions)] {
		text := lang.Catalogue{}.Format(lang.EN, q.Key, q.Args...) // its numbers may have come through JSON
		found = append(found, Finding{Check: "source " + r.Source, State: FindingWarn, Reason: ReasonSourceContract,
			Value: fmt.Sprintf("%s: %s", r.Item, text), ValueKey: exchange.Messagef("%s: %v", r.Item, q)})
	}
	return found
}

// checkFinding warns of a check of an item's database.
func checkFinding(r quality.Report, key *exchange.Message, english string) Finding {
	return Finding{Check: "source " + r.Source, State: FindingWarn, Reason: ReasonSourceUnchecked,
		Value: fmt.Sprintf("%s: %s", r.Item, english), ValueKey: exchange.Messagef("%s: %v", r.Item, key)}
}

// notLoaded warns of configured items that the running node does not have.
func (d *doctor) notLoaded(configured, loaded []quality.Report) {
	for _, c := range configured {
		if !slices.ContainsFunc(loaded,
			func(r quality.Report) bool { return r.Source == c.Source && r.Item == c.Item }) {
			d.add("source "+c.Source, FindingWarn, ReasonSourceStale, string(c.Item))
		}
	}
}

func sourceState(r quality.Report) (state string, why Reason, value string) {
	switch {
	case r.Error != "":
		return FindingFail, ReasonSourceSilent, r.Error
	case r.Incomplete != "":
		return FindingFail, ReasonSourceData, r.Incomplete
	case r.Warning == service.WrongNameWarning:
		return FindingWarn, ReasonSourceByName, r.Summary()
	case r.Warning != "" && !r.Scanned:
		return FindingWarn, ReasonSourceUnscanned, r.Summary()
	case r.Warning != "":
		return FindingWarn, ReasonSourceStale, r.Summary() + "; " + r.Warning
	case r.Rows > 0 && r.Quarantined == r.Rows:
		return FindingFail, ReasonSourceData, r.Summary()
	case !r.Reliable() || r.Unidentified > 0:
		return FindingWarn, ReasonSourceData, r.Summary()
	}
	return FindingOK, "", r.Summary()
}

// loadedSources asks the running node over its admin socket.
func loadedSources(ctx context.Context, c host.Config) ([]quality.Report, error) {
	ctx, cancel := context.WithTimeout(ctx, admin.Timeout)
	defer cancel()
	return admin.ProbeSources().Call(ctx, admin.NewClient(c.Data), admin.None{})
}
