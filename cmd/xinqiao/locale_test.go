package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"xinqiao/exchange/lang"
	"xinqiao/exchange/source"
)

func newLocale(t testing.TB, code string) *locale {
	t.Helper()
	l := new(locale)
	if err := l.Set(code); err != nil {
		t.Fatal(err)
	}
	return l
}

// commandTree returns cmd and its visible descendants, parents first.
func commandTree(cmd *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{cmd}
	for _, sub := range cmd.Commands() {
		if !sub.Hidden {
			all = append(all, commandTree(sub)...)
		}
	}
	return all
}

func requireTranslation(t *testing.T, zh *locale, english string) {
	t.Helper()
	if key := strings.Join(strings.Fields(english), " "); key != "" && zh.message(key) == key {
		t.Errorf("i18n/zh-CN.json lacks %q", key)
	}
}

func TestCommandsAreGrouped(t *testing.T) {
	t.Parallel()
	root := newRoot()
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	for _, cmd := range root.Commands() {
		if !root.ContainsGroup(cmd.GroupID) {
			t.Errorf("%s is in no group", cmd.Name())
		}
	}
}

func TestHelpIsTranslated(t *testing.T) {
	t.Parallel()
	zh := newLocale(t, "zh")
	numberedCommands := regexp.MustCompile(`^( +\d\. xinqiao .*\n?)+$`)
	for _, cmd := range commandTree(newRoot()) {
		requireTranslation(t, zh, cmd.Short)
		for _, group := range cmd.Groups() {
			requireTranslation(t, zh, group.Title)
		}
		for paragraph := range strings.SplitSeq(cmd.Long, "\n\n") {
			if !numberedCommands.MatchString(paragraph) {
				requireTranslation(t, zh, paragraph)
			}
		}
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
			_, usage := pflag.UnquoteUsage(f)
			requireTranslation(t, zh, usage)
		})
	}
}

func TestTableHeadersAreTranslated(t *testing.T) {
	t.Parallel()
	zh, header := newLocale(t, "zh"), regexp.MustCompile(`(Fprintln\(\w+, )?"((?:[A-Z][A-Z /]+\\t)+[A-Z /]*)"`)
	files, _ := filepath.Glob("*.go") // the pattern is valid
	for _, name := range slices.DeleteFunc(files, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		code, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range header.FindAllStringSubmatch(string(code), -1) {
			if match[1] != "" {
				t.Errorf("%s: print %s with printHeader", name, match[2])
			}
			for title := range strings.SplitSeq(match[2], `\t`) {
				requireTranslation(t, zh, title)
			}
		}
	}
}

func TestTranslationsKeepFormatVerbs(t *testing.T) {
	t.Parallel()
	verb := regexp.MustCompile(`%.`)
	for _, text := range newLocale(t, "zh").messages {
		if !slices.Equal(verb.FindAllString(text.EN, -1), verb.FindAllString(text.ZH, -1)) {
			t.Errorf("%q and %q have different verbs", text.EN, text.ZH)
		}
	}
}

func TestEveryCommandAcceptsLang(t *testing.T) {
	t.Parallel()
	zh, root := newLocale(t, "zh"), newRoot()
	execute := func(args string) (string, error) {
		var out strings.Builder
		*localeOf(root) = locale{}
		root.SetOut(&out)
		root.SetArgs(strings.Fields(args))
		err := root.ExecuteContext(t.Context())
		return out.String(), err
	}
	for _, cmd := range commandTree(newRoot()) {
		path := strings.TrimPrefix(cmd.CommandPath(), "xinqiao")
		for args, want := range map[string]string{
			"--lang zh" + path + " --help": description(zh, cmd),
			path + " --help --lang zh":     description(zh, cmd),
			path + " --lang=en --help":     description(new(locale), cmd),
		} {
			if out, err := execute(args); err != nil || !strings.HasPrefix(out, want) {
				t.Errorf("%s: %v\n%s", args, err, out)
			}
		}
		if _, err := execute(path + " --help --lang fr"); exitCode(err) != exitUsage {
			t.Errorf("%s --lang fr: got %v, want a usage error", path, err)
		}
	}
}

func TestDefaultLocale(t *testing.T) {
	t.Parallel()
	l := new(locale)
	if l.content() != lang.ZH || l.text("Flags:") != "Flags:" {
		t.Errorf("content is in %s, and help says %s", l.content(), l.text("Flags:"))
	}
	for _, cmd := range commandTree(newRoot()) {
		if got, want := flagList(l, cmd.LocalFlags()), cmd.LocalFlags().FlagUsages(); got != want {
			t.Errorf("%s lists its flags as\n%s\nwant\n%s", cmd.CommandPath(), got, want)
		}
	}
}

func TestErrorsAreTranslated(t *testing.T) {
	t.Parallel()
	_, _, err := runHere(t, "", "serve")
	want := "缺少必填选项 \"config\"\n参见 xinqiao serve --help"
	if got := errorText(newLocale(t, "zh"), err); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestForeignErrorsAreNotHalfTranslated(t *testing.T) {
	t.Parallel()
	zh := newLocale(t, "zh")
	for line, want := range map[string]string{
		"my keys.xq already exists":                           "my keys.xq 已存在",
		"read a.pem: EOF":                                     "读取 a.pem 失败：EOF",
		"create keyring: create keys.xq: file already exists": "",
		"read the raft log: EOF":                              "",
	} {
		if got, want := zh.message(line), cmp.Or(want, line); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func FuzzMessageKeepsArguments(f *testing.F) {
	l := &locale{messages: lang.Catalogue{"open %q: 100%% full": {ZH: "%q 已满"}, "open %s": {ZH: "打开 %s"}}}
	f.Add("a (%s)\n$1")
	f.Fuzz(func(t *testing.T, arg string) {
		if got, want := l.message(fmt.Sprintf("open %q: 100%% full", arg)), fmt.Sprintf("%q 已满", arg); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

func TestSourceReportInChinese(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	at := time.Unix(1_800_000_000, 0)
	printSourceReport(newLocale(t, "zh"), &out, source.Report{Scanned: true, AsOf: at, Rows: 3, Skipped: 1, Duplicates: 1,
		Findings: []source.Finding{
			{Kind: source.Duplicate, Line: 3, Cause: "line 2 has the same subject", Remedy: "keep one row per subject"},
		}})
	got := out.String()
	if regexp.MustCompile(`[A-Za-z]`).MatchString(got) || !strings.Contains(got, at.Local().Format("15:04 -07:00")) {
		t.Errorf("want only Chinese, and local time with its offset:\n%s", got)
	}
}

func TestColumnsAlignWideCharacters(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	w := newColumnWriter(&out)
	fmt.Fprint(w, "部门\t状态\nrenshe\tok\n")
	if err, want := w.Flush(), "部门    状态\nrenshe  ok\n"; err != nil || out.String() != want {
		t.Errorf("got %q, %v; want %q", out.String(), err, want)
	}
}
