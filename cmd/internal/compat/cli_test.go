//go:build compat

package compat

import (
	"regexp"
	"strings"
	"testing"
)

func TestCommandsAndFlags(t *testing.T) {
	release, current := trees(t)
	requireKept(t, "command or flag", commandLine(t, release), commandLine(t, current))
}

var (
	cobraFlag = regexp.MustCompile(`(?m)^  (?:(-\w), |    )(--[\w-]+)( \S)?`)
	stdFlag   = regexp.MustCompile(`(?m)^  (-[\w-]+)`)
)

// commandLine lists every command and flag that a version's help shows, such as "xinqiao serve --config VALUE".
func commandLine(t *testing.T, v tree) map[string]bool {
	t.Helper()
	sh, names := shell{t: t, version: v}, map[string]bool{}
	var visit func(command string)
	visit = func(command string) {
		names["xinqiao"+command] = true
		help := sh.run("xinqiao%s --help", command)
		_, flags, _ := strings.Cut(help, "\nFlags:\n")
		for _, m := range cobraFlag.FindAllStringSubmatch(flags, -1) {
			short, flag := m[1], "xinqiao"+command+" "+m[2]
			if m[3] != "" {
				flag += " VALUE"
			}
			names[flag] = true
			if short != "" {
				names[flag+" as "+short] = true
			}
		}
		if !strings.Contains(help, "xinqiao"+command+" [command]") {
			return
		}
		complete := sh.command("xinqiao __complete" + command)
		complete.Args = append(complete.Args, "")
		out, err := complete.Output()
		check(t, err)
		for line := range strings.Lines(string(out)) {
			if name, _, ok := strings.Cut(line, "\t"); ok {
				visit(command + " " + name)
			}
		}
	}
	visit("")

	usage, _ := sh.command("xqverify --help").CombinedOutput() // only the text matters here
	for _, m := range stdFlag.FindAllStringSubmatch(string(usage), -1) {
		names["xqverify "+m[1]] = true
	}
	if !names["xinqiao ledger export --out VALUE"] || !names["xqverify -trust"] {
		t.Fatalf("%s: cannot parse the help output", v)
	}
	return names
}
