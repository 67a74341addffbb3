package citizen

import (
	"encoding/base64"
	"encoding/json"
	"strings"
)

// ClaimedIssuer returns the unverified issuer of an ID token. It only selects whom to ask for the keys.
func ClaimedIssuer(raw string) string {
	_, rest, _ := strings.Cut(raw, ".")
	encoded, _, _ := strings.Cut(rest, ".")
	var claims struct {
		Issuer string `json:"iss"`
	}
	payload, err := base64.RawURLEncoding.DecodeString(encoded)
	if err != nil || json.Unmarshal(payload, &claims) != nil {
		return ""
	}
	return claims.Issuer
}
