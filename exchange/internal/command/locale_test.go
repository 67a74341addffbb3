package command

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/render"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/lang"
)

func newLocale(t testing.TB, code string) *cli.Locale {
	t.Helper()
	l := cli.LocaleOf(newRoot())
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

func TestEveryCommandAcceptsLang(t *testing.T) {
	t.Parallel()
	zh, root := newLocale(t, "zh"), newRoot()
	execute := func(args string) (string, error) {
		var out strings.Builder
		_ = cli.LocaleOf(root).Set("en") // a valid code
		root.SetOut(&out)
		root.SetArgs(strings.Fields(args))
		err := root.ExecuteContext(t.Context())
		return out.String(), err
	}
	for _, cmd := range commandTree(newRoot()) {
		path := strings.TrimPrefix(cmd.CommandPath(), "xinqiao")
		for args, want := range map[string]string{
			"--lang zh" + path + " --help": cli.Description(zh, cmd),
			path + " --help --lang zh":     cli.Description(zh, cmd),
			path + " --lang=en --help":     cli.Description(new(cli.Locale), cmd),
		} {
			if out, err := execute(args); err != nil || !strings.HasPrefix(out, want) {
				t.Errorf("%s: %v\n%s", args, err, out)
			}
		}
		if _, err := execute(path + " --help --lang fr"); cli.ExitCode(err) != cli.ExitUsage {
			t.Errorf("%s --lang fr: got %v, want a usage error", path, err)
		}
	}
}

func TestDefaultLocale(t *testing.T) {
	t.Parallel()
	l := new(cli.Locale)
	if l.Content() != lang.ZH || l.Text("Flags:") != "Flags:" {
		t.Errorf("content is in %s, and help says %s", l.Content(), l.Text("Flags:"))
	}
	padding := regexp.MustCompile(`  +`)
	for _, cmd := range commandTree(newRoot()) {
		got := padding.ReplaceAllString(cli.FlagList(l, cmd, cmd.LocalFlags()), "  ")
		want := strings.ReplaceAll(cmd.LocalFlags().FlagUsages(), "[=true|false]", "") // switches are listed without it
		if want = padding.ReplaceAllString(want, "  "); got != want {
			t.Errorf("%s lists its flags as\n%s\nwant\n%s", cmd.CommandPath(), got, want)
		}
	}
}

func TestErrorsAreTranslated(t *testing.T) {
	t.Parallel()
	zh := newLocale(t, "zh")
	for args, want := range map[string]string{
		"serve":      "缺少必填选项 \"config\"\n未设置 XINQIAO_CONFIG，且 /etc/xinqiao/node.yaml 不存在\n参见 xinqiao serve --help",
		"serve --x":  "未知选项：--x\n参见 xinqiao serve --help",
		"share list": "必须指定 --config 或 --standing\n未设置 XINQIAO_CONFIG，且 /etc/xinqiao/node.yaml 不存在\n参见 xinqiao share list --help",
		"version x":  "多余的参数 \"x\"（命令 \"xinqiao version\"）\n参见 xinqiao version --help",
	} {
		_, _, err := runHere(t, "", strings.Fields(args)...)
		if got := cli.ErrorText(zh, err); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestErrorsAreTranslatedByKey(t *testing.T) {
	t.Parallel()
	zh, exists := newLocale(t, "zh"), exchange.Errorf("%s already exists", "my keys.xq")
	read := &fs.PathError{Op: "read", Path: "a.pem", Err: io.EOF}
	for err, want := range map[error]string{
		exists: "my keys.xq 已存在",
		read:   "读取 a.pem 失败：EOF",
		exchange.Errorf("request %d: %w", 2, errors.Join(exists, read)): "第 2 个请求：my keys.xq 已存在\n读取 a.pem 失败：EOF",
		// These only resemble keys.
		errors.New("my keys.xq already exists"):                           "",
		errors.New("create keyring: create keys.xq: file already exists"): "",
		errors.New("read the raft log: EOF"):                              "",
		fmt.Errorf("%w and %w", exists, read):                             "",
	} {
		if got, want := zh.Translate(err), cmp.Or(want, err.Error()); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if got := new(cli.Locale).Translate(err); got != err.Error() {
			t.Errorf("got %q in English, want %q", got, err)
		}
	}
}

func FuzzMessageKeepsArguments(f *testing.F) {
	zh := newLocale(f, "zh")
	f.Add("a (%s)\n$1")
	f.Fuzz(func(t *testing.T, arg string) {
		if got, want := zh.Translate(exchange.Errorf("%q is not a number", arg)),
			fmt.Sprintf("%q 不是数字", arg); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

func TestSourceReportInChinese(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	var key *exchange.Message // as a node sends it
	if err := json.Unmarshal(mustJSON(t, exchange.Messagef("line %d has the same subject", 2_000_000)),
		&key); err != nil {
		t.Fatal(err)
	}
	at := time.Unix(1_800_000_000, 0)
	render.SourceReport(newLocale(t, "zh"), &out,
		quality.Report{Scanned: true, AsOf: at, Rows: 3, Skipped: 1, Duplicates: 1,
			Findings: []quality.Finding{
				{Kind: quality.Duplicate, Line: 3, CauseKey: key, Remedy: "keep one row per subject"},
			}})
	got := out.String()
	if regexp.MustCompile(`[A-Za-z]`).MatchString(got) || !strings.Contains(got, at.Local().Format("15:04 -07:00")) {
		t.Errorf("want only Chinese, and local time with its offset:\n%s", got)
	}
}

func TestColumnsAlignWideCharacters(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	w := cli.NewColumnWriter(&out)
	fmt.Fprint(w, "部门\t状态\nrenshe\tok\n")
	if err, want := w.Flush(), "部门    状态\nrenshe  ok\n"; err != nil || out.String() != want {
		t.Errorf("got %q, %v; want %q", out.String(), err, want)
	}
}
