package strictyaml

import (
	"strings"
	"testing"
)

const gbkName = "\xc3\xf1\xd5\xfe" // 民政

func TestYAMLEncodings(t *testing.T) {
	t.Parallel()
	var got struct{ Name string }
	for text, want := range map[string]string{
		"\ufeff# x\r\nname: 民政\r\n": "民政", "name: |\r\n  a\r\n  b\r\n": "a\nb\n",
		"# " + gbkName + "\nname: plain # " + gbkName: "plain",
	} {
		if err := Decode([]byte(text), &got); err != nil || got.Name != want {
			t.Errorf("%q: %q, %v", text, got.Name, err)
		}
	}
	for _, text := range []string{"\r\nname: " + gbkName, "\nname: 'a # " + gbkName + "'", "name: |\n  # " + gbkName} {
		if err := Decode([]byte(text), &got); err == nil || !strings.Contains(err.Error(), "line 2: not UTF-8") {
			t.Errorf("%q: %v", text, err)
		}
	}
}
