package command

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/ledger"
)

// completable has the shell complete, in all commands, what is one of a few words, and departments and
// items as a node knows them. Anything else stays a file's name.
func completable(root *cobra.Command) {
	words, args := flagValues(), closedArgs()
	var walk func(cmd *cobra.Command)
	walk = func(cmd *cobra.Command) {
		path := strings.TrimPrefix(cmd.CommandPath(), root.Name()+" ")
		offer := func(f *pflag.Flag) {
			known, ok := words[path+" --"+f.Name]
			if !ok {
				known, ok = words["--"+f.Name]
			}
			if ok {
				must(cmd.RegisterFlagCompletionFunc(f.Name, complete(known)))
			}
		}
		cmd.LocalNonPersistentFlags().VisitAll(offer)
		cmd.PersistentFlags().VisitAll(offer)
		if list, ok := args[path]; ok {
			cmd.ValidArgsFunction = func(cmd *cobra.Command, before []string, typed string) ([]string, cobra.ShellCompDirective) {
				if len(before) >= len(list) {
					return nil, cobra.ShellCompDirectiveNoFileComp
				}
				return complete(list[len(before)])(cmd, before, typed)
			}
		}
		for _, sub := range cmd.Commands() {
			walk(sub)
		}
	}
	walk(root)
}

func must(err error) {
	if err != nil {
		panic(err) // the flag is there, and is met once
	}
}

// offered are the words that can stand somewhere.
type offered func(cmd *cobra.Command) []string

func complete(known offered) cobra.CompletionFunc {
	return func(cmd *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
		return slices.DeleteFunc(known(cmd), func(word string) bool { return !strings.HasPrefix(word, typed) }), cobra.ShellCompDirectiveNoFileComp
	}
}

// anyOf offers a fixed list of words.
func anyOf[T any](list ...T) offered {
	var words []string
	for _, w := range list {
		words = append(words, fmt.Sprint(w))
	}
	return func(*cobra.Command) []string { return slices.Clone(words) }
}

// flagValues are what can follow a flag, in one command or in all.
func flagValues() map[string]offered {
	return map[string]offered{
		"--output": anyOf("table", "json"), "--lang": anyOf("zh", "en"),
		"--outcome": anyOf(exchange.Allowed, exchange.NoRecord, exchange.Refused),
		"--how":     anyOf(exchange.Destroyed, exchange.Anonymised, exchange.Archived), "--given": anyOf("yes", "no"),
		"--role":    anyOf(exchange.OwnerAdmin, exchange.SecurityAdmin, exchange.SystemAdmin, exchange.AuditAdmin),
		"--engine":  anyOf("auto", "tjfoc"),
		"--kinship": anyOf(exchange.Kinships()...), "--minors-view": anyOf(exchange.MinorsViews()...),
		"--channel":           anyOf("window", "authenticated", "sms", "post"),
		"pki revoke --reason": anyOf(cert.Reasons()...), "ledger erase --reason": anyOf(ledger.EraseReasons()...),
		"notice defer --reason": anyOf(exchange.Confidentiality, exchange.ObstructsDuty),
		"--department":          departments, "--dept": departments, "--provider": departments, "--holder": departments, "--lost": departments,
		"--item": items, "--view": items, "--object": items, "--lift": items,
	}
}

// closedArgs are what a command's arguments can be, one after the other.
func closedArgs() map[string][]offered {
	nothing := anyOf[string]()
	return map[string][]offered{
		"emergency review": {nothing, anyOf("justified", "unjustified", "lifted")}, "correction answer": {nothing,
			anyOf(exchange.CorrectionDone, exchange.CorrectionKept, exchange.CorrectionVoid, "confirmed")},
		"call": {anyOf("GET", "POST", "DELETE")}, "member set": {departments}, "member withdraw": {departments},
		"catalogue review": {departments},
		"catalogue list":   {departments}, "catalogue show": {items}, "catalogue schema": {items},
	}
}

// A shell waits no longer for a node than this.
const completeWithin = 2 * time.Second

func departments(cmd *cobra.Command) (names []string) {
	for _, i := range catalogued(cmd) {
		names = append(names, string(i.Holder))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func items(cmd *cobra.Command) (names []string) {
	for _, i := range catalogued(cmd) {
		names = append(names, string(i.Item))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// catalogued is the catalogue as the node knows it that the flags typed so far name, or none.
func catalogued(cmd *cobra.Command) (list []exchange.CatalogueItem) {
	ctx, cancel := context.WithTimeout(cmd.Context(), completeWithin)
	defer cancel()
	if c, err := cli.Client(cmd); err == nil {
		list, _ = c.Catalogue(ctx, "") // a shell has no place for an error
		return list
	}
	cmd.SetContext(ctx)
	s, err := snapshot.Catalogue(cmd)
	if err != nil {
		return nil
	}
	for _, e := range s.Catalogue.Items {
		list = append(list, e.CatalogueItem)
	}
	return list
}
