package apiform

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/core/normalize"
)

// ParseParams reads the values of --param.
func ParseParams(flags []string) (exchange.Params, error) {
	params := exchange.Params{}
	for _, flag := range flags {
		name, value, ok := strings.Cut(flag, "=")
		if _, twice := params[name]; !ok || twice {
			return nil, exchange.Errorf("--param %q: want NAME=VALUE, and each name once", flag)
		}
		params[name] = value
	}
	if err := params.Check(); err != nil {
		return nil, exchange.Errorf("--param: %s: %s", err.Msg, err.Hint)
	}
	return params, nil
}

// itemParams reads ITEM:NAME=VALUE into the params of a legal basis.
func itemParams() cli.Parser {
	return func(_ *cobra.Command, given []string) (any, error) {
		flags := map[string][]string{}
		for _, text := range given {
			item, param, ok := strings.Cut(text, ":")
			if !ok {
				return nil, exchange.Errorf("%q: want ITEM:NAME=VALUE", text)
			}
			flags[item] = append(flags[item], param)
		}
		all := map[string]exchange.Params{}
		for item, list := range flags {
			var err error
			if all[item], err = ParseParams(list); err != nil {
				return nil, err
			}
		}
		return all, nil
	}
}

// Each reads every use of a repeatable flag.
func Each[T any](parse func(string) (T, error)) cli.Parser {
	return func(_ *cobra.Command, values []string) (any, error) {
		list := make([]T, len(values))
		for i, text := range values {
			var err error
			if list[i], err = parse(text); err != nil {
				return nil, err
			}
		}
		return list, nil
	}
}

// once is a reading of what is said no more than once.
func once(read func(cmd *cobra.Command, text string) (any, error)) cli.Parser {
	return func(cmd *cobra.Command, said []string) (any, error) {
		if len(said) > 1 {
			return nil, errors.New("the flag may be given only once")
		}
		return read(cmd, said[0])
	}
}

// Text reads one string.
func Text() cli.Parser {
	return once(func(_ *cobra.Command, text string) (any, error) { return text, nil })
}

// Texts reads a repeatable string.
func Texts() cli.Parser {
	return func(_ *cobra.Command, said []string) (any, error) { return said, nil }
}

// Number reads one unsigned number.
func Number() cli.Parser {
	return once(func(_ *cobra.Command, text string) (any, error) {
		n, err := strconv.ParseUint(text, 10, 32)
		if err != nil {
			err = exchange.Errorf("%q is not a number", text)
		}
		return n, err
	})
}

// YesOrNo reads yes or no as a Boolean.
func YesOrNo() cli.Parser {
	return once(func(_ *cobra.Command, text string) (any, error) {
		if text != "yes" && text != "no" {
			return nil, exchange.Errorf("%q: want yes or no", text)
		}
		return text == "yes", nil
	})
}

// Time reads a time, or how long from now.
func Time() cli.Parser {
	return once(func(_ *cobra.Command, text string) (any, error) {
		if at, err := time.Parse(time.RFC3339, text); err == nil {
			return at, nil
		}
		if n, err := strconv.ParseUint(strings.TrimSuffix(text, "d"), 10, 16); err == nil && strings.HasSuffix(text, "d") {
			return time.Now().Add(time.Duration(n) * 24 * time.Hour).UTC().Truncate(time.Second), nil
		}
		long, err := time.ParseDuration(text)
		if err != nil {
			return nil, exchange.Errorf("%q is neither a time (2027-01-31T18:00:00+08:00) nor a duration (2h, 30d)",
				text)
		}
		return time.Now().Add(long).UTC().Truncate(time.Second), nil
	})
}

// Parts reads what has several members, with a colon between them. The last ones may be missing, down to
// as many as needed.
func Parts(text string, needed int, names ...string) (map[string]string, error) {
	given := strings.SplitN(text, ":", len(names))
	if len(given) < needed {
		return nil, exchange.Errorf("%q: want %s", text, strings.ToUpper(strings.Join(names[:needed], ":")))
	}
	one := map[string]string{}
	for i, part := range given {
		one[names[i]] = part
	}
	return one, nil
}

// parseView reads ITEM:FIELD, which shows the value unless a mode follows.
func parseView(text string) (map[string]string, error) {
	view, err := Parts(text, 2, "item", "field", "mode", "predicate")
	if err == nil {
		view["mode"] = cmp.Or(view["mode"], exchange.Value.String())
	}
	return view, err
}

// Hashes reads files of which the node only gets to know the SM3. Nobody could tell later that there was
// nothing in one: a scan that has failed, or standard input that another flag has read.
func Hashes() cli.Parser {
	return func(cmd *cobra.Command, said []string) (any, error) {
		return Each(func(path string) (string, error) { return hashEvidence(cmd, path) })(cmd, said)
	}
}

func hashEvidence(cmd *cobra.Command, path string) (string, error) {
	hash, err := fileio.HashFile(cmd, path)
	if err == nil && hash == fmt.Sprintf("%x", gm.Emmansun().Sum(nil)) {
		err = exchange.Errorf("evidence file %s is empty", path)
	}
	return hash, err
}

// Subject reads somebody's identifier from a file, so that it stands in no command line or shell history.
func Subject() cli.Parser {
	return once(func(cmd *cobra.Command, path string) (any, error) {
		id, err := fileio.ReadSubject(cmd, path)
		return TypedSubject(id), err
	})
}

// TypedSubject reads a person's identifier as normalize.ParseSubject does. The node, which knows its population,
// extends a 15-digit number.
func TypedSubject(text string) exchange.Subject {
	return normalize.ParseSubject(text, exchange.Synthetic)
}

// whomItIsAbout is Subject, who may be an organisation.
func whomItIsAbout() cli.Parser {
	read := Subject()
	return func(cmd *cobra.Command, said []string) (any, error) {
		subject, err := read(cmd, said)
		if s, ok := subject.(exchange.Subject); ok && cmd.Flag(cli.OrganisationFlag).Changed {
			s.Kind = exchange.Organisation
			subject = s
		}
		return subject, err
	}
}
