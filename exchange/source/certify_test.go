package source

import (
	"errors"
	"testing"
)

func TestCertify(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		evidence
		one, all error
	}{
		"no evidence":      {evidence{}, ErrHeld, ErrHeld},
		"clean":            {evidence{read: true}, nil, nil},
		"another unit":     {evidence{read: true, held: errMeaning, intact: true}, errMeaning, errMeaning},
		"held":             {evidence{read: true, held: ErrHeld}, ErrHeld, ErrHeld},
		"held, row intact": {evidence{read: true, held: ErrHeld, intact: true}, nil, ErrHeld},
		"doubt":            {evidence{read: true, doubt: ErrIncomplete}, nil, ErrIncomplete},
		"doubt, total":     {evidence{read: true, doubt: ErrIncomplete, total: true}, ErrIncomplete, ErrIncomplete},
	} {
		if one, all := c.certify(oneRow), c.certify(allRows); !errors.Is(one, c.one) || !errors.Is(all, c.all) {
			t.Errorf("%s: one row: %v; all rows: %v", name, one, all)
		}
	}
}
