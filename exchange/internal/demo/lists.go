package demo

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
	"xinqiao/exchange/internal/supply/source/vault"
)

// issueLists puts a department's lists into the vault. Months and years are relative to now, so that "the last 24
// months" always has data.
func issueLists(v *vault.Vault, dept exchange.Dept, p *Population, now time.Time) error {
	month := max(exchange.MonthOf(now), exchange.MonthOf(time.Now())) // the tour's network is founded in the past
	rowsOf := map[exchange.Item]func(*resident, exchange.Month) []map[exchange.Field]string{
		demodata.MarriageHistory: marriageRows, demodata.Contributions: contributionRows,
		demodata.AnnualIncome: incomeRows,
		demodata.Properties:   propertyRows,
	}
	for _, c := range demodata.ListItems(dept) {
		var all []vault.SubjectRows
		for _, s := range p.subjects {
			if r := p.residents[s]; r != nil {
				all = append(all, vault.SubjectRows{Subject: s, Rows: rowsOf[c.Item](r, month)})
			}
		}
		if err := v.PutRows(c.Item, all); err != nil {
			return err
		}
	}
	return nil
}

func marriageRows(r *resident, _ exchange.Month) []map[exchange.Field]string {
	m := r.marriage
	if m == nil {
		return nil
	}
	event := func(on, what string) map[exchange.Field]string {
		return map[exchange.Field]string{"registered_on": on, "event": what,
			"spouse_name": marriageRow(r)["spouse_name"],
			"registry":    m.registry}
	}
	rows := []map[exchange.Field]string{event(m.on.Format(time.DateOnly), "结婚")}
	if on, divorced := strings.CutPrefix(m.remarks, "离婚登记 "); divorced && on != rows[0]["registered_on"] {
		rows = append(rows, event(on, "离婚"))
	}
	return rows
}

// yearsOnRecord is how many years before the current one the demo has contributions and incomes for.
const yearsOnRecord = 3

// span returns the months in which somebody has worked, moved from the day that the town describes to now.
func (w *work) span(now exchange.Month) exchange.Period {
	first := exchange.MonthOf(w.since) + now - exchange.MonthOf(today())
	if w.active {
		return exchange.Period{First: first, Last: now}
	}
	return exchange.Period{First: first, Last: first + exchange.Month(w.months-1)}
}

func contributionRows(r *resident, now exchange.Month) (rows []map[exchange.Field]string) {
	if r.work == nil {
		return nil
	}
	fen, worked := r.work.base*21/2, r.work.span(now) // the employee pays 10.5 % of the base
	for m := max(worked.First, exchange.Month(12*(now.Year()-yearsOnRecord))); m <= worked.Last; m++ {
		rows = append(rows, map[exchange.Field]string{"month": m.String(), "employer_name": r.work.employer.name,
			"amount": fmt.Sprintf("%d.%02d", fen/100, fen%100)})
	}
	return rows
}

func incomeRows(r *resident, now exchange.Month) (rows []map[exchange.Field]string) {
	if r.work == nil || !r.work.active {
		return nil
	}
	for year := max(r.work.span(now).First.Year(), now.Year()-yearsOnRecord); year < now.Year(); year++ {
		rows = append(rows, map[exchange.Field]string{"year": strconv.Itoa(year),
			"taxable_income": strconv.Itoa(r.work.income)})
	}
	return rows
}

// propertyRows gives the elder a second home, or two if the town has drawn none for him.
func propertyRows(r *resident, _ exchange.Month) (rows []map[exchange.Field]string) {
	var homes []*property
	if r.home != nil {
		homes = append(homes, r.home)
	}
	for n := len(homes); r.subject() == Elder() && n < 2; n++ {
		homes = append(homes, &property{number: fmt.Sprintf("%sGB00417F%08d", r.district.code, n+1), area: 58.5,
			on: day(1998+n, time.June, 12)})
	}
	for _, home := range homes {
		rows = append(rows, map[exchange.Field]string{"property_no": home.number,
			"area_sqm": strconv.FormatFloat(home.area, 'f', 1, 64), "registered_on": home.on.Format(time.DateOnly)})
	}
	return rows
}
