package casework

import (
	"cmp"
	"fmt"
	"slices"

	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
)

// lockScans keeps two cases with a common scan from being opened at the same time.
func (s *Service) lockScans(r *casefile.Record) (unlock func()) {
	var held []func()
	for _, hash := range r.Scans() {
		held = append(held, s.cfg.DB.Lock("case scan\x00"+hash))
	}
	return func() {
		for _, release := range held {
			release()
		}
	}
}

// checkScans finds the sheets that come with the scan of another case's sheet. The counter refuses them. A calling
// system may scan a day's sheets into one file, so its sheet is only marked.
func (s *Service) checkScans(r *casefile.Record, sheets []cases.SignedSheet) error {
	for i, signed := range sheets {
		hashes := signed.Evidence
		if deputy := cmp.Or(signed.Guardian, signed.Agent, signed.Representative); deputy != nil {
			hashes = slices.Concat(hashes, deputy.Evidence)
		}
		for _, hash := range hashes {
			switch reused, err := s.store.HasScan(hash); {
			case err != nil:
				return err
			case reused && casefile.IsCounter(r.System):
				return casefile.Invalid(fmt.Sprintf("/sheets/%d/evidence", i),
					"scan the sheet that was signed for this case", "the scan belongs to another case")
			case reused:
				r.Person(signed.Party).Sheet.Reused = true
			}
		}
	}
	return nil
}
