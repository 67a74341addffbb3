package gm

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/big"
	"slices"

	"golang.org/x/crypto/cryptobyte"
	"golang.org/x/crypto/cryptobyte/asn1"
)

// skfSM4ECB is the algorithm identifier SGD_SM4_ECB (GM/T 0006).
const skfSM4ECB = 0x401

// skfEnvelope is the ENVELOPEDKEYBLOB of GM/T 0016. Coordinates are right-aligned in their 64-byte fields.
type skfEnvelope struct {
	Version, Algorithm, Bits uint32
	EncryptedKey             [64]byte
	PublicBits               uint32
	PublicX, PublicY         [64]byte
	CipherX, CipherY         [64]byte
	Hash                     [HashSize]byte
	CipherLength             uint32
	Cipher                   [SM4KeySize]byte
}

// parseSKFEnvelope reads a blob in either byte order. Trailing bytes are the padding of the C structure.
func parseSKFEnvelope(data []byte) (e skfEnvelope, ok bool) {
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		if _, err := binary.Decode(data, order, &e); err == nil && e.Version == 1 && e.CipherLength == SM4KeySize {
			return e, true
		}
	}
	return e, false
}

// der converts the blob to an SM2EnvelopedKey. ParseEnvelopedKey validates the content.
func (e skfEnvelope) der() ([]byte, error) {
	if e.Algorithm != skfSM4ECB {
		return nil, fmt.Errorf("%w: the SKF blob uses cipher %#x; ask the key centre for SM4-ECB (%#x)",
			ErrEnveloped, e.Algorithm, skfSM4ECB)
	}
	var wrapped cryptobyte.Builder
	wrapped.AddASN1(asn1.SEQUENCE, func(b *cryptobyte.Builder) {
		b.AddASN1BigInt(new(big.Int).SetBytes(e.CipherX[:]))
		b.AddASN1BigInt(new(big.Int).SetBytes(e.CipherY[:]))
		b.AddASN1OctetString(e.Hash[:])
		b.AddASN1OctetString(e.Cipher[:])
	})
	// Either all 64 bytes are ciphertext, or one half is zero padding.
	padding := make([]byte, scalarSize)
	encrypted := bytes.TrimSuffix(bytes.TrimPrefix(e.EncryptedKey[:], padding), padding)
	point := slices.Concat([]byte{4}, e.PublicX[scalarSize:], e.PublicY[scalarSize:])
	return marshalEnvelope(wrapped.BytesOrPanic(), point, encrypted)
}
