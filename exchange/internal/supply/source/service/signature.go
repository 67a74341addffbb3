package service

import (
	"cmp"
	"crypto/hmac"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"hash"
	"strings"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/template"
	"xinqiao/exchange/internal/supply/source"
)

// Signature is a value that is computed for each request. Text and Key may have placeholders.
type Signature struct {
	Text     source.Literal `yaml:"text"`
	Hash     string         `yaml:"hash"`               // md5, sha256, sm3, or none to encode the text itself
	Key      source.Literal `yaml:"key,omitempty"`      // makes it an HMAC
	Encoding string         `yaml:"encoding,omitempty"` // hex (the default), HEX or base64
}

func (s Signature) compute(values template.Values) (string, error) {
	newHash := map[string]func() hash.Hash{"md5": md5.New, "sha256": sha256.New, "sm3": gm.Emmansun().NewHash}[s.Hash]
	if newHash == nil && s.Hash+string(s.Key) != "none" || strings.Contains(string(s.Text+s.Key), "{signature.") {
		return "", errors.New("a signature needs the hash md5, sha256, sm3 or none, and cannot contain another")
	}
	text, err := template.Plain(string(s.Text)).Bytes(values)
	key, keyErr := template.Plain(string(s.Key)).Bytes(values)
	if newHash != nil {
		h := newHash()
		if s.Key != "" {
			h = hmac.New(newHash, key)
		}
		h.Write(text)
		text = h.Sum(nil)
	}
	encoded, ok := map[string]string{"hex": fmt.Sprintf("%x", text), "HEX": fmt.Sprintf("%X", text),
		"base64": base64.StdEncoding.EncodeToString(text)}[cmp.Or(s.Encoding, "hex")]
	if !ok {
		return "", errors.New("a signature's encoding is hex, HEX or base64")
	}
	return encoded, cmp.Or(err, keyErr)
}
