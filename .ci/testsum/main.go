// Command testsum runs go test, prints a line for each package and the output of failed tests, and ends with a count:
// "12 passed, 0 failed, 0 skipped".
//
//	testsum [-v] [-budget FILE] [-keep DIR] go test -json [FLAGS] PACKAGES|TEST_FILES [-args FLAGS]
//
// Test files stand for the tests that they declare. The exit code is 1 if a test failed, if none ran, if a package
// exceeded its budget, or if a test was skipped while CI=true.
package main

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
)

func main() {
	budgetFile := flag.String("budget", "", "file with the packages' budgets; CPU is checked with -count=1 only")
	keepDir := flag.String("keep", "", "directory that keeps the test binaries, so that a later run need not link them")
	verbose := flag.Bool("v", false, "also print the output of tests that pass")
	measuring := flag.Bool("measure", false, "run a test binary and print its CPU time (for go test -exec)")
	calibrating := flag.Bool("calibrate", false, "run the reference workload")
	flag.Parse()
	var err error
	switch {
	case *calibrating:
		referenceWorkload()
	case flag.NArg() < 2:
		flag.Usage()
		os.Exit(2)
	case *measuring:
		err = measure(flag.Args())
	default:
		err = run(flag.Args(), *budgetFile, *keepDir, *verbose)
	}
	if err != nil {
		if !errors.Is(err, errReported) {
			fmt.Fprintln(os.Stderr, "testsum:", err)
		}
		os.Exit(1)
	}
}

var errReported = errors.New("the failure is already reported")

func run(command []string, budgetFile, keepDir string, verbose bool) error {
	command, err := expandFiles(command)
	if err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	measuresCPU := budgetFile != "" && slices.Contains(command, "-count=1") // -exec would turn the test cache off
	if measuresCPU {
		command = addFlags(command, "-exec", "'"+self+"' -measure")
	}
	commands, err := keepBinaries(command, keepDir)
	if err != nil {
		return err
	}
	s := &summary{out: os.Stdout, verbose: verbose, said: map[string][]string{}, used: map[string]*usage{}}
	tests := func() error { return s.collectAll(commands) }
	slower := slowdown{mean: 1, peak: 1}
	if measuresCPU {
		slower, err = slowdownDuring(tests, func() (float64, error) { return timeReference(self) })
	} else {
		err = tests()
	}
	if err != nil {
		return err
	}
	var overBudget error
	if budgetFile != "" {
		overBudget = checkBudgets(budgetFile, s.used, slower)
	}
	for _, name := range s.skips {
		fmt.Println("skipped:", name)
	}
	fmt.Printf("%d passed, %d failed, %d skipped\n", s.passed, s.failed, s.skipped)
	switch {
	case s.failed > 0 || s.broken:
		return errReported
	case s.skipped > 0 && os.Getenv("CI") == "true":
		return errors.New("in CI nothing may be skipped: install what the tests above name")
	case s.passed == 0:
		return errors.New("no test ran")
	}
	return overBudget
}

func (s *summary) collectAll(commands [][]string) error {
	for _, command := range commands {
		if err := s.collect(command); err != nil {
			return err
		}
	}
	return nil
}

// collect runs a command and adds its events to the summary.
func (s *summary) collect(command []string) error {
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Stderr = os.Stderr
	pipe, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	for lines := bufio.NewReader(pipe); err == nil; {
		var line string
		line, err = lines.ReadString('\n')
		s.line(line)
	}
	if cmd.Wait() != nil {
		s.broken = true
	}
	return nil
}

// addFlags inserts flags after "go test".
func addFlags(command []string, flags ...string) []string {
	return slices.Insert(command, slices.Index(command, "test")+1, flags...)
}

var testFunc = regexp.MustCompile(`(?m)^func ((?:Test|Fuzz|Example)\w*)\(`)

// expandFiles replaces test files by their packages, and adds a -run flag that selects their tests.
func expandFiles(command []string) (expanded []string, err error) {
	var names []string
	for _, arg := range command {
		if strings.HasSuffix(arg, "_test.go") {
			source, err := os.ReadFile(arg)
			if err != nil {
				return nil, err
			}
			for _, m := range testFunc.FindAllSubmatch(source, -1) {
				names = append(names, string(m[1]))
			}
			arg = "./" + path.Dir(arg) // go test ignores repeated packages
		}
		expanded = append(expanded, arg)
	}
	if len(names) > 0 {
		expanded = addFlags(expanded, "-run", "^("+strings.Join(names, "|")+")$")
	}
	return expanded, nil
}
