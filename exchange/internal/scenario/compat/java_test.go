//go:build compat

package compat

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const javaLibraries = "/usr/share/java/bcprov.jar:/usr/share/java/gson.jar"

// TestJavaAPI compares the Java library's public and protected declarations.
func TestJavaAPI(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("javac"); err != nil {
		t.Skip("java is not installed (Debian: default-jdk-headless, libbcprov-java, libgoogle-gson-java)")
	}
	release, current := lastRelease(t)
	released := javaDeclarations(t, release)
	declarations := javaDeclarations(t, current)
	announced := announcedBreaks(t)
	requireKept(t, "Java declaration", announced.drop(released, javaName), declarations)
	for declaration := range announced.drop(declarations, javaName) {
		class, member, _ := strings.Cut(declaration, ": ")
		if released[class] && !released[declaration] && strings.Contains(member, " abstract ") {
			t.Errorf("implementations written for %s lack %s", release.version, declaration)
		}
	}
}

var (
	javaClass  = regexp.MustCompile(`xinqiao\.client\.([\w$]+)`)
	javaMember = regexp.MustCompile(`: .*?(\w+)(?:\(| =|;)`)
)

// javaName shortens a declaration to "Class" or "Class.member".
func javaName(declaration string) string {
	name := javaClass.FindStringSubmatch(declaration)[1]
	if m := javaMember.FindStringSubmatch(declaration); m != nil {
		name += "." + m[1]
	}
	return name
}

// javaDeclarations returns each public class, and each of its members as "CLASS: MEMBER", in javap's notation.
func javaDeclarations(t *testing.T, v tree) map[string]bool {
	t.Helper()
	out := t.TempDir()
	runOnFiles(t, v.path("deploy/java/src/main/java/xinqiao/client/*.java"),
		"javac", "-J-XX:TieredStopAtLevel=1", "--release", "8", "-encoding", "UTF-8", "-cp", javaLibraries, "-d", out)
	listing := runOnFiles(t, filepath.Join(out, "xinqiao/client/*.class"), "javap", "-protected", "-constants")
	declarations := map[string]bool{}
	class := ""
	for line := range strings.SplitSeq(listing, "\n") {
		switch {
		case strings.HasPrefix(line, "public "):
			class = strings.TrimSuffix(line, " {")
			if name, supertypes, found := strings.Cut(class, " extends "); found { // a class may get its first
				class = name
				declarations[class+": extends "+supertypes] = true
			}
			declarations[class] = true
		case line == "}":
			class = ""
		case class != "":
			declarations[class+": "+strings.TrimSpace(line)] = true
		}
	}
	return declarations
}

// runOnFiles runs a program with the files that match a pattern as its last arguments.
func runOnFiles(t *testing.T, pattern, program string, args ...string) string {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	check(t, err)
	out, err := exec.CommandContext(t.Context(), program, append(args, paths...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", program, err, out)
	}
	return string(out)
}
