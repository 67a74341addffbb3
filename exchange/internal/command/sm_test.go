package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xinqiao/crypto/envelope"
	"xinqiao/exchange/internal/command/internal/cli"
)

// runSM runs `xinqiao sm …` in this process and returns its standard output
// and exit code.
func runSM(t *testing.T, stdin string, args ...string) (stdout string, code int) {
	t.Helper()
	out, _, err := runHere(t, stdin, append([]string{"sm"}, args...)...)
	if err != nil {
		t.Logf("sm %s: %v", strings.Join(args, " "), err)
	}
	return out, cli.ExitCode(err)
}

func mustSM(t *testing.T, args ...string) string {
	t.Helper()
	out, code := runSM(t, "", args...)
	if code != 0 {
		t.Fatalf("sm %s: exit %d", strings.Join(args, " "), code)
	}
	return out
}

// files makes named paths in a new directory.
func files(t *testing.T) func(name string) string {
	t.Helper()
	dir := t.TempDir()
	return func(name string) string { return filepath.Join(dir, name) }
}

func write(t *testing.T, path, content string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func TestSMHash(t *testing.T) {
	t.Parallel()
	f := files(t)
	write(t, f("abc"), "abc")
	const want = "66c7f0f462eeedd9d1f2d46bdc10e4e24167c4875cf2f7a2297da02b8f4ba8e0"
	if got := mustSM(t, "hash", f("abc"), f("abc")); got != want+"  "+f("abc")+"\n"+want+"  "+f("abc")+"\n" {
		t.Errorf("printed %q", got)
	}
	if got, code := runSM(t, "abc", "hash", "-"); code != 0 || got != want+"  -\n" {
		t.Errorf("printed %q, exit %d", got, code)
	}
}

func TestSMSignVerify(t *testing.T) {
	t.Parallel()
	f := files(t)
	mustSM(t, "keygen", "--out", f("key"), "--pub", f("pub"))
	mustSM(t, "keygen", "--out", f("other"), "--pub", f("otherpub"))
	if info, err := os.Stat(f("key")); err != nil || info.Mode() != 0o600 {
		t.Errorf("mode %v, %v", info.Mode(), err)
	}
	for name, content := range map[string]string{"in": "a document", "changed": "a documenT", "empty": ""} {
		write(t, f(name), content)
	}
	mustSM(t, "sign", "--private-key", f("key"), "--in", f("in"), "--out", f("sig"))
	if got := mustSM(t, "verify", "--public-key", f("pub"), "--in", f("in"), "--sig", f("sig")); got != "valid\n" {
		t.Errorf("printed %q", got)
	}
	mustSM(t, "sign", "--private-key", f("key"), "--in", f("empty"), "--out", f("emptysig"))
	mustSM(t, "verify", "--public-key", f("pub"), "--in", f("empty"), "--sig", f("emptysig"))
	write(t, f("longsig"), read(t, f("sig"))+"\x00")
	write(t, f("nosig"), "")
	for name, args := range map[string][]string{
		"changed file":  {"--public-key", f("pub"), "--in", f("changed"), "--sig", f("sig")},
		"other key":     {"--public-key", f("otherpub"), "--in", f("in"), "--sig", f("sig")},
		"trailing byte": {"--public-key", f("pub"), "--in", f("in"), "--sig", f("longsig")},
		"no signature":  {"--public-key", f("pub"), "--in", f("in"), "--sig", f("nosig")},
	} {
		if out, code := runSM(t, "", append([]string{"verify"}, args...)...); code != cli.ExitUnverified || out != "" {
			t.Errorf("%s: exit %d, printed %q", name, code, out)
		}
	}
}

func TestSMSealOpen(t *testing.T) {
	t.Parallel()
	f := files(t)
	for _, who := range []string{"a", "b", "c"} {
		mustSM(t, "keygen", "--out", f(who), "--pub", f(who+".pub"))
	}
	content := strings.Repeat("a document\n", 20000)
	write(t, f("in"), content)
	mustSM(t, "seal", "--to", f("a.pub"), "--to", f("b.pub"), "--context", "case 7", "--in", f("in"), "--out", f("sealed"))
	for _, who := range []string{"a", "b"} {
		mustSM(t, "open", "--private-key", f(who), "--context", "case 7", "--in", f("sealed"), "--out", f(who+".out"))
		if read(t, f(who+".out")) != content {
			t.Errorf("%s reads another text", who)
		}
		if info, err := os.Stat(f(who + ".out")); err != nil || info.Mode() != 0o600 {
			t.Errorf("mode %v, %v", info.Mode(), err)
		}
	}
	sealed := read(t, f("sealed"))
	write(t, f("changed"), sealed[:len(sealed)-1]+string(sealed[len(sealed)-1]^1))
	for name, c := range map[string]struct {
		key, in, context string
		want             int
	}{
		"not a recipient": {"c", "sealed", "case 7", cli.ExitFailed},
		"another context": {"a", "sealed", "case 8", cli.ExitUnverified},
		"changed":         {"a", "changed", "case 7", cli.ExitUnverified},
		"not sealed":      {"a", "in", "case 7", cli.ExitFailed},
	} {
		_, code := runSM(t, "", "open", "--private-key", f(c.key), "--context", c.context, "--in", f(c.in), "--out", f("leak"))
		if code != c.want {
			t.Errorf("%s: exit %d", name, code)
		}
		if _, err := os.Stat(f("leak")); err == nil {
			t.Errorf("%s: something was written", name)
		}
	}
}

func TestSMExitCodes(t *testing.T) {
	t.Parallel()
	f := files(t)
	mustSM(t, "keygen", "--out", f("key"), "--pub", f("pub"))
	key := read(t, f("key"))
	write(t, f("in"), "x")
	for name, c := range map[string]struct {
		args []string
		want int
	}{
		"no verb":               {nil, 0},
		"unknown verb":          {[]string{"frobnicate"}, cli.ExitUsage},
		"unknown flag":          {[]string{"sign", "--frobnicate"}, cli.ExitUsage},
		"missing flag":          {[]string{"sign", "--private-key", f("key"), "--in", f("in")}, cli.ExitUsage},
		"stray argument":        {[]string{"sign", "--private-key", f("key"), "--in", f("in"), "--out", f("o"), "stray"}, cli.ExitUsage},
		"nothing to hash":       {[]string{"hash"}, cli.ExitUsage},
		"nobody to seal to":     {[]string{"seal", "--in", f("in"), "--out", f("o")}, cli.ExitUsage},
		"missing file":          {[]string{"hash", f("missing")}, cli.ExitFailed},
		"public key to sign":    {[]string{"sign", "--private-key", f("pub"), "--in", f("in"), "--out", f("o")}, cli.ExitFailed},
		"private key to verify": {[]string{"verify", "--public-key", f("key"), "--in", f("in"), "--sig", f("in")}, cli.ExitFailed},
		"sealed twice to one":   {[]string{"seal", "--to", f("pub"), "--to", f("pub"), "--in", f("in"), "--out", f("o")}, cli.ExitFailed},
		"key file exists":       {[]string{"keygen", "--out", f("key"), "--pub", f("p2")}, cli.ExitFailed},
	} {
		if _, code := runSM(t, "", c.args...); code != c.want {
			t.Errorf("%s: exit %d, want %d", name, code, c.want)
		}
	}
	if read(t, f("key")) != key {
		t.Error("a key was replaced")
	}
}

// TestSMWritesWholeFiles: what cannot be opened to its end leaves the older file as
// it is, and nothing beside it.
func TestSMWritesWholeFiles(t *testing.T) {
	t.Parallel()
	f := files(t)
	mustSM(t, "keygen", "--out", f("key"), "--pub", f("pub"))
	write(t, f("in"), strings.Repeat("a document of several chunks\n", 20_000))
	mustSM(t, "seal", "--to", f("pub"), "--in", f("in"), "--out", f("sealed"))
	sealed := read(t, f("sealed"))
	write(t, f("out"), "older")
	if err := os.Chmod(f("out"), 0o640); err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string]string{"cut": sealed[:len(sealed)/2], "changed at the end": sealed[:len(sealed)-1] + "x"} {
		write(t, f("bad"), content)
		if _, code := runSM(t, "", "open", "--private-key", f("key"), "--in", f("bad"), "--out", f("out")); code != cli.ExitUnverified {
			t.Errorf("%s: exit %d", name, code)
		}
		if got := read(t, f("out")); got != "older" {
			t.Errorf("%s: the output holds %d bytes", name, len(got))
		}
	}
	mustSM(t, "open", "--private-key", f("key"), "--in", f("sealed"), "--out", f("out"))
	info, err := os.Stat(f("out"))
	if err != nil || info.Mode().Perm() != 0o640 || read(t, f("out")) != read(t, f("in")) {
		t.Errorf("opened with mode %v, %v", info.Mode(), err)
	}
	left, err := filepath.Glob(filepath.Join(filepath.Dir(f("out")), ".*"))
	if err != nil || len(left) > 0 {
		t.Errorf("left behind: %v %v", left, err)
	}
}

