package oversight

import (
	"strings"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/view"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/lang"
	"xinqiao/policy/misuse"
)

func TestEveryFlagReasonIsExplained(t *testing.T) {
	site, err := web.Load(view.Area(), Area(Deps{}))
	if err != nil {
		t.Fatal(err)
	}
	reasons := []exchange.FlagReason{
		{Rule: string(misuse.BulkReads), Variant: string(misuse.AboveUsual)},
		{Rule: string(misuse.BulkReads), Variant: string(misuse.ManyCases)},
		{Rule: string(misuse.BulkReads), Variant: string(misuse.Together)},
		{Rule: string(misuse.OwnRecord), Variant: string(misuse.OfRelative)},
		{Rule: string(misuse.OwnRecord), Variant: string(misuse.OfColleague)},
		{Rule: string(misuse.OwnRecord), Variant: string(misuse.InTable)},
		{Rule: string(misuse.WatchListed), Variant: string(misuse.InTable)},
		{Rule: string(misuse.Rereads), Variant: string(misuse.AnyBasis)},
		{Rule: string(misuse.NewBasis), Variant: string(misuse.AfterWithdrawal)},
		{Rule: string(misuse.OffHours), Variant: string(misuse.Night)},
	}
	for _, rule := range misuse.Rules() {
		reasons = append(reasons, exchange.FlagReason{Rule: string(rule)})
	}
	for _, l := range []lang.Language{lang.ZH, lang.EN} {
		page := &web.Request{Locale: site.Locale(l)}
		for _, r := range reasons {
			for _, r.Observed = range []int{1, 40} {
				r.Threshold, r.WindowSeconds = 1, 600
				view := explainFlagReason(page, r)
				text := page.T("flag.rule."+r.Rule) + view.Text + view.Threshold
				if strings.Contains(text, "%") || strings.Contains(text, "flag.") {
					t.Errorf("%+v in %s: %s", r, l, text)
				}
			}
		}
	}
}
