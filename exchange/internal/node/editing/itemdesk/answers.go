package itemdesk

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/itemdraft"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/quality"
)

func questionNumber(q quality.Proposal) int {
	if q.Yes == quality.SetHouseholdInForce {
		q.Column = "household " + q.Column
	}
	return itemdraft.QuestionNumber(q.Column, q.Value)
}

// Answer returns the revision that writes the answers to an item's open questions into its contract.
func (v revisions) Answer(ctx context.Context, item exchange.Item, answers url.Values) (c offer.Change, err error) {
	d := v.desk
	base, err := v.baseOf(ctx, item)
	if err != nil {
		return c, err
	}
	entry, settings, err := v.inForce(ctx, item)
	if err != nil {
		return c, err
	}
	report, err := d.Sources.Reread(ctx, item)
	if err != nil || len(report.Profile.Questions()) == 0 {
		return c, cmp.Or(err, offer.Refuse("stale", ""))
	}
	if err := settings.answer(report.Profile, answers); err != nil {
		return c, err
	}
	return v.prepare(ctx, base, entry, settings)
}

// answer also takes the other proposals for the columns in question. Once a column lists one value that counts, it must
// list the ordinary ones too.
func (s itemSettings) answer(profile *quality.Profile, answers url.Values) error {
	settings := map[quality.Proposal]quality.Setting{}
	answered := map[string]bool{} // by column
	for _, q := range profile.Questions() {
		field := fmt.Sprint("meaning-", questionNumber(q))
		settings[q] = map[string]quality.Setting{"yes": q.Yes, "no": q.No}[answers.Get(field)]
		if settings[q] == "" && answers.Get(field) != "later" {
			return &offer.Refusal{Reason: "meaning", Field: field}
		}
		if settings[q] != "" {
			answered[q.Column] = true
		}
	}
	if len(answered) == 0 {
		return offer.Refuse("all-later", "")
	}
	for _, p := range profile.Proposals {
		if p.Yes == "" && answered[p.Column] {
			settings[p] = p.Proposed
		}
		if settings[p] == "" {
			continue
		}
		if err := s.declare(profile, p, settings[p]); err != nil {
			return err
		}
	}
	return nil
}

// declare lists a proposal's value under a setting of the contract, and under no other.
func (s itemSettings) declare(profile *quality.Profile, p quality.Proposal, setting quality.Setting) error {
	options := s.options()
	shares := map[quality.Setting]**float64{quality.SetMaxUnidentified: &options.MaxUnidentifiedPercent,
		quality.SetMaxNobodys: &options.MaxNobodysPercent}
	if share := shares[setting]; share != nil {
		percent, err := strconv.ParseFloat(p.Value, 64)
		*share = &percent
		return err
	}
	options.Contract = cmp.Or(options.Contract, &source.Contract{})
	c := options.Contract
	if p.Column == "" {
		return moveTo(setting, p.Value, map[quality.Setting]*[]source.Literal{quality.SetSheets: &c.Sheets,
			quality.SetIgnoredSheets: &c.IgnoredSheets})
	}
	name := p.Column
	for written := range c.Columns { // which may differ from the data in case, width or spacing
		if _, exact := c.Columns[p.Column]; !exact && profile.Label(written) == profile.Label(p.Column) {
			name = written
		}
	}
	column := c.Columns[name]
	lists := map[quality.Setting]*[]source.Literal{quality.SetInForce: &column.InForce,
		quality.SetNotInForce: &column.NotInForce, quality.SetNoValue: &column.NoValue,
		quality.SetNoEnd: &column.NoEnd, quality.SetRealValues: &column.RealValues,
		quality.SetUnconfirmed: &column.Unconfirmed}
	if p.Yes == quality.SetHouseholdInForce {
		lists = map[quality.Setting]*[]source.Literal{p.Yes: &column.HouseholdInForce,
			p.No: &column.HouseholdNotInForce}
	}
	if p.Yes != quality.SetNoValue {
		column = column.Settled(profile.Label(p.Column)) // the answer confirms no earlier guess
		column.Confirmed = true
		column.ReaderDecides = false
	}
	err := moveTo(setting, p.Value, lists)
	if c.Columns == nil {
		c.Columns = map[string]source.ColumnContract{}
	}
	c.Columns[name] = column
	s.selectInLookup(p.Column)
	return err
}

func moveTo(setting quality.Setting, value string, lists map[quality.Setting]*[]source.Literal) error {
	if lists[setting] == nil {
		return fmt.Errorf("the console cannot write the setting %s", setting)
	}
	for _, list := range lists {
		*list = slices.DeleteFunc(*list, func(v source.Literal) bool { return string(v) == value })
	}
	*lists[setting] = append(*lists[setting], source.Literal(value))
	return nil
}

// selectInLookup adds a column that only the scan selects to a lookup which package itemdraft has written. A lookup
// needs each column that the contract names.
func (s itemSettings) selectInLookup(column string) {
	if s.Config.Database == nil {
		return
	}
	q := s.Config.Database.Queries[s.Item]
	for _, quote := range []string{`"`, "`"} {
		name := strings.ReplaceAll(strings.TrimPrefix(column, "_"), quote, quote+quote)
		selected := ", " + quote + name + quote + " AS " + quote + "_" + name + quote
		if strings.Contains(q.Scan, selected) && !strings.Contains(q.SQL, selected) {
			q.SQL = strings.Replace(q.SQL, " FROM (", selected+" FROM (", 1)
		}
	}
	s.Config.Database.Queries[s.Item] = q
}
