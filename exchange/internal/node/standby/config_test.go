package standby

import (
	"maps"
	"path/filepath"
	"slices"
	"testing"

	"xinqiao/exchange/internal/core/governance"
	"xinqiao/exchange/internal/node/host"
)

// A sender reads the paths that configPaths returns, and a receiver writes or removes them.
func TestConfigPathsHaveTheMatters(t *testing.T) {
	t.Parallel()
	c := host.Config{Rules: t.TempDir()}
	dir := governance.MattersDir(c.Rules)
	check(t, configFile{Mode: 0o600}.write(filepath.Join(dir, "own.yaml")))
	for _, test := range []struct {
		name   string
		others map[string]configFile
		want   []string
	}{
		{"sending", nil, []string{"own.yaml"}},
		{"receiving", map[string]configFile{mattersMarker: {}, "matters/a.yaml": {}}, []string{"a.yaml", "own.yaml"}},
		{"the last matter is removed", map[string]configFile{mattersMarker: {}}, []string{"own.yaml"}},
		{"the sender never got the directory", map[string]configFile{host.ConfigName: {}}, nil},
	} {
		paths, _, err := configPaths(c, test.others)
		check(t, err)
		var got []string
		for _, path := range slices.Sorted(maps.Values(paths)) {
			if filepath.Dir(path) == dir {
				got = append(got, filepath.Base(path))
			}
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}
