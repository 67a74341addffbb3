package cli

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"xinqiao/exchange"
)

// UsageError marks err as a mistake on the command line, and points to the command's help.
func UsageError(cmd *cobra.Command, err error) error {
	return Exit(ExitUsage, Hintf(err, "see %s --help", cmd.CommandPath()))
}

// Usagef is UsageError with a format.
func Usagef(cmd *cobra.Command, format string, args ...any) error {
	return UsageError(cmd, exchange.Errorf(format, args...))
}

// InvalidInput is UsageError for a value that has failed its Check.
func InvalidInput(cmd *cobra.Command, err *exchange.Error) error {
	return UsageError(cmd, Hint(errors.New(err.Msg), err.Hint))
}

// NoArgs is cobra.NoArgs with a translatable error.
func NoArgs(cmd *cobra.Command, args []string) error {
	if len(args) > 0 {
		return exchange.Errorf("unknown command %q for %q", args[0], cmd.CommandPath())
	}
	return nil
}

// ExactArgs is cobra.ExactArgs with a translatable error.
func ExactArgs(n int) cobra.PositionalArgs {
	return countArgs(cobra.ExactArgs(n), "accepts %d arg(s), received %d", n)
}

// MinArgs is cobra.MinimumNArgs with a translatable error.
func MinArgs(n int) cobra.PositionalArgs {
	return countArgs(cobra.MinimumNArgs(n), "requires at least %d arg(s), only received %d", n)
}

func countArgs(check cobra.PositionalArgs, key string, n int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if check(cmd, args) != nil {
			return exchange.Errorf(key, n, len(args))
		}
		return nil
	}
}

// UsageArgs makes a violation of check a usage error. A nil check allows no arguments.
func UsageArgs(check cobra.PositionalArgs) cobra.PositionalArgs {
	if check == nil {
		check = NoArgs
	}
	return func(cmd *cobra.Command, args []string) error {
		if err := check(cmd, args); err != nil {
			return UsageError(cmd, err)
		}
		return nil
	}
}

// oneRequired is cobra's annotation of flags of which one must be given.
const oneRequired = "cobra_annotation_one_required"

// UsageFlags gives a required --config its default, and returns a usage error for missing or conflicting flags. It runs
// before cobra's own checks, whose errors have no type, and keeps their order.
func UsageFlags(cmd *cobra.Command, _ []string) error {
	if needsConfig(cmd) {
		if err := defaultConfig(cmd); err != nil {
			return err
		}
	}
	err := cmp.Or(cmd.ValidateRequiredFlags(), cmd.ValidateFlagGroups())
	if err == nil {
		return nil
	}
	var missing, choices []string
	incomplete := false
	anySet := func(group string) bool { return slices.ContainsFunc(strings.Fields(group), cmd.Flags().Changed) }
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Changed {
			return
		}
		if f.Annotations[cobra.BashCompOneRequiredFlag] != nil {
			missing = append(missing, strconv.Quote(f.Name))
		}
		choices = append(choices, f.Annotations[oneRequired]...)
		incomplete = incomplete || slices.ContainsFunc(f.Annotations["cobra_annotation_required_if_others_set"], anySet)
	})
	if choices = slices.DeleteFunc(choices, anySet); missing != nil {
		err = exchange.Errorf("required flag(s) %s not set", CommaList(missing))
	} else if len(choices) > 0 && !incomplete {
		names := strings.Fields(slices.Min(choices))
		err = exchange.Errorf("--%s or --%s is required", names[0], strings.Join(names[1:], " or --"))
	}
	if needsConfig(cmd) && !cmd.Flags().Changed("config") {
		err = withConfigHint(cmd, err)
	}
	return UsageError(cmd, err)
}

// FlagError turns an error of the flag parser into a translatable usage error.
func FlagError(cmd *cobra.Command, err error) error {
	switch e := err.(type) {
	case *pflag.NotExistError:
		if e.GetSpecifiedShortnames() == "" {
			err = exchange.Errorf("unknown flag: --%s", e.GetSpecifiedName())
		}
	case *pflag.ValueRequiredError:
		name := "--" + e.GetSpecifiedName()
		if group := e.GetSpecifiedShortnames(); group != "" {
			name = fmt.Sprintf("'%s' in -%s", e.GetSpecifiedName(), group)
		}
		err = exchange.Errorf("flag needs an argument: %s", name)
	case *pflag.InvalidValueError:
		err = exchange.Errorf("invalid argument %q for %q flag: %w", e.GetValue(),
			strings.TrimSpace(flagNames(e.GetFlag())),
			e.Unwrap())
	}
	return UsageError(cmd, err)
}
