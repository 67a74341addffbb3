package main

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// A cost is what tests used or may use.
type cost struct {
	clusters int
	cpu      float64 // seconds in user mode, with child processes; system time depends too much on the kernel
}

func (c cost) String() (s string) {
	if c.cpu > 0 {
		s += fmt.Sprintf(", CPU %.1fs", c.cpu)
	}
	if c.clusters > 0 {
		s += fmt.Sprintf(", clusters %d", c.clusters)
	}
	return s
}

// usage collects one package's cost from its events.
type usage struct {
	starts map[string]int // by test, from nodetest.CountStart
	cpu    float64
}

const cpuLine = "testsum: CPU %f\n"

func (u *usage) record(e event) {
	switch {
	case e.Action == "run":
		delete(u.starts, e.Test) // -count repeats it
	case e.Action == "attr" && e.Key == "cluster":
		u.starts[e.Test]++
	case e.Action == "output":
		_, _ = fmt.Sscanf(e.Output, cpuLine, &u.cpu) // other output does not match
	}
}

func (u *usage) cost() cost {
	c := cost{cpu: u.cpu}
	for _, n := range u.starts {
		c.clusters += n
	}
	return c
}

// measure runs a test binary, and appends its CPU time to its output.
func measure(command []string) error {
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	if err := cmd.Run(); err != nil {
		return err
	}
	fmt.Printf(cpuLine, cmd.ProcessState.UserTime().Seconds())
	return nil
}

// checkBudgets prints the total cost, and returns an error for each exceeded budget. CPU budgets grow on a machine that
// is slower than the reference. One package may have run wholly while the machine was slowest, but all of them
// together ran at its mean speed.
func checkBudgets(file string, used map[string]*usage, slower slowdown) error {
	budgets, err := readBudgets(file)
	if err != nil {
		return err
	}
	check := func(name string, c cost, scale float64) {
		budget, ok := budgets[name]
		if !ok {
			budget = budgets["default"]
		}
		if limit := budget.cpu * scale; c.clusters > budget.clusters || c.cpu > limit {
			err = errors.Join(err, fmt.Errorf("%s exceeds its budget in %s: %d of %d clusters, %.0f of %.0f s of CPU",
				name, file, c.clusters, budget.clusters, c.cpu, limit))
		}
	}
	var total cost
	for _, name := range slices.Sorted(maps.Keys(used)) {
		c := used[name].cost()
		check(strings.TrimPrefix(name, "xinqiao/"), c, slower.peak)
		total = cost{total.clusters + c.clusters, total.cpu + c.cpu}
	}
	check("total", total, slower.mean)
	fmt.Printf("all packages%s (CPU budgets scaled by %.2f, a package's by %.2f)\n", total, slower.mean, slower.peak)
	return err
}

func readBudgets(file string) (map[string]cost, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	budgets := map[string]cost{}
	for i, line := range strings.Split(string(text), "\n") {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		var name string
		var c cost
		if _, err := fmt.Sscanln(line, &name, &c.clusters, &c.cpu); err != nil {
			return nil, fmt.Errorf("%s:%d: want a package, cluster starts and CPU seconds: %w", file, i+1, err)
		}
		budgets[name] = c
	}
	return budgets, nil
}
