package sources

import (
	"fmt"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/loads"
)

func (s loadSources) Provisions(item exchange.Item, contract gm.Digest) (loads.Provisions, bool) {
	m := s.set.mappings()[item]
	return m.provisions, m.contract == contract
}

// provisionsOf takes an item's settings apart.
func provisionsOf(settings any) (p loads.Provisions, err error) {
	text, err := yaml.Marshal(settings)
	var tree any
	if err == nil {
		err = yaml.Unmarshal(text, &tree)
	}
	addProvisions(&p, "", tree)
	slices.Sort(p.All)
	slices.Sort(p.Limits)
	return p, err
}

func addProvisions(p *loads.Provisions, path string, value any) {
	name := path[strings.LastIndex(path, ".")+1:]
	if path == "file" || name == "unconfirmed" || name == "confirmed" { // they decide nothing about the data
		return
	}
	switch name {
	case "in_force", "household_in_force", "max_age_days", "months": // any value limits more than none
		if !slices.Contains(p.Limits, path) {
			p.All = append(p.All, path)
			p.Limits = append(p.Limits, path)
		}
	}
	switch v := value.(type) {
	case map[string]any:
		for key, inner := range v {
			addProvisions(p, strings.TrimPrefix(path+"."+key, "."), inner)
		}
	case []any:
		for _, element := range v {
			addProvisions(p, path, element)
		}
	default:
		provision := fmt.Sprintf("%s=%v", path, v)
		p.All = append(p.All, provision)
		if slices.Contains([]string{"not_in_force", "household_not_in_force", "no_value", "groups"}, name) {
			p.Limits = append(p.Limits, provision)
		}
	}
}
