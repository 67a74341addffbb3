package signer

import (
	"unicode/utf8"

	"xinqiao/crypto/gm"
	"xinqiao/crypto/keyring"
	"xinqiao/exchange/internal/oversight/signing"
)

const minPassphrase = 12 // characters

// A NewKey is the two files that an officer saves.
type NewKey struct {
	File        []byte `json:"file"`   // encrypted under the passphrase
	Public      []byte `json:"public"` // PEM, for the roster
	Fingerprint string `json:"fingerprint"`
}

// CreateKey makes a key file under a passphrase that was typed twice.
func CreateKey(passphrase, repeated string) (NewKey, error) {
	switch {
	case utf8.RuneCountInString(passphrase) < minPassphrase:
		return NewKey{}, ErrWeak
	case passphrase != repeated:
		return NewKey{}, ErrRepeat
	}
	keys, file, err := keyring.CreateInMemory([]byte(passphrase), gm.Emmansun())
	if err != nil {
		return NewKey{}, err
	}
	public := keys.SignPublic()
	return NewKey{file, gm.MarshalPublicPEM(public), signing.Fingerprint(gm.Emmansun(), public.Bytes())}, keys.Close()
}
