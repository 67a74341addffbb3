//go:build e2e

package command

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestDemoOnTjfoc(t *testing.T) {
	t.Parallel()
	demoOnce(t, "tjfoc")
}

// TestDemoTour: the further scenes end as they say, too, and the history fills the public site.
func TestDemoTour(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "d")
	if out, err := exec.CommandContext(t.Context(), bin(t, "xinqiao"), "demo", "--tour", "--once", "--dir", dir).CombinedOutput(); err != nil {
		t.Fatalf("demo --tour: %v\n%s", err, out)
	}
	read := func(name string) string {
		page, err := os.ReadFile(filepath.Join(dir, "site", name))
		if err != nil {
			t.Fatal(err)
		}
		return string(page)
	}
	for name, text := range map[string]string{"refusals.html": "超出履职所需", "register.html": "退休一件事办事指南",
		"topics.html": "公租房承租人名单", "matters.html": "出生医学证明"} {
		if n := strings.Count(read(name), text); n != 1 {
			t.Errorf("%s has %s %d times, want once", name, text, n)
		}
	}
	var report struct {
		Departments []struct {
			Indicators []struct {
				Indicator string
				Total     int
			}
		}
	}
	if err := json.Unmarshal([]byte(read("indicators.json")), &report); err != nil {
		t.Fatal(err)
	}
	figures := map[string]int{}
	for _, d := range report.Departments {
		for _, score := range d.Indicators {
			figures[score.Indicator] += min(score.Total, 1)
		}
	}
	for indicator, want := range map[string]int{"timely_replies": 6, "materials_spared": 1, "complaints_closed": 1,
		"satisfaction": 1} {
		if figures[indicator] < want {
			t.Errorf("%d departments have a figure for %s, want at least %d", figures[indicator], indicator, want)
		}
	}
}
