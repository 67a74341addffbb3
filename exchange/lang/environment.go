package lang

import (
	"cmp"
	"strings"
)

// FromEnvironment returns the language that a user has chosen for the commands: "zh", "en", or "" for none.
// XINQIAO_LANG always counts. The locale counts only on a terminal, so that it cannot change what a script reads.
func FromEnvironment(getenv func(string) string, terminal bool) string {
	if code := codeOf(getenv("XINQIAO_LANG")); code != "" || !terminal {
		return code
	}
	return codeOf(cmp.Or(getenv("LC_ALL"), getenv("LC_MESSAGES"), getenv("LANG")))
}

// codeOf returns the language of a tag or a locale, such as zh-CN or zh_CN.UTF-8, or "" if it is unsupported.
func codeOf(locale string) string {
	if end := strings.IndexAny(locale, "-_.@"); end >= 0 {
		locale = locale[:end]
	}
	if _, ok := Parse(locale); !ok {
		return ""
	}
	return strings.ToLower(locale)
}
