package command

import (
	"fmt"
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/deploy"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
)

const chineseSuffix = ".zh-CN.md"

func newManualCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "manual [PAGE]",
		Short: "Print a page of the manual, a runbook or an example file",
		Long:  "Print a page of the manual, a runbook or an example file. Without a name, list them all.",
		Example: `  xinqiao manual start --lang zh
  xinqiao manual runbooks/XinqiaoNoLeader
  xinqiao manual examples/marriages.xlsx > marriages.xlsx`,
		Args: cobra.MaximumNArgs(1),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return manualPages(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			chinese := cli.LocaleOf(cmd).String() == "zh"
			if len(args) == 0 {
				return cli.Show(cmd, nil, func(w io.Writer) { listManual(w, chinese) })
			}
			page, ok := readManual(args[0], chinese)
			if !ok {
				return cli.Exit(cli.ExitUsage, cli.Hint(exchange.Errorf("the manual has no page %q", args[0]),
					"run xinqiao manual to list the pages"))
			}
			return cli.WriteRaw(cmd, page)
		},
	}
}

// manualPages returns the name of every page and example file. A translation has the name of its original.
func manualPages() (names []string) {
	_ = fs.WalkDir(deploy.Manual(),
		".", func(file string, d fs.DirEntry, _ error) error { // embedded files are readable
			if !d.IsDir() && !strings.HasSuffix(file, chineseSuffix) {
				names = append(names, strings.TrimSuffix(strings.TrimPrefix(file, "docs/"), ".md"))
			}
			return nil
		})
	return names
}

func listManual(w io.Writer, chinese bool) {
	for _, name := range manualPages() {
		title := ""
		if page, _ := readManual(name, chinese); path.Ext(name) == "" {
			title, _, _ = strings.Cut(strings.TrimPrefix(string(page), "# "), "\n")
		}
		fmt.Fprintf(w, "%s\t%s\n", name, title)
	}
}

// readManual finds a page by its name, or by the target of a link to it from another page.
func readManual(name string, chinese bool) ([]byte, bool) {
	name, _, _ = strings.Cut(name, "#")
	name = strings.TrimPrefix(path.Clean("/"+name), "/deploy")
	name, translated := strings.CutSuffix(name, chineseSuffix)
	name = strings.TrimSuffix(name, ".md")
	suffixes := []string{".md", ""}
	if chinese || translated {
		suffixes = append([]string{chineseSuffix}, suffixes...)
	}
	for _, dir := range []string{"docs", ".", "docs/*", "runbooks"} {
		for _, suffix := range suffixes {
			if files, _ := fs.Glob(deploy.Manual(), path.Join(dir, name)+suffix); len(files) == 1 {
				if page, err := fs.ReadFile(deploy.Manual(), files[0]); err == nil {
					return page, true
				}
			}
		}
	}
	return nil, false
}
