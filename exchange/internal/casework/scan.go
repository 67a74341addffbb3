package casework

import (
	"cmp"
	"fmt"
	"slices"

	"xinqiao/exchange/cases"
)

// scans returns the hashes of the scans of a case's paper sheets, sorted.
func (r *record) scans() (hashes []string) {
	for _, p := range r.People {
		if p.Sheet != nil && len(p.Sheet.Witnesses) > 0 {
			hashes = union(hashes, p.Sheet.Evidence...)
		}
		for _, sh := range p.Earlier {
			if len(sh.Witnesses) > 0 {
				hashes = union(hashes, sh.Evidence...)
			}
		}
	}
	slices.Sort(hashes)
	return hashes
}

// lockScans keeps two cases with a common scan from being opened at the same time.
func (s *Service) lockScans(r *record) (unlock func()) {
	var held []func()
	for _, hash := range r.scans() {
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
func (s *Service) checkScans(r *record, sheets []cases.SignedSheet) error {
	for i, signed := range sheets {
		hashes := signed.Evidence
		if deputy := cmp.Or(signed.Guardian, signed.Agent, signed.Representative); deputy != nil {
			hashes = slices.Concat(hashes, deputy.Evidence)
		}
		for _, hash := range hashes {
			switch reused, err := s.store.hasScan(hash); {
			case err != nil:
				return err
			case reused && IsCounter(r.System):
				return invalid(fmt.Sprintf("/sheets/%d/evidence", i), "scan the sheet that was signed for this case",
					"the scan belongs to another case")
			case reused:
				r.person(signed.Party).Sheet.Reused = true
			}
		}
	}
	return nil
}
