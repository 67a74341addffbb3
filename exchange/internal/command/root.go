package command

import (
	"embed"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/audit"
	"xinqiao/exchange/internal/command/citizen"
	"xinqiao/exchange/internal/command/govern"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/operate"
	"xinqiao/exchange/internal/command/provide"
	"xinqiao/exchange/internal/command/request"
	"xinqiao/exchange/internal/command/start"
	"xinqiao/exchange/internal/command/tools"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/lang"
	"xinqiao/ledger/buildinfo"
)

func newRoot() *cobra.Command {
	root := &cobra.Command{
		Use:   "xinqiao",
		Short: "Audited data exchange between government departments",
		Long: `Xinqiao (信桥) exchanges certified data between government departments using SM2, SM3 and SM4. Every
access needs consent or another legal basis, and is recorded in a ledger that all departments
replicate.

To try it, run xinqiao demo. For help in Chinese (中文帮助), add --lang zh.

A required --config defaults to XINQIAO_CONFIG, and then to /etc/xinqiao/node.yaml. Commands that
can replace or delete data have no default. --lang defaults to XINQIAO_LANG, and on a terminal then
to the locale. Only the flag itself changes the language of a citizen's notice.`,
		Version:           buildinfo.Read().String(),
		SilenceErrors:     true,
		SilenceUsage:      true,
		PersistentPreRunE: cli.UsageFlags,
	}
	root.Flags().Bool("version", false, "print the version and commit")
	root.SetVersionTemplate("xinqiao {{.Version}}\n")
	root.SetFlagErrorFunc(cli.FlagError)
	root.SetHelpFunc(cli.PrintHelp)
	cli.AddLanguageFlag(root, messages)
	addGroup(root, "start", "Getting started:", start.Commands(newRoot))
	addGroup(root, "request", "Requesting data (integrators):", request.Commands())
	addGroup(root, "citizen", "Serving citizens (case officers):", citizen.Commands())
	addGroup(root, "provide", "Sharing data (department administrators):", provide.Commands())
	addGroup(root, "operate", "Running a node (system administrators):", operate.Commands(provide.SystemCommands()))
	addGroup(root, "govern", "Governing the exchange (sharing authority):", govern.Commands())
	addGroup(root, "audit", "Auditing (auditors):", audit.Commands())
	addGroup(root, "tools", "Tools and help:", append(tools.Commands(), newManualCommand(), newVersionCommand()))
	root.SetHelpCommandGroupID("tools")
	root.SetCompletionCommandGroupID("tools")
	helpful(root)
	completable(root)
	return root
}

// addGroup adds commands under one heading of the root's help.
func addGroup(root *cobra.Command, id, title string, commands []*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: id, Title: title})
	for _, cmd := range commands {
		cmd.GroupID = id
		root.AddCommand(cmd)
	}
}

// helpful has each command that only has others under it print its help, or say which of them somebody
// may have meant.
func helpful(cmd *cobra.Command) {
	if !cmd.HasSubCommands() {
		cmd.Args = cli.UsageArgs(cmd.Args)
		return
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 && !cmd.HasParent() {
			printOverview(cmd)
			return nil
		}
		if len(args) == 0 {
			return cmd.Help()
		}
		err := exchange.Errorf(`unknown command "%s %s"`, cmd.CommandPath(), args[0])
		if near := cmd.SuggestionsFor(args[0]); len(near) > 0 {
			err = exchange.Errorf(`unknown command "%s %s"; did you mean %s?`, cmd.CommandPath(), args[0],
				strings.Join(near, " or "))
		}
		return cli.UsageError(cmd, err)
	}
	cmd.Args, cmd.SuggestionsMinimumDistance = cobra.ArbitraryArgs, 2
	for _, sub := range cmd.Commands() {
		helpful(sub)
	}
}

// translations has a catalogue for each package, and i18n for shared and foreign keys. A key is an English text or
// format. Long help has one key per paragraph, without its line breaks.
//
//go:embed i18n/zh-CN.json internal/*/zh-CN.json */zh-CN.json
var translations embed.FS

var messages = lang.Load(translations, source.Translations())
