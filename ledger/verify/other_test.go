//go:build e2e

package verify

import (
	"bufio"
	"bytes"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

var (
	goodFiles    = flag.Int("vectors.good", 24, "how many proven files both verifiers read")
	mutatedFiles = flag.Int("vectors.mutated", 320, "how many changed ones")
	vectorSeed   = flag.Uint64("vectors.seed", 1, "chooses the changes; the suite evidence-vectors draws a new one")
)

// TestAnotherVerifierAgrees: testdata/verify.py was written from FORMAT.md alone and
// shares nothing with this package. What the one calls proven the other does, and
// both name the same reason for what is not. A difference is a mistake in one of them, or
// something that the text does not say.
func TestAnotherVerifierAgrees(t *testing.T) {
	t.Parallel()
	python, err := exec.LookPath("python3")
	if err != nil {
		t.Skip("python3 is not installed: testdata/verify.py is not compared")
	}
	t.Logf("again: make suite NAME=evidence-vectors GOOD=%d MUTATED=%d SEED=%d",
		*goodFiles, *mutatedFiles, *vectorSeed)
	m := &maker{rand: rand.New(rand.NewPCG(*vectorSeed, 0))}
	vectors := m.vectors(t, *goodFiles, *mutatedFiles)
	strict := len(vectors) // how far a reader gets with a malformed certificate is its own matter
	vectors = append(vectors, m.certificates(t, *mutatedFiles/8)...)
	theirs := judgedByPython(t, python, vectors)
	ours := make([]string, len(vectors))
	each(t, len(vectors), func(i int) { ours[i] = judged(vectors[i]) })
	proven, differ := 0, 0
	for i, v := range vectors {
		if ours[i] == "proven" {
			proven++
		}
		if i < *goodFiles && ours[i] != "proven" {
			t.Errorf("%s: %s", v.what, ours[i])
		}
		our, their := ours[i], verdictIn(theirs[i])
		if our == their || i >= strict && strings.HasPrefix(our, "not proven") && strings.HasPrefix(their, "not proven") {
			continue
		}
		if differ++; differ <= 20 {
			t.Errorf("%s\n  here:      %s\n  verify.py: %s\n  kept in %s", v.what, ours[i], theirs[i], kept(t, v))
		}
	}
	t.Logf("%d files, %d of them proven, %d verdicts differ", len(vectors), proven, differ)
}

// verdictIn leaves out the detail of a line of verify.py.
func verdictIn(line string) string {
	parts := strings.SplitN(line, ": ", 3)
	if parts[0] == "not proven" && len(parts) > 1 {
		return parts[0] + ": " + parts[1]
	}
	return parts[0]
}

// judgedByPython returns a line for each vector, from two processes.
func judgedByPython(t *testing.T, python string, vectors []vector) []string {
	t.Helper()
	dir, lines := t.TempDir(), make([]string, len(vectors))
	paths := make([]string, len(vectors))
	for i, v := range vectors {
		paths[i] = save(t, filepath.Join(dir, fmt.Sprint(i)), v)
	}
	const processes = 2
	each(t, processes, func(k int) {
		var in, errs bytes.Buffer
		for i := k; i < len(vectors); i += processes {
			in.WriteString(paths[i] + "\n")
		}
		cmd := exec.Command(python, "-B", filepath.Join("testdata", "verify.py"), "--unsigned")
		cmd.Stdin, cmd.Stderr = &in, &errs
		out, err := cmd.Output()
		if err != nil {
			t.Errorf("verify.py: %v\n%s", err, errs.String())
		}
		said := bufio.NewScanner(bytes.NewReader(out))
		for i := k; i < len(vectors) && said.Scan(); i += processes {
			lines[i] = said.Text()
		}
	})
	return lines
}

// save writes a vector's files and returns their names as verify.py reads them.
func save(t *testing.T, path string, v vector) string {
	t.Helper()
	if err := errors.Join(os.WriteFile(path, v.file, 0o600), os.WriteFile(path+".trust", v.trust, 0o600)); err != nil {
		t.Fatal(err)
	}
	return path + "\t" + path + ".trust"
}

// kept saves a vector where it outlives the test.
func kept(t *testing.T, v vector) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "xinqiao-vector-")
	if err != nil {
		t.Fatal(err)
	}
	return save(t, filepath.Join(dir, "file"), v)
}
