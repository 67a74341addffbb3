package main

import (
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// keepBinaries returns commands that run the same tests and keep their binaries under dir. The build cache holds no
// test binaries, but go test -o links one again only if its inputs have changed. It refuses packages with the same last
// name, so those go to further commands. Package patterns must start with "./".
func keepBinaries(command []string, dir string) ([][]string, error) {
	isPattern := func(arg string) bool { return strings.HasPrefix(arg, "./") }
	first := slices.IndexFunc(command, isPattern)
	if dir == "" || first < 0 {
		return [][]string{command}, nil
	}
	end := first
	for end < len(command) && isPattern(command[end]) {
		end++
	}
	list := exec.Command(command[0], slices.Concat([]string{"list", "-e", "-find"}, command[first:end])...)
	list.Stderr = os.Stderr
	packages, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("list the packages: %w", err)
	}
	var commands [][]string
	for i, group := range groupByDistinctName(strings.Fields(string(packages))) {
		output := []string{"-o", filepath.Join(dir, strconv.Itoa(i)) + "/"}
		commands = append(commands, slices.Concat(command[:first], output, group, command[end:]))
	}
	return commands, nil
}

// groupByDistinctName keeps the order of the packages within each group.
func groupByDistinctName(packages []string) (groups [][]string) {
	seen := map[string]int{}
	for _, p := range packages {
		i := seen[path.Base(p)]
		seen[path.Base(p)]++
		if i == len(groups) {
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], p)
	}
	return groups
}
