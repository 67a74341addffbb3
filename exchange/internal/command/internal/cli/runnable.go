package cli

import (
	"cmp"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

var (
	commandMention = regexp.MustCompile(`\bxinqiao(?: [\w./:=@-]*[\w/])+`) // with the words that follow it
	operand        = regexp.MustCompile(`[/.:\d]|^[A-Z]+$`)                // unlike a word of the sentence
	optionalPart   = regexp.MustCompile(`\[[^\[\]]*\]`)
	alternatives   = regexp.MustCompile(`\(([^|()]*)[^()]*\)`)
	plainWord      = regexp.MustCompile(`^[\pL\pN_./:@%+=,-]+$`)
)

// Runnable completes each xinqiao command in a text, so that it can be run as printed. It adds the --config of cmd,
// and a placeholder such as FILE for each required value that only the reader knows.
func Runnable(cmd *cobra.Command, text string) string {
	return completeCommands(cmd, text, func(*cobra.Command) bool { return true })
}

// RunnableHints is Runnable for an error, which may also mention a program or what another party does. It completes
// only the commands for this node.
func RunnableHints(cmd *cobra.Command, text string) string {
	if ConfigPath(cmd) == "" {
		return text
	}
	return completeCommands(cmd, text, func(named *cobra.Command) bool { return named.Flag("config") != nil })
}

// RunnableWriter applies RunnableHints to each write.
func RunnableWriter(cmd *cobra.Command, w io.Writer) io.Writer { return runnableWriter{cmd, w} }

type runnableWriter struct {
	cmd *cobra.Command
	w   io.Writer
}

func (r runnableWriter) Write(p []byte) (int, error) {
	_, err := io.WriteString(r.w, RunnableHints(r.cmd, string(p)))
	return len(p), err
}

func completeCommands(cmd *cobra.Command, text string, wanted func(*cobra.Command) bool) string {
	const placeholder = "--config FILE"
	config := ConfigPath(cmd)
	quoted := config
	if !plainWord.MatchString(config) {
		quoted = "'" + strings.ReplaceAll(config, "'", `'\''`) + "'"
	}
	if config != "" {
		text = strings.ReplaceAll(text, "--config "+config, placeholder)
	}
	text = commandMention.ReplaceAllStringFunc(text, func(mention string) string {
		mentions := strings.Split(mention, " xinqiao ")
		for i, m := range mentions {
			mentions[i] = completeCommand(cmd.Root(), strings.Fields(m), wanted)
		}
		return strings.Join(mentions, " xinqiao ")
	})
	if config == "" {
		return text
	}
	return strings.ReplaceAll(text, placeholder, "--config "+quoted)
}

// completeCommand takes the words of a command and of the rest of its sentence.
func completeCommand(root *cobra.Command, words []string, wanted func(*cobra.Command) bool) string {
	named := root
	end := 0
	if words[0] == root.Name() {
		end++
	}
	for ; end < len(words); end++ {
		at := slices.IndexFunc(named.Commands(), func(c *cobra.Command) bool { return c.Name() == words[end] })
		if at < 0 {
			break
		}
		named = named.Commands()[at]
	}
	if !named.Runnable() || named == root || !wanted(named) || slices.Contains(words, "--help") {
		return strings.Join(words, " ")
	}
	args, hasOperand := leadingArgs(named, words[end:])
	sentence := words[end+len(args):]
	if at := slices.Index(args, "node.yaml"); at > 0 && args[at-1] == "--config" {
		args[at] = "FILE"
	}
	return strings.Join(slices.Concat(words[:end], args, missingArgs(named, args, hasOperand), sentence), " ")
}

// leadingArgs returns the words that belong to the command.
func leadingArgs(named *cobra.Command, words []string) (args []string, hasOperand bool) {
	for i, word := range words {
		isValue := i > 0 && takesValue(named, words[i-1])
		if !isValue && !strings.HasPrefix(word, "-") {
			if !operand.MatchString(word) {
				return words[:i], hasOperand
			}
			hasOperand = true
		}
	}
	return words, hasOperand
}

func takesValue(named *cobra.Command, word string) bool {
	name, isFlag := strings.CutPrefix(word, "--")
	return word == "-o" || isFlag && named.Flag(name) != nil && named.Flag(name).NoOptDefVal == ""
}

// missingArgs returns what the command's usage line requires beyond args.
func missingArgs(named *cobra.Command, args []string, hasOperand bool) (missing []string) {
	if n := len(args); n > 0 && takesValue(named, args[n-1]) {
		missing = append(missing, cmp.Or(valueName(named, args[n-1]), "VALUE"))
	}
	required := requiredUsage(named, args)
	for i, word := range required {
		switch {
		case i > 0 && takesValue(named, required[i-1]):
			if !slices.Contains(args, required[i-1]) {
				missing = append(missing, word)
			}
		case strings.HasPrefix(word, "--") && !slices.Contains(args, word), word[0] != '-' && !hasOperand:
			missing = append(missing, word)
		}
	}
	given := slices.Concat(args, missing)
	if named.Flag("config") != nil && !slices.Contains(given, "--config") && !slices.Contains(given, "--standing") {
		missing = append(missing, "--config", "FILE")
	}
	return missing
}

// requiredUsage returns the words of the usage line that are not optional. Of alternatives it takes the first, unless
// args or --config are one of them.
func requiredUsage(named *cobra.Command, args []string) []string {
	usage := named.Use
	for optionalPart.MatchString(usage) {
		usage = optionalPart.ReplaceAllString(usage, "")
	}
	usage = alternatives.ReplaceAllStringFunc(usage, func(group string) string {
		chosen := func(word string) bool { return word == "--config" || word[0] == '-' && slices.Contains(args, word) }
		if slices.ContainsFunc(strings.Fields(strings.Trim(group, "()")), chosen) {
			return ""
		}
		return alternatives.ReplaceAllString(group, "$1")
	})
	words := strings.Fields(usage)[1:]
	named.Flags().VisitAll(func(f *pflag.Flag) { // a usage line may leave a required flag out
		if f.Annotations[cobra.BashCompOneRequiredFlag] != nil && !slices.Contains(words, "--"+f.Name) {
			words = append(words, "--"+f.Name, strings.Replace(strings.ToUpper(f.Name), "CONFIG", "FILE", 1))
		}
	})
	return words
}

// valueName returns the placeholder that the usage line has for a flag's value, or "".
func valueName(named *cobra.Command, flag string) string {
	_, after, _ := strings.Cut(named.Use, flag+" ")
	name, _, _ := strings.Cut(after, " ")
	return strings.TrimRight(name, "])")
}
