package main

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"time"
)

// sampleInterval is short against the minutes in which the speed of a shared host changes.
const sampleInterval = 30 * time.Second

// referenceSeconds is the CPU time of referenceWorkload on the machine for which the budgets are written.
const referenceSeconds = 0.215

func referenceWorkload() {
	for range 5 {
		set := map[string]bool{}
		for i := range 100_000 {
			set[strconv.Itoa(i)] = true
		}
		slices.Sort(slices.Collect(maps.Keys(set)))
	}
}

// timeReference returns the CPU seconds of referenceWorkload in a new process. self is the path of this program.
func timeReference(self string) (float64, error) {
	cmd := exec.Command(self, "-calibrate")
	cmd.Env = append(os.Environ(), "GOGC=400", "GOMAXPROCS=1")
	if err := cmd.Run(); err != nil {
		return 0, fmt.Errorf("calibrate: %w", err)
	}
	return cmd.ProcessState.UserTime().Seconds(), nil
}

// A slowdown says how many times slower than the reference this machine was. Both factors are at least 1.
type slowdown struct{ mean, peak float64 }

// slowdownDuring runs tests, and calls sample at their start and then at intervals until they end.
func slowdownDuring(tests func() error, sample func() (seconds float64, err error)) (slowdown, error) {
	finished := make(chan error, 1)
	go func() { finished <- tests() }()
	var sum, peak float64
	for count := 1.0; ; count++ {
		seconds, err := sample()
		if err != nil {
			return slowdown{}, errors.Join(err, <-finished)
		}
		factor := seconds / referenceSeconds
		sum += factor
		peak = max(peak, factor)
		select {
		case err := <-finished:
			return slowdown{mean: max(1, sum/count), peak: max(1, peak)}, err
		case <-time.After(sampleInterval):
		}
	}
}
