package licencetable

import (
	"errors"
	"fmt"
	"testing"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
)

func TestReportsOfAnImport(t *testing.T) {
	const first, second = "990102198808080037", "99010219900101001X"
	table := Table{Population: exchange.Synthetic, Item: exchange.CatalogueItem{
		About: []exchange.SubjectKind{exchange.Person}, Fields: []exchange.CatalogueField{{Name: "note", Type: "text"}}}}
	rows, err := table.Read(&cobra.Command{}, []byte("subject,serial,validTo,note\n"+first+",A,,a\n"+first+",B,soon,b\n"+
		second+",C,,c,surplus\n"+first+",D,,d"+second+",E,,e\n"))
	if err != nil {
		t.Fatal(err)
	}
	var sent string
	send := func(r admin.ImportReport) error {
		for _, row := range r.Refused {
			sent += fmt.Sprintf("%d:%s:%s ", row.Line, row.Form.Serial, row.Form.Subject.ID)
		}
		sent += fmt.Sprint(r.Finished, ";")
		return nil
	}
	err = Reported("", "", rows, func() error { return errors.New("interrupted") }, send)
	if err == nil || sent != "false;" {
		t.Errorf("an interrupted import reports %q, %v", sent, err)
	}
	sent = ""
	want := "false;3:B:" + first + " 4:C:" + second + " 5:D: false;true;"
	if err := Reported("", "", rows, func() error { return nil }, send); err != nil || sent != want {
		t.Errorf("reported %q, want %q; %v", sent, want, err)
	}
}