// TestSMPipes seals and opens from standard input to standard output. What is cut
// is not called whole: the exit code says so, whatever went out before.
func TestSMPipes(t *testing.T) {
	t.Parallel()
	f := files(t)
	mustSM(t, "keygen", "--out", f("key"), "--pub", f("pub"))
	content := strings.Repeat("a document of several chunks\n", 10_000)
	sealed, code := runSM(t, content, "seal", "--to", f("pub"), "--in", "-", "--out", "-")
	if code != 0 || strings.Contains(sealed, "a document") {
		t.Fatalf("seal: exit %d, %d bytes", code, len(sealed))
	}
	open := []string{"open", "--private-key", f("key"), "--in", "-", "--out", "-"}
	if got, code := runSM(t, sealed, open...); code != 0 || got != content {
		t.Errorf("open: exit %d, %d bytes", code, len(got))
	}
	for _, n := range []int{0, 100, len(sealed) / 2, len(sealed) - 1} {
		got, code := runSM(t, sealed[:n], open...)
		if code == 0 || !strings.HasPrefix(content, got) || len(got) == len(content) {
			t.Errorf("cut to %d bytes: exit %d, %d bytes", n, code, len(got))
		}
	}
}

// TestSMTakesLargeFiles seals and opens more than an envelope in memory may hold.
// The file is sparse.
func TestSMTakesLargeFiles(t *testing.T) {
	t.Parallel()
	f := files(t)
	const size = envelope.MaxPlaintext + 1
	mustSM(t, "keygen", "--out", f("key"), "--pub", f("pub"))
	write(t, f("in"), "")
	if err := os.Truncate(f("in"), size); err != nil {
		t.Fatal(err)
	}
	mustSM(t, "seal", "--to", f("pub"), "--in", f("in"), "--out", f("sealed"))
	mustSM(t, "open", "--private-key", f("key"), "--in", f("sealed"), "--out", f("opened"))
	if want, got := mustSM(t, "hash", f("in")), mustSM(t, "hash", f("opened")); want[:64] != got[:64] {
		t.Error("opened to another document")
	}
}

// TestSMBoundsSmallFiles: what should be a key or a signature is not read beyond
// what one can have.
func TestSMBoundsSmallFiles(t *testing.T) {
	t.Parallel()
	f := files(t)
	mustSM(t, "keygen", "--out", f("key"), "--pub", f("pub"))
	write(t, f("in"), "x")
	mustSM(t, "sign", "--private-key", f("key"), "--in", f("in"), "--out", f("sig"))
	for _, name := range []string{"key", "pub", "sig"} {
		write(t, f("long."+name), read(t, f(name))+strings.Repeat("\n", 100_000))
	}
	for name, args := range map[string][]string{
		"private key": {"sign", "--private-key", f("long.key"), "--in", f("in"), "--out", f("o")},
		"public key":  {"verify", "--public-key", f("long.pub"), "--in", f("in"), "--sig", f("sig")},
		"signature":   {"verify", "--public-key", f("pub"), "--in", f("in"), "--sig", f("long.sig")},
	} {
		if _, code := runSM(t, "", args...); code != cli.ExitFailed {
			t.Errorf("%s: exit %d", name, code)
		}
	}
}
