package sdf

import (
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"slices"
	"strings"
	"testing"

	"xinqiao/crypto/gm"
)

func TestOtherLayoutsAreRefused(t *testing.T) {
	t.Parallel()
	key, err := gm.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	bits, zero := binary.NativeEndian.AppendUint32(nil, 256), make([]byte, 32)
	x, y := key.Public().Bytes()[1:33], key.Public().Bytes()[33:]
	if got, err := parsePublicKey(slices.Concat(bits, zero, x, zero, y)); err != nil || got != key.Public() {
		t.Errorf("the standard layout: %v", err)
	}
	for name, b := range map[string][]byte{
		"fields of 32 bytes": slices.Concat(bits, x, y, zero, zero),
		"left-aligned":       slices.Concat(bits, x, zero, y, zero),
		"no size":            slices.Concat(zero[:4], zero, x, zero, y),
	} {
		if _, err := parsePublicKey(b); !errors.Is(err, errLayout) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestCodeNames(t *testing.T) {
	t.Parallel()
	for code, want := range map[Code]string{
		0x01000000: "error 0x01000000", 0x01000001: "SDR_UNKNOWERR", 0x01000010: "SDR_STEPERR",
		0x0100001E: "SDR_OUTARGERR", 0x0100001F: "error 0x0100001F", 0xFFFFFFFF: "error 0xFFFFFFFF",
	} {
		if !strings.HasPrefix(code.Error(), want) {
			t.Errorf("%v, want %s", code, want)
		}
	}
}

func FuzzStructs(f *testing.F) {
	f.Add(make([]byte, 132))
	f.Fuzz(func(t *testing.T, b []byte) {
		_, _ = parsePublicKey(b)
		_, _ = parseSignature(b)
		if text, _ := describeDevice(b); strings.ContainsAny(text, "\x00\x1b\n") {
			t.Errorf("control characters in %q", text)
		}
		if c, err := parseCiphertext(b); err == nil && len(c.marshal()) != 164+len(c.Data) {
			t.Error("wrong size of an ECCCipher")
		}
	})
}

// The secret is what openssl enc -sm4-cbc gives for the block, with a zero IV.
func TestDerive(t *testing.T) {
	secret, err := Derive(gm.Emmansun(), []byte("0123456789abcdef"))
	if err != nil || hex.EncodeToString(secret) != "61fdeefbecc0eb9c9ca9717a90af726f" {
		t.Errorf("%x, %v", secret, err)
	}
}
