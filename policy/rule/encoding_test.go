package rule

import (
	"strings"
	"testing"
)

func TestEncodingIsReportedWithItsLine(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"a: 1\r\nb: \xc3\xf1\xd5\xfe": "r.yaml:2:1: not UTF-8 (it looks like GBK)",
		"a\x00:\x00":                  "r.yaml:1:1: not UTF-8 (it looks like UTF-16)",
	} {
		if _, err := parse("r.yaml", []byte(text)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}
