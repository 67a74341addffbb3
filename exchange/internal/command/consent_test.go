package command

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/apiform"
	"xinqiao/exchange/internal/demo"
)

const ownConsentJSON = `{"provider": "minzheng", "subject": {"kind": "person", "id": "SUBJECT"}, "matter": "000725001000", "case": "ZJ-CLI-1",
 "purposes": ["housing-eligibility"], "views": [{"item": "civil/marriage-record", "field": "marital_status", "mode": "value"}], "notAfter": "UNTIL", "maxReads": 2,
 "notice": NOTICE, "channel": "subject_key"}`

func ownConsentForm() string {
	notice, _ := json.Marshal(demo.ShownNotice())
	return strings.NewReplacer("SUBJECT", demo.Wife().ID, "NOTICE", string(notice),
		"UNTIL", time.Now().Add(72*time.Hour).In(time.FixedZone("", 8*60*60)).Format(time.RFC3339)).Replace(ownConsentJSON)
}

// TestSaysTheSame: nobody signs what a node has put in place of their consent.
func TestSaysTheSame(t *testing.T) {
	t.Parallel()
	form, said := map[string]any{}, map[string]any{}
	for _, m := range []map[string]any{form, said} {
		if err := json.Unmarshal([]byte(ownConsentForm()), &m); err != nil {
			t.Fatal(err)
		}
	}
	now := time.Now()
	said["requester"], said["ledger"], said["notBefore"] = "zhujian", "example/ledger", now.Format(time.RFC3339)
	statement := func() []byte {
		b, err := json.Marshal(said)
		if err != nil {
			t.Fatal(err)
		}
		return gm.Preimage(exchange.DomainConsent, b)
	}
	if who, err := apiform.CheckStatement(form, statement(), now); err != nil || who != "zhujian on the ledger example/ledger" {
		t.Errorf("%q, %v", who, err)
	}
	for part, other := range map[string]any{"case": "ZJ-CLI-2", "maxReads": 3.0, "views": []any{}, "notAfter": "2036-01-01T00:00:00Z", "provider": "gongan", "notice": nil, "notBefore": now.Add(time.Hour).Format(time.RFC3339)} {
		was := said[part]
		said[part] = other
		if _, err := apiform.CheckStatement(form, statement(), now); err == nil {
			t.Errorf("another %s is signed", part)
		}
		said[part] = was
	}
	for _, c := range []struct {
		form, said any
		same       bool
	}{{nil, true, false}, {false, true, false}, {true, nil, false}, {true, true, true}, {false, nil, true}} {
		form["periodic"], said["periodic"] = c.form, c.said
		if _, err := apiform.CheckStatement(form, statement(), now); (err == nil) != c.same {
			t.Errorf("periodic is %v in the form and %v in the statement: %v", c.form, c.said, err)
		}
	}
	if _, err := apiform.CheckStatement(form, gm.Preimage(exchange.DomainWithdrawal, []byte(`{}`)), now); err == nil {
		t.Error("a withdrawal is signed for a consent")
	}
}
