//go:build compat

package compat

import (
	"cmp"
	"regexp"
	"strings"
	"testing"
)

func TestCommandsAndFlags(t *testing.T) {
	t.Parallel()
	release, current := lastRelease(t)
	released := commandLine(t, release)
	if !released["xinqiao ledger export --out VALUE"] || !released["xqverify -trust"] ||
		!released["xinqiao ledger search --limit VALUE (default 50)"] || !released[`xqverify -o (default "text")`] {
		t.Fatal("cannot parse the release's help")
	}
	requireKept(t, "command, flag or default", announcedBreaks(t).drop(released, flagName), commandLine(t, current))
}

// flagName returns the flag in an entry of commandLine, or the command if it has none.
func flagName(entry string) string {
	_, flag, found := strings.Cut(entry, " -")
	if !found {
		return entry
	}
	return "-" + strings.Fields(flag)[0]
}

// Help leaves out a default that is the zero value.
const helpDefault = `.*?( \(default [^()\n]*\))?$`

var (
	cobraFlag = regexp.MustCompile(`(?m)^  (?:(-\w), |    )(--[\w-]+)( \S)?` + helpDefault)
	stdFlag   = regexp.MustCompile(`(?m)^  (-[\w-]+)[^\t]*\t` + helpDefault)
)

// commandLine lists every command and flag that a version's help shows, such as
// "xinqiao ledger search --limit VALUE (default 50)".
func commandLine(t *testing.T, v tree) map[string]bool {
	t.Helper()
	sh, names := shell{t: t, version: v}, map[string]bool{}
	add := func(flag, value string) {
		names[flag] = true
		names[flag+cmp.Or(value, " (no default)")] = true
	}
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
			add(flag, m[4])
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
		add("xqverify "+m[1], m[2])
	}
	return names
}
