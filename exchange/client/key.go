package client

import (
	"encoding/hex"
	"regexp"
	"strings"

	"xinqiao/crypto/gm"
)

var plainKey = regexp.MustCompile(`^[A-Za-z0-9._:-]{0,128}$`)

// headerKey hashes an idempotency key that the API does not allow, such as one with a Chinese case number. The Java
// library and ask.sh do the same. A blank or short key is left for the node to refuse.
func headerKey(key string) string {
	if plainKey.MatchString(strings.Trim(key, " \t")) { // HTTP drops the padding
		return key
	}
	sum := gm.Emmansun().Sum([]byte(key))
	return "sm3:" + hex.EncodeToString(sum[:])
}
