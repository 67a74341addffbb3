package licence

import (
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/records"
)

// Identify returns the ID and stored state of the licences in db whose materials are wanted. It needs no running node.
func Identify(db *records.DB, wanted func(material [16]byte) bool) (map[[16]byte]exchange.Licence, error) {
	found := map[[16]byte]exchange.Licence{}
	_, _, err := newLicences(db).Find(func(l *licence) bool {
		if wanted(l.Material) {
			found[l.Material] = exchange.Licence{ID: l.ID, State: l.State}
		}
		return false
	})
	return found, err
}

func newLicences(db *records.DB) records.Table[licence] {
	return records.NewTable[licence](db, "licence", records.Indefinite, records.Kept)
}
