package signer

import (
	"unicode/utf8"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/oversight/signing"
)

const minPassphrase = 12 // characters

// A newKey is the two files that an officer saves.
type newKey struct {
	File        []byte `json:"file"`   // encrypted under the passphrase
	Public      []byte `json:"public"` // PEM, for the roster
	Fingerprint string `json:"fingerprint"`
}

// CreateKey makes a key file under a passphrase that was typed twice.
func CreateKey(passphrase, repeated string) (newKey, error) {
	switch {
	case utf8.RuneCountInString(passphrase) < minPassphrase:
		return newKey{}, errWeak
	case passphrase != repeated:
		return newKey{}, errRepeat
	}
	keys, file, err := keyring.CreateInMemory([]byte(passphrase), gm.Emmansun())
	if err != nil {
		return newKey{}, err
	}
	public := keys.SignPublic()
	return newKey{file, gm.MarshalPublicPEM(public), signing.Fingerprint(gm.Emmansun(), public.Bytes())}, keys.Close()
}
