package node

import (
	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/policydraft"
	"xinqiao/exchange/internal/node/host"
)

// DraftTrialMatch adds what a match against the item needs to the files of a trial's requester, whose configuration
// file is config. It signs nothing.
func DraftTrialMatch(config string, item exchange.Item, officers []host.Operator) error {
	cfg, err := host.Load(config)
	if err != nil {
		return err
	}
	return policydraft.TrialMatch(cfg, item, officers)
}
