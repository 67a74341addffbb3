package gateway

import (
	"bytes"
	"crypto/aes"
	"crypto/sha1"
	"encoding/base64"
	"encoding/json"
	"errors"
	"time"
	"unicode"
	"unicode/utf8"
)

const sharingPrefix = "gjgxjhpt_"

// KeyRequest returns the JSON that asks the sharing platform for the expiring key with which requests are signed.
// s.Secret is the authorisation code (appkey), which signs nothing else.
func (s Signer) KeyRequest(now time.Time) []byte {
	body, _ := json.Marshal(s.nationalFields(sharingPrefix, now)) // a map of strings always encodes
	return body
}

// DecryptKey returns the key in the response to a KeyRequest. The platform uses Java's defaults: AES-128 in ECB mode
// with PKCS #5 padding, keyed by the first output of a SHA1PRNG whose seed is the authorisation code.
func (s Signer) DecryptKey(encrypted string) (string, error) {
	undecryptable := errors.New("the gateway's key cannot be decrypted: check gateway.secret_file")
	text, err := base64.StdEncoding.DecodeString(encrypted)
	if err != nil || len(text) == 0 || len(text)%aes.BlockSize != 0 {
		return "", undecryptable
	}
	state := sha1.Sum([]byte(s.Secret))
	output := sha1.Sum(state[:])
	block, _ := aes.NewCipher(output[:16]) // the length is valid
	for rest := text; len(rest) > 0; rest = rest[aes.BlockSize:] {
		block.Decrypt(rest, rest)
	}
	padding := text[len(text)-1]
	key, padded := bytes.CutSuffix(text, bytes.Repeat([]byte{padding}, int(padding)))
	// Nothing authenticates the ciphertext, so only the form of the result shows a wrong code.
	if !padded || padding == 0 || padding > aes.BlockSize || len(key) == 0 || !utf8.Valid(key) ||
		bytes.ContainsFunc(key, unicode.IsControl) {
		return "", undecryptable
	}
	return string(key), nil
}
