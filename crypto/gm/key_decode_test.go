package gm

import (
	"bytes"
	"encoding/asn1"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"math/big"
	"slices"
	"strings"
	"testing"
)

func compressed(key PublicKey) []byte {
	return slices.Concat([]byte{2 + key.point[64]&1}, key.point[1:33])
}

// fileEncodings returns data as binary, hex and base64.
func fileEncodings(data []byte) [][]byte {
	return [][]byte{data, []byte(hex.EncodeToString(data)), []byte(base64.StdEncoding.EncodeToString(data) + "\r\n")}
}

func TestKeyEncodings(t *testing.T) {
	t.Parallel()
	for _, first := range []byte{0, 0x30, 0x80} {
		scalar := append([]byte{first}, bytes.Repeat([]byte{0x47}, 31)...)
		key, err := NewPrivateKey(scalar)
		if err != nil {
			t.Fatal(err)
		}
		k, point := partsOf(key), key.Public().Bytes()
		curve := k.algorithm[11:]
		sm2Algorithm, withSign := der(0x30, curve, curve), append([]byte{0}, scalar...)
		pkcs8 := func(algorithm, scalar []byte) [][]byte {
			return fileEncodings(der(0x30, k.version, algorithm, der(4, der(0x30, k.ecVersion, der(4, scalar)))))
		}
		for _, file := range slices.Concat(pkcs8(sm2Algorithm, scalar), pkcs8(k.algorithm, withSign),
			pkcs8(k.algorithm, bytes.TrimLeft(scalar, "\x00")), fileEncodings(scalar)[1:], fileEncodings(withSign)[1:],
			fileEncodings(der(0x30, k.ecVersion, k.scalar, der(0xa0, curve)))) {
			if got, err := ParsePrivatePEM(file); err != nil || got.Public() != key.Public() {
				t.Errorf("private key %q: %v", file, err)
			}
		}
		for name, file := range map[string][]byte{"unknown curve": der(0x30, k.ecVersion, k.scalar),
			"binary scalar": scalar, "truncated hex": fileEncodings(scalar[:31])[1]} {
			if _, err := ParsePrivatePEM(file); !errors.Is(err, ErrKeyFile) {
				t.Errorf("%s: %v", name, err)
			}
		}
		for _, form := range [][]byte{point, point[1:], compressed(key.Public()),
			der(0x30, sm2Algorithm, der(3, []byte{0}, point)),
			der(0x30, k.algorithm, der(3, []byte{0}, compressed(key.Public())))} {
			for _, file := range fileEncodings(form) {
				if got, err := ParsePublicPEM(file); err != nil || got != key.Public() {
					t.Errorf("public key %q: %v", file, err)
				}
			}
		}
	}
}

// skfBlob lays an SM2EnvelopedKey out as a C structure, with the encrypted key at an offset in its field.
func skfBlob(t testing.TB, envelope []byte, order binary.ByteOrder, offset int) []byte {
	t.Helper()
	var e struct {
		Algorithm asn1.RawValue
		Wrapped   struct {
			X, Y         *big.Int
			Hash, Cipher []byte
		}
		Public, Private asn1.BitString
	}
	if _, err := asn1.Unmarshal(envelope, &e); err != nil {
		t.Fatal(err)
	}
	blob := make([]byte, 391)
	for at, value := range map[int]uint32{0: 1, 4: 0x401, 8: 256, 76: 256, 368: 16} {
		order.PutUint32(blob[at:], value)
	}
	for at, value := range map[int][]byte{12 + offset: e.Private.Bytes, 112: e.Public.Bytes[1:33],
		176: e.Public.Bytes[33:], 336: e.Wrapped.Hash, 372: e.Wrapped.Cipher} {
		copy(blob[at:], value)
	}
	e.Wrapped.X.FillBytes(blob[208:272])
	e.Wrapped.Y.FillBytes(blob[272:336])
	return blob
}

func TestEnvelopedKeyEncodings(t *testing.T) {
	t.Parallel()
	_, _, want := enveloped(t)
	blob := skfBlob(t, want, binary.LittleEndian, 32)
	for _, form := range [][]byte{want, blob, blob[:388], skfBlob(t, want, binary.BigEndian, 0)} {
		for _, file := range fileEncodings(form) {
			if got, err := EnvelopedDER(file); err != nil || !bytes.Equal(got, want) {
				t.Errorf("%q: %x, %v", file, got, err)
			}
		}
	}
	blob[5] = 1 // SM1
	if _, err := EnvelopedDER(blob); !errors.Is(err, ErrEnveloped) || !strings.Contains(err.Error(), "SM4-ECB") {
		t.Errorf("another cipher: %v", err)
	}
}

func FuzzFileEncodings(f *testing.F) {
	sign, _, envelope := enveloped(f)
	k := partsOf(sign)
	for _, seed := range [][]byte{skfBlob(f, envelope, binary.LittleEndian, 32), compressed(sign.Public()),
		sign.Public().Bytes()[1:], der(0x30, k.ecVersion, k.scalar, k.point)} {
		for _, file := range fileEncodings(seed) {
			f.Add(file)
		}
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		if key, err := ParsePublicPEM(file); err == nil {
			if again, err := ParsePublicKey(key.Bytes()); err != nil || again != key {
				t.Errorf("accepted an invalid point: %v", err)
			}
		}
		if _, err := ParsePrivatePEM(file); err != nil && !errors.Is(err, ErrKeyFile) && !errors.Is(err, ErrKey) {
			t.Error(err)
		}
		if sig, err := DecodeSignature(file); err == nil && Emmansun().Verify(sign.Public(), file, sig) {
			t.Error("accepted a forged signature")
		}
		if _, err := EnvelopedDER(file); err != nil && !errors.Is(err, ErrEnveloped) {
			t.Error(err)
		}
	})
}
