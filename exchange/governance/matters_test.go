package governance

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xinqiao/ledger"
)

func TestBaselineKeysWaitForTheirFeatures(t *testing.T) {
	with, err := os.ReadFile("../demo/rules/baseline.yaml")
	if err != nil {
		t.Fatal(err)
	}
	head, rest, _ := strings.Cut(string(with), "materials:")
	without := head + rest[strings.Index(rest, "roles:"):]
	head, rest, _ = strings.Cut(without, "portal:")
	without = head + rest[strings.Index(rest, "forbid:"):]
	s := Standing{Members: []StandingMember{{Department: "zhujian"}, {Department: "gongan"}, {Department: "renshe"},
		{Department: "weijian"}}}
	if _, err := s.NewBaseline([]byte(without)); err != nil {
		t.Errorf("without material types: %v", err)
	}
	if _, err := s.NewBaseline(with); err == nil || !strings.Contains(err.Error(), "needs the feature matters") {
		t.Errorf("before the feature: %v", err)
	}
	s.Features = []ledger.Feature{ledger.FeatureMatters}
	if _, err := s.NewBaseline(with); err == nil || !strings.Contains(err.Error(), "needs the feature citizens") {
		t.Errorf("before the second feature: %v", err)
	}
	s.Features = append(s.Features, ledger.FeatureCitizens)
	with = append(with, "courts: [gongan]\n"...)
	for _, f := range []ledger.Feature{ledger.FeatureRepresentatives, ledger.FeatureCourtOrders} {
		if _, err := s.NewBaseline(with); err == nil || !strings.Contains(err.Error(), "needs the feature "+string(f)) {
			t.Errorf("before %s: %v", f, err)
		}
		s.Features = append(s.Features, f)
	}
	if _, err := s.NewBaseline(with); err != nil {
		t.Errorf("after it: %v", err)
	}
}

func TestReadMattersOverlooksNoDefinition(t *testing.T) {
	for name, skipped := range map[string]bool{"notes.txt": true, "a.yaml.bak": true, "._a.yaml": true, "a.yaml~": true,
		"公租房.yaml": false, "b.yml": false, "B.YAML": false, "b.yaml.txt": false} {
		rules := t.TempDir()
		if err := os.Mkdir(MattersDir(rules), 0o755); err != nil {
			t.Fatal(err)
		}
		for _, file := range []string{name, "a.yaml"} {
			if err := os.WriteFile(filepath.Join(MattersDir(rules), file), nil, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		texts, err := ReadMatters(rules)
		if skipped && !slices.Equal(slices.Collect(maps.Keys(texts)), []string{"a.yaml"}) ||
			!skipped && (err == nil || !strings.Contains(err.Error(), name)) {
			t.Errorf("%s: %v, %v", name, texts, err)
		}
	}
}
