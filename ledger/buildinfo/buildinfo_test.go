package buildinfo

import (
	"runtime/debug"
	"testing"
)

func TestCommit(t *testing.T) {
	t.Parallel()
	revision := debug.BuildSetting{Key: "vcs.revision", Value: "27e8898aabbccddeeff00112233445566778899a"}
	for want, settings := range map[string][]debug.BuildSetting{
		"unknown":            nil,
		"27e8898aabbc":       {revision, {Key: "vcs.modified", Value: "false"}},
		"27e8898aabbc-dirty": {{Key: "vcs.modified", Value: "true"}, revision},
	} {
		if got := commitOf(settings); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
