package source

import (
	"errors"
	"testing"
)

func TestCertify(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		Evidence
		one, all error
	}{
		"no evidence":      {Evidence{}, ErrHeld, ErrHeld},
		"clean":            {Evidence{Read: true}, nil, nil},
		"another unit":     {Evidence{Read: true, Held: ErrMeaning, Intact: true}, ErrMeaning, ErrMeaning},
		"held":             {Evidence{Read: true, Held: ErrHeld}, ErrHeld, ErrHeld},
		"held, row intact": {Evidence{Read: true, Held: ErrHeld, Intact: true}, nil, ErrHeld},
		"doubt":            {Evidence{Read: true, Doubt: ErrIncomplete}, nil, ErrIncomplete},
		"doubt, total":     {Evidence{Read: true, Doubt: ErrIncomplete, Total: true}, ErrIncomplete, ErrIncomplete},
	} {
		if one, all := c.Certify(oneRow), c.Certify(AllRows); !errors.Is(one, c.one) || !errors.Is(all, c.all) {
			t.Errorf("%s: one row: %v; all rows: %v", name, one, all)
		}
	}
}
