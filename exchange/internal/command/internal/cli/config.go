package cli

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// packagedConfig is where the packages, the systemd units and the container expect a node's configuration.
const packagedConfig = "/etc/xinqiao/node.yaml"

// PackagedConfigKey is the context key under which a test gives commands another packaged path, a string.
type PackagedConfigKey struct{}

// PackagedConfig returns where the packages expect a node's configuration.
func PackagedConfig(cmd *cobra.Command) string {
	path, _ := cmd.Context().Value(PackagedConfigKey{}).(string)
	return cmp.Or(path, packagedConfig)
}

// ReplacesData reports whether a command can replace or delete data. Such a command never guesses which node is meant.
func ReplacesData(cmd *cobra.Command) bool {
	names := []string{"disposal certify", "event discard", "join", "ledger archive", "ledger erase", "ledger prune",
		"ledger repair", "ledger scrub", "licence repair", "licence revoke", "recover", "rejoin", "restore",
		"share end", "standby promote", "standby switch"}
	name := strings.TrimPrefix(cmd.CommandPath(), "xinqiao ")
	withFlag := map[string]string{"backup": "keep", "item add": "replace"}
	return slices.Contains(names, name) || cmd.Flags().Changed(withFlag[name])
}

// needsConfig reports whether the flags' definitions demand --config, by itself or in the absence of --standing.
func needsConfig(cmd *cobra.Command) bool {
	config := cmd.Flag("config")
	if config == nil {
		return false
	}
	if config.Annotations[cobra.BashCompOneRequiredFlag] != nil {
		return true
	}
	return config.Annotations[oneRequired] != nil && cmd.Flag("standing") != nil && !cmd.Flags().Changed("standing")
}

// defaultConfig sets a missing --config to XINQIAO_CONFIG, or else to the packaged file if there is one, and says so.
func defaultConfig(cmd *cobra.Command) error {
	if cmd.Flag("config") == nil || cmd.Flags().Changed("config") || ReplacesData(cmd) {
		return nil
	}
	if path := os.Getenv("XINQIAO_CONFIG"); path != "" {
		Notef(cmd, "Using the configuration %s, from XINQIAO_CONFIG.\n", path)
		return cmd.Flags().Set("config", path)
	}
	path := PackagedConfig(cmd)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) { // the command itself reports a missing permission
		return nil
	}
	Notef(cmd, "Using the configuration %s.\n", path)
	return cmd.Flags().Set("config", path)
}

// RequireConfig is for a command that inherits an optional --config, and finds that it needs one.
func RequireConfig(cmd *cobra.Command) error {
	if err := defaultConfig(cmd); err != nil || ConfigPath(cmd) != "" {
		return err
	}
	return UsageError(cmd, withConfigHint(cmd, errors.New("--config is required")))
}

// DefaultConfigWithoutAPI is for a command that takes either --config or the API's settings. If it has none of those
// settings, --config gets its default.
func DefaultConfigWithoutAPI(cmd *cobra.Command) error {
	if slices.ContainsFunc(new(nodeFlags).settings(), func(s setting) bool { return Flag(cmd, s.name) != "" }) {
		return nil
	}
	return defaultConfig(cmd)
}

// withConfigHint says why --config had no default.
func withConfigHint(cmd *cobra.Command, err error) error {
	if ReplacesData(cmd) {
		return Hint(err, "this command can replace or delete data, so --config has no default")
	}
	return Hintf(err, "XINQIAO_CONFIG is not set, and %s does not exist", packagedConfig)
}
