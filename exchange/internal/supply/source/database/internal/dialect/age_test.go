package dialect

import (
	"errors"
	"strings"
	"testing"
)

// scripted answers a statement that contains a key. "error" fails it. Any other statement selects nothing.
func scripted(answers map[string]string) Ask {
	return func(statement string) ([][]string, error) {
		for key, answer := range answers {
			if strings.Contains(statement, key) && answer == "error" {
				return nil, errors.New("refused")
			} else if strings.Contains(statement, key) {
				return [][]string{{answer}}, nil
			}
		}
		return nil, nil
	}
}

func TestAgeOfOracleAndSQLServer(t *testing.T) {
	t.Parallel()
	type answers = map[string]string
	const role, stats, mode, member, states = "DATABASE_ROLE", "dataguard", "Updateability", "replica_id", "dm_hadr"
	for name, c := range map[string]struct {
		age        func(Ask) (Age, error)
		answers    answers
		result     Result
		affectsAll bool
		seconds    float64
		grant      string
	}{
		"primary":         {oracleAge, answers{role: "PRIMARY"}, Fine, false, 0, ""},
		"no role":         {oracleAge, answers{}, Unknown, false, 0, ""},
		"refused role":    {oracleAge, answers{role: "error"}, Unknown, false, 0, ""},
		"standby":         {oracleAge, answers{role: "PHYSICAL STANDBY", stats: "75"}, Fine, false, 75, ""},
		"stopped standby": {oracleAge, answers{role: "PHYSICAL STANDBY", stats: ""}, NotFine, true, 0, ""},
		"hidden standby": {oracleAge, answers{role: "PHYSICAL STANDBY", stats: "error", "|| USER": `"N"`},
			Unknown, false, 0, `GRANT SELECT ON SYS.V_$DATAGUARD_STATS TO "N";`},

		"writable":     {sqlServerAge, answers{mode: "READ_WRITE"}, Fine, false, 0, ""},
		"no mode":      {sqlServerAge, answers{mode: ""}, Unknown, false, 0, ""},
		"read-only":    {sqlServerAge, answers{mode: "READ_ONLY", member: "error"}, Unknown, false, 0, ""},
		"log shipping": {sqlServerAge, answers{mode: "READ_ONLY", "is_in_standby": "1"}, Unknown, false, 0, ""},
		"secondary":    {sqlServerAge, answers{mode: "READ_ONLY", member: "1", states: "9"}, Fine, false, 9, ""},
		"hidden secondary": {sqlServerAge, answers{mode: "READ_ONLY", member: "1", "SUSER": "[n]"},
			Unknown, false, 0, "USE master; GRANT VIEW SERVER STATE TO [n];"},
	} {
		age, err := c.age(scripted(c.answers))
		if err != nil || age.Result != c.result || age.AffectsAll != c.affectsAll || age.Seconds != c.seconds ||
			age.Grant != c.grant {
			t.Errorf("%s: %+v, %v", name, age, err)
		}
	}
}

// FuzzNamesIn shows that no query can break out of the list of names.
func FuzzNamesIn(f *testing.F) {
	f.Add(`SELECT "it's", [a\], "{names}", 姓名 FROM v$homes`)
	f.Fuzz(func(t *testing.T, text string) {
		for _, name := range namesIn(text) {
			if name == "" || strings.ContainsAny(name, `'\{`) {
				t.Errorf("%q has the name %q", text, name)
			}
		}
	})
}
