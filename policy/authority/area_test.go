package authority_test

import (
	"errors"
	"testing"

	"xinqiao/exchange"
	"xinqiao/policy/authority"
)

func TestAreaAsSubject(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		record authority.Record
		area   string
		want   error
	}{
		"a duty":              {duty(), "990100", nil},
		"a duty for a street": {duty(), "990102001", authority.ErrRecord},
		"a consent":           {guardians(), "990100", authority.ErrRecord},
	} {
		c.record.Subject = exchange.Subject{Kind: exchange.Area, ID: c.area}
		if err := c.record.Check(law, now); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}
