package armor

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"testing"
)

func TestDecode(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"fbff01", "0xFBFF01\r\n", "fb:ff:\n 01", "+/8B", "-_8B", "\ufeff+/\r\n8B",
		"\xff\xfe+\x00/\x008\x00B\x00", "\xfe\xff\x00+\x00/\x008\x00B"} {
		if got, encoded := Decode([]byte(text)); !encoded || string(got) != "\xfb\xff\x01" {
			t.Errorf("%q: %x, %t", text, got, encoded)
		}
	}
	for _, other := range []string{"\x30\x03\x02\x01\x20", "abc"} {
		if got, encoded := Decode([]byte(other)); encoded || string(got) != other {
			t.Errorf("%q: %x, %t", other, got, encoded)
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add([]byte("\x30\x80\x02\x01\x03\x30"))
	f.Fuzz(func(t *testing.T, data []byte) {
		original := bytes.Clone(data)
		if got, _ := Decode(data); !bytes.Equal(data, original) || IsPKCS7(got) && IsPKCS12(got) {
			t.Fatal("the input changed, or has two formats")
		}
		der := append([]byte{0x30}, data...)
		for _, text := range []string{hex.EncodeToString(der), base64.StdEncoding.EncodeToString(der)} {
			if got, _ := Decode([]byte(text)); !bytes.Equal(got, der) {
				t.Errorf("%s decodes to %x", text, got)
			}
		}
	})
}
