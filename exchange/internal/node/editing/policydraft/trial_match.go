package policydraft

import (
	"cmp"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/goccy/go-yaml"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/fileedit"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/server"
	"xinqiao/policy/rule"
)

// TrialMatch lists the item under rolls in a requester's restrictions, adds the officers that it lacks, and gives its
// system "trial" the scope duty. It writes both files or neither, and signs nothing.
func TrialMatch(cfg host.Config, item exchange.Item, officers []host.Operator) error {
	own, ownErr := fileedit.Edit(filepath.Join(cfg.Rules, rule.RestrictionsFile), func(text []byte) ([]byte, error) {
		var old struct{ Rolls []exchange.Item }
		if err := yaml.Unmarshal(text, &old); err != nil {
			return nil, err
		}
		return fileedit.Set(text, []string{"rolls"}, fileedit.Sorted(append(old.Rolls, item)))
	})
	config, err := fileedit.Edit(host.ConfigFile(cfg), func(text []byte) (_ []byte, err error) {
		for _, o := range officers {
			if slices.ContainsFunc(cfg.Operators, func(known host.Operator) bool { return known.ID == o.ID }) {
				continue
			}
			entry := fileedit.Mapping{}.With("id", string(o.ID)).With("role", string(o.Role)).With("key", o.Key)
			if text, err = fileedit.EditList(text, "operators", nil, entry); err != nil {
				return nil, err
			}
		}
		i := slices.IndexFunc(cfg.Systems, func(s host.System) bool { return s.Name == "trial" })
		if i < 0 {
			return text, nil
		}
		scopes := fileedit.Sorted(append(cfg.Systems[i].Scopes, server.ScopeDuty))
		return fileedit.Set(text, []string{"systems", strconv.Itoa(i), "scopes"}, scopes)
	})
	if err := cmp.Or(ownErr, err); err != nil {
		return err
	}
	return fileedit.WriteAll([]fileedit.File{own, config}, host.ConfigFile(cfg))
}
