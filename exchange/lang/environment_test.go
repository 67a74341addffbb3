package lang

import (
	"strings"
	"testing"
)

func TestFromEnvironment(t *testing.T) {
	t.Parallel()
	for settings, want := range map[string][2]string{ // in a pipe, and on a terminal
		"":                                 {"", ""},
		"XINQIAO_LANG=zh":                  {"zh", "zh"},
		"XINQIAO_LANG=zh_CN.UTF-8":         {"zh", "zh"},
		"XINQIAO_LANG=ZH-cn":               {"zh", "zh"},
		"XINQIAO_LANG=en LC_ALL=zh_CN":     {"en", "en"},
		"XINQIAO_LANG=fr LANG=zh_CN":       {"", "zh"},
		"LANG=en_US.UTF-8":                 {"", "en"},
		"LANG=en_US LC_MESSAGES=zh_CN.GBK": {"", "zh"},
		"LC_MESSAGES=zh_CN LC_ALL=en_GB":   {"", "en"},
		"LANG=zh_CN LC_ALL=C":              {"", ""},
		"LANG=C.UTF-8":                     {"", ""},
		"LANG=POSIX":                       {"", ""},
	} {
		env := map[string]string{}
		for setting := range strings.FieldsSeq(settings) {
			name, value, _ := strings.Cut(setting, "=")
			env[name] = value
		}
		getenv := func(name string) string { return env[name] }
		if got := [2]string{FromEnvironment(getenv, false), FromEnvironment(getenv, true)}; got != want {
			t.Errorf("%s: got %q, want %q", settings, got, want)
		}
	}
}
