package host

import (
	"time"

	"xinqiao/exchange/governance"
)

// Drafts reads the department's unsigned rules and roster from the node's files.
type Drafts struct{ Host *Host }

// RuleBook reads the rule files.
func (d Drafts) RuleBook(s governance.Standing) (governance.RuleBook, error) {
	return ReadRuleBook(d.Host.Config, "", s)
}

// Roster rereads the configuration file, because operators are edited without a restart.
func (d Drafts) Roster(s governance.Standing, now, until time.Time) (*governance.RosterSigning, error) {
	cfg := d.Host.Config
	if file := ConfigFile(cfg); file != "" {
		edited, err := Load(file)
		if err != nil {
			return nil, err
		}
		cfg.Operators = edited.Operators
	}
	return NextRoster(d.Host.ID.Engine, cfg, s, now, until)
}
