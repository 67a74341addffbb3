package apiform

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
)

// CheckStatement checks that the statement from the node matches the consent form, and returns the requester.
func CheckStatement(form map[string]any, statement []byte, now time.Time) (requester string, err error) {
	body, is := bytes.CutPrefix(statement, gm.Preimage(exchange.DomainConsent, nil))
	said := map[string]any{}
	if !is || json.Unmarshal(body, &said) != nil {
		return "", errors.New("the node returned a document that is not a consent; nothing was signed")
	}
	normalize.DeleteNulls(form)
	until := func(m map[string]any) int64 {
		text, _ := m["notAfter"].(string)
		at, _ := time.Parse(time.RFC3339, text) // of none at all on either side the node says so
		return at.Unix()
	}
	for _, part := range []string{"provider", "subject", "matter", "case", "purposes", "views", "params", "maxReads",
		"notice"} {
		if !reflect.DeepEqual(form[part], said[part]) {
			return "", exchange.Errorf("the node returned a consent with different %s; nothing was signed", part)
		}
	}
	if (form["periodic"] == true) != (said["periodic"] == true) { // a statement omits false
		return "", exchange.Errorf("the node returned a consent with different %s; nothing was signed", "periodic")
	}
	begins, _ := said["notBefore"].(string)
	if at, err := time.Parse(time.RFC3339, begins); err != nil || at.After(now.Add(exchange.SignedAhead)) {
		return "", errors.New("the node returned a postdated consent; nothing was signed")
	}
	if until(form) != until(said) {
		return "", errors.New("the node returned a consent with a different expiry; nothing was signed")
	}
	return fmt.Sprint(said["requester"], " on the ledger ", said["ledger"]), nil
}
