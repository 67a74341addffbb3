package governance

import (
	"regexp"
	"strings"
	"testing"
)

func TestPinProfile(t *testing.T) {
	t.Parallel()
	pinned := regexp.MustCompile(`^baseline: b\r?\nprofile: \{name: cn, sm3: [0-9a-f]{64}\}\nbases: \[consent\]$`)
	for _, line := range []string{
		"profile: cn", "profile: cn\r", `profile: "cn" # China`, "profile: {name: cn}", "profile: { name: 'cn' }",
	} {
		got, err := pinProfile([]byte("baseline: b\n" + line + "\nbases: [consent]"))
		if err != nil || !pinned.Match(got) {
			t.Errorf("%q: %q, %v", line, got, err)
		}
	}
	const explicit = "profile: {name: cn, sm3: 00}\n"
	if got, err := pinProfile([]byte(explicit)); err != nil || string(got) != explicit {
		t.Errorf("a hash that was given: %q, %v", got, err)
	}
	if _, err := pinProfile([]byte("profile: mars")); err == nil || !strings.Contains(err.Error(), "cn") {
		t.Errorf("an unknown profile: %v", err)
	}
}
