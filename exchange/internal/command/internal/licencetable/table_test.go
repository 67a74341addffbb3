package licencetable

import (
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
)

func TestEndDateOutsideValidTo(t *testing.T) {
	table := Table{Population: exchange.Synthetic, Item: exchange.CatalogueItem{
		About: []exchange.SubjectKind{exchange.Person}, Fields: []exchange.CatalogueField{
			{Name: "last_day", Title: "有效期至", Type: "date"}, {Name: "term", Title: "有效期限", Type: "text"},
			{Name: "expires", Title: "日期", Type: "date"}, {Name: "first_day", Title: "有效期起", Type: "date"},
			{Name: "id_card", Title: "身份证有效期至", Type: "date"}, {Name: "issued", Title: "发证日期", Type: "date"}}}}
	for _, c := range []struct{ header, cells, refused, validTo string }{
		{header: "有效期至", cells: "2020-12-31", refused: `column "有效期至" has an end date`},
		{header: "last_day", cells: "2099-12-31", refused: `column "last_day" has an end date`},
		{header: "有效期限", cells: "2016-01-01至2020-12-31", refused: `column "有效期限" has an end date`},
		{header: "expires", cells: "2020-12-31", refused: `column "expires" has an end date`},
		{header: "有效期至,validTo", cells: "2020-12-31,", refused: `column "有效期至" has an end date`},
		{header: "到期日", cells: "2020-12-31", refused: `rename column "到期日" to validTo`},
		{header: "有效期至,validTo", cells: "2020-12-31,2020-12-31", validTo: "2020-12-31"},
		{header: "有效期至,validTo", cells: "2020-12-31,长期", validTo: "0001-01-01"},
		{header: "有效期至,有效期限", cells: ",长期", validTo: "0001-01-01"},
		{header: "有效期起,身份证有效期至,发证日期", cells: "2020-01-01,2020-01-01,2020-01-01", validTo: "0001-01-01"},
	} {
		rows, err := table.Read(&cobra.Command{},
			fmt.Appendf(nil, "subject,serial,%s\n990102198808080037,A,%s\n", c.header, c.cells))
		if c.refused != "" {
			if err == nil || !strings.Contains(err.Error(), c.refused) {
				t.Errorf("%v: got %v", c, err)
			}
		} else if err != nil || rows[0].Refused != nil || !strings.HasPrefix(rows[0].Form.ValidTo.String(), c.validTo) {
			t.Errorf("%v: got %+v, %v", c, rows, err)
		}
	}
}
