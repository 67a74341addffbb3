//go:build long && !race

package simulation

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var plantFlag = flag.Bool("simulation.plant", false, "run the simulation against each planted fault")

// A plantedFault replaces a text in a source file. PLANTED stands for the condition that turns it on. If several
// checks would each stop a fault, it has a row for each of them.
type plantedFault struct {
	name               string
	invariant          invariant
	file, text, faulty string
}

func plantedFaults() []plantedFault {
	return []plantedFault{
		{"table rows are not indexed", recorded,
			"internal/supply/delivery/summary.go", "people.add(id)", "if !PLANTED { people.add(id) }"},
		{"any reviewer reads registers", entitled,
			"../policy/guards.go", "slices.Contains(to.Roles, f.Role)",
			`slices.Contains(to.Roles, f.Role) || PLANTED && f.Role == "reviewer" && f.Item.Class() == "register"`},
		{"a changed export is ignored", truthful,
			"internal/supply/source/export/load.go", "if previous.has(v.hash) && (",
			"if PLANTED && previous != nil || previous.has(v.hash) && ("},
		{"an uncorrected field is served", truthful,
			"internal/broker/reader_withheld.go", "} else if withheld {", "} else if withheld && !PLANTED {"},
		{"a refused row gives no record", truthful,
			"internal/broker/reader_withheld.go", "|| !doubt.Missing ||", "|| PLANTED || !doubt.Missing ||"},
		{"a restore forgets removed systems", revoked,
			"internal/node/restored.go", "r.compared && r.state", "!PLANTED && r.compared && r.state"},
		{"a restore forgets removed endpoints", revoked,
			"internal/node/systemlog/guard.go", "return slices.Contains(recorded.Endpoints, tagOf(e))",
			"return PLANTED || slices.Contains(recorded.Endpoints, tagOf(e))"},
		{"the portal needs no witness", twoSign,
			"internal/citizen/portal/portal.go", "p.requireWitnesses(q, rt); err != nil",
			"p.requireWitnesses(q, rt); err != nil && !PLANTED"},
		{"an erased response stays readable", erased,
			"internal/broker/erase.go", "b.isForgotten(holder, id); done ||", "b.isForgotten(holder, id); PLANTED || done ||"},
		{"an erased response stays readable", erased,
			"internal/broker/ask_resume.go", "} else if gone {", "} else if gone && !PLANTED {"},
		{"an erased response stays readable", erased,
			"internal/core/local/bodies.go", "err == nil && !gone", "err == nil && (!gone || PLANTED)"},
		{"doctor omits holds", local,
			"internal/node/maintain/doctor.go", "d.restoreHolds(ctx)", "if !PLANTED { d.restoreHolds(ctx) }"},
		{"the lead does not check a withdrawal", revoked,
			"internal/casework/joint/withdrawal.go", "case f == nil && (delivered",
			"case PLANTED || f == nil && (delivered"},
		{"a later change revives a response", revoked,
			"internal/broker/delivered_since.go", "if newest <= index {", "if PLANTED || newest <= index {"},
		{"the lead approves without asking", revoked,
			"internal/casework/joint/approval.go", "return cmp.Or(errs...)",
			"if PLANTED { return nil }; return cmp.Or(errs...)"},
	}
}

// TestPlantedFaults checks that each fault still fits the source. With its flag, it builds the simulation with them,
// and requires that each one alone fails its invariant.
func TestPlantedFaults(t *testing.T) {
	dir := t.TempDir()
	overlay := map[string]string{}
	for i, f := range plantedFaults() {
		path := must(filepath.Abs(filepath.Join(exchangeDir, f.file)))
		source := string(must(os.ReadFile(cmp.Or(overlay[path], path))))
		if overlay[path] == "" {
			source = strings.Replace(source, "\nimport (", "\nimport (planted \"os\"", 1)
		}
		if n := strings.Count(source, f.text); n != 1 {
			t.Fatalf("%s has %q %d times, want once", f.file, f.text, n)
		}
		faulty := strings.ReplaceAll(f.faulty, "PLANTED", fmt.Sprintf(`(planted.Getenv("PLANTED") == %q)`, f.name))
		overlay[path] = filepath.Join(dir, fmt.Sprint(i, ".go"))
		writeFile(overlay[path], []byte(strings.Replace(source, f.text, faulty, 1)))
	}
	if !*plantFlag {
		return
	}
	list := filepath.Join(dir, "overlay.json")
	writeFile(list, must(json.Marshal(map[string]any{"Replace": overlay})))
	program := filepath.Join(dir, "simulation.test")
	build := exec.Command("go", "test", "-c", "-vet=off", "-tags=long", "-overlay", list, "-o", program)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, f := range slices.CompactFunc(plantedFaults(), func(a, b plantedFault) bool { return a.name == b.name }) {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			run := exec.Command(program, "-test.run=TestSimulation", "-simulation.until="+string(f.invariant))
			run.Env = append(os.Environ(), "PLANTED="+f.name)
			out, err := run.CombinedOutput()
			for line := range strings.Lines(string(out)) {
				if err != nil && strings.Contains(line, ": "+string(f.invariant)+": ") {
					t.Logf("%.200s", line)
					return
				}
			}
			t.Errorf("the simulation missed the fault: %v\n%s", err, out)
		})
	}
}
