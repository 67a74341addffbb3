package node

import (
	"xinqiao/exchange"
	"xinqiao/exchange/internal/node/editing/policydraft"
)

// TrialMatter is a matter for a trial; its Draft method adds what the matter needs to the trial's files.
type TrialMatter = policydraft.TrialMatter

// DraftTrialMatch adds what a match against the item needs to the files of a trial's requester, whose configuration
// file is config. It signs nothing.
func DraftTrialMatch(config string, item exchange.Item, officers []Operator) error {
	cfg, err := Load(config)
	if err != nil {
		return err
	}
	return policydraft.TrialMatch(cfg, item, officers)
}

// DraftTrialEndpoint adds an endpoint to the configuration of a trial's requester, and returns the endpoint's YAML. It
// signs nothing.
func DraftTrialEndpoint(requester Config, e exchange.Endpoint) (string, error) {
	return policydraft.TrialEndpoint(requester, e)
}
