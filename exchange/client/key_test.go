package client

import (
	"strings"
	"testing"
)

func TestHeaderKey(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("a", 128)
	for key, want := range map[string]string{
		"ZJ-2026-0003:marriage": "ZJ-2026-0003:marriage", long: long, " ": " ", "A1": "A1",
		"住保〔2026〕1号:marriage": "sm3:ff0c208085f106315feca54ed30c760a795fda047d5da35bd96da8e9ddc76a20",
	} {
		if got := headerKey(key); got != want {
			t.Errorf("%q became %q, want %q", key, got, want)
		}
	}
	seen := map[string]bool{}
	for _, key := range []string{"住保1号", "住建1号", long + "1", long + "2", "ZJ/2026/1", "ZJ 2026 1"} {
		got := headerKey(key)
		if seen[got] || !plainKey.MatchString(got) {
			t.Errorf("%q became %q, which is invalid or taken", key, got)
		}
		seen[got] = true
	}
}
