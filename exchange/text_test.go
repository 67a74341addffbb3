package exchange_test

import (
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"xinqiao/exchange"
)

func TestCheckUTF8(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]*exchange.EncodingError{
		"": nil, "\ufeffname: 民政\r\n": nil, "§§ 3, José·Muñoz": nil, "Пётр Иванов": nil, "\ufeffли": nil,
		`{"value": "Хан"}`: nil, "ли·ван": nil,
		"\xd0\xbb\xd0\xa1":            {Line: 1}, // 谢小 in GBK
		"a: 1\r\nb: \xc3\xf1\xd5\xfe": {Line: 2}, // 民政 in GBK
		"\n\nb: \xd0\xbb\xce\xb0":     {Line: 3}, // 谢伟 in GBK is valid UTF-8
		"\xff\xfe[\x00":               {Line: 1, UTF16: true},
		"\xfe\xff\x00[":               {Line: 1, UTF16: true},
		"[\x00]\x00":                  {Line: 1, UTF16: true},
	} {
		if got := exchange.CheckUTF8([]byte(text)); !cmp.Equal(got, want) {
			t.Errorf("%q: %v, want %v", text, got, want)
		}
	}
}

func FuzzCheckUTF8(f *testing.F) {
	f.Add("\xd0\xbb\xce\xb0\n")
	f.Fuzz(func(t *testing.T, text string) {
		valid := utf8.ValidString(text)
		if exchange.CheckUTF8([]byte(text)) == nil && !valid || (exchange.CheckUTF8([]byte("\ufeff"+text)) == nil) != valid {
			t.Errorf("wrong verdict on %q", text)
		}
	})
}
