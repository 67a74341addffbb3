//go:build e2e

package command

import (
	"fmt"
	"path/filepath"
	"strings"

	"xinqiao/exchange/internal/command/internal/trial"
)

// comparesBirthDates requests from a drafted item whose register has birth dates that are not shared.
func (sh terminal) comparesBirthDates() {
	writeFile(sh.t, filepath.Join(sh.dir, "visitors.csv"), "证件类型,签发国,证件号码,姓名,出生日期,年收入\n"+
		"身份证,,990102198808080037,测一,1988-08-08,48000\n护照,FRA,TEST12AB34567,测二,1990-01-31,7031\n")
	const holder = "xinqiao-trial/holder/"
	sh.expect("xinqiao item add my/visitors --config " + holder + "node.yaml --file visitors.csv --field income=年收入 --yes")
	sh.expect(`sed -i 's|"item": "my/visitors"|&, "documents": ["passport"]|' ` + holder + "catalogue.json")
	sh.expect(`sed -i -E 's|^( +)subject: 证件号码|&\n\1documents: {column: 证件类型, country: 签发国}|' ` + holder + "node.yaml")
	sh.expect("xinqiao trial share my/visitors")
	flags, err := trial.Trial{Dir: filepath.Join(sh.dir, "xinqiao-trial")}.ClientFlags()
	if err != nil {
		sh.t.Fatal(err)
	}
	for born, want := range map[string]string{"1990-01-31": "7031", "1980-01-31": "XQ-DENY-IDENTITY"} {
		writeFile(sh.t, filepath.Join(sh.dir, "visitor.txt"), "passport:FRA:TEST12AB34567 "+born)
		consent := sh.expect("xinqiao consent register --provider holder --view my/visitors:income --get id " +
			"--subject-file visitor.txt --matter 000000000001 --purpose trial --officer op-1 --officer op-2 " +
			"--evidence visitor.txt --case V-1 " + strings.Join(flags, " "))
		writeFile(sh.t, filepath.Join(sh.dir, "visitor.json"), fmt.Sprintf(`{"holder": "holder", "item": "my/visitors",
			"subject": {"kind": "person", "document": "passport", "country": "FRA", "id": "TEST12AB34567", "birthDate": %q},
			"fields": [{"field": "income", "mode": "value"}], "purpose": "trial", "matter": "000000000001",
			"case": "V-1", "operator": "op-1", "authority": %q}`, born, strings.TrimSpace(consent)))
		sh.expect("xinqiao ask visitor.json "+strings.Join(flags, " ")+" || true", want)
	}
}
