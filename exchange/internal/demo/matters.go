package demo

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/demo/demodata"
)

// The demo's matters beside StoryMatter, which is public rental housing.
const (
	BirthMatter      exchange.Matter = "000723004000"
	RetirementMatter exchange.Matter = "000714009000"
)

//go:embed matters
var matterFiles embed.FS

// writeMatters copies the definitions that a department leads into its rules directory.
func writeMatters(dept exchange.Dept, rules string) error {
	led := "matters/" + string(dept)
	if _, err := fs.Stat(matterFiles, led); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	files, err := fs.Sub(matterFiles, led)
	if err != nil {
		return err
	}
	return os.CopyFS(governance.MattersDir(rules), files)
}

// SignMatters has the owner and the security administrator sign the site's matters, as xinqiao matter sign does.
func (s Site) SignMatters(snapshot governance.Snapshot, now time.Time) error {
	rules := filepath.Join(filepath.Dir(s.Config), "rules")
	return s.sign(func(keys *keyring.Keyring) error {
		next, err := governance.MatterSigning(gm.Emmansun(), s.Dept, rules, snapshot, now, now.Add(year))
		if err != nil || next == nil {
			return err
		}
		next.ConfirmRevived()
		return next.Sign(keys)
	})
}

// NewbornName is the name of Newborn.
const NewbornName = "李一诺"

// Newborn returns the couple's second child, who has a birth certificate and no citizen number yet.
func Newborn() exchange.Subject {
	return exchange.Subject{Kind: exchange.Person, Document: exchange.BirthCertificate, ID: "TESTZ990000001",
		BirthDate: fmt.Sprintf("%d-07-20", 2025+birthYearShift())}
}

// addNewborn gives the health department Newborn's birth certificate. She is not among Subjects, who are citizens.
func (p *Population) addNewborn() error {
	i := slices.IndexFunc(demodata.Catalogue(demodata.Weijian),
		func(c exchange.CatalogueItem) bool { return c.Item == demodata.BirthCertificate })
	record, err := complete(demodata.Catalogue(demodata.Weijian)[i],
		row{subject: Newborn(), values: map[exchange.Field]string{
			"certificate_no": Newborn().ID, "child_name": NewbornName, "born_on": Newborn().BirthDate,
			"mother_name": WifeName, "mother_id_no": Wife().ID, "father_name": HusbandName,
			"father_id_no": Husband().ID,
			"hospital":     "示例市妇幼保健院"}})
	p.records[demodata.Weijian] = append(p.records[demodata.Weijian], record)
	return err
}
