package department

import (
	"errors"
	"fmt"
	"time"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/database"
	"xinqiao/exchange/internal/supply/source/export"
	"xinqiao/exchange/internal/supply/source/service"
)

// Config configures one of the department's own systems: exactly one kind, and the settings that all kinds share.
// A new kind gets a field here, and a case in Config.kind, Sources.open and Config.AllowsPlaintext.
type Config struct {
	// Within bounds a lookup, waiting included: 5s when left out, 10s at most.
	Within   time.Duration    `yaml:"within,omitempty"`
	Database *database.Config `yaml:"database,omitempty"`
	Service  *service.Config  `yaml:"service,omitempty"`
	Tables   *export.Config   `yaml:"tables,omitempty"`
}

// Only returns the configuration of an export's or a database's item without the source's other items. It reports false
// if the source has no such item.
func (c Config) Only(item exchange.Item) (Config, bool) {
	switch {
	case c.Tables != nil && c.Tables.Items[item].About != "":
		c.Tables = new(*c.Tables)
		c.Tables.Items = map[exchange.Item]export.Table{item: c.Tables.Items[item]}
	case c.Database != nil && c.Database.Queries[item].About != "":
		c.Database = new(*c.Database)
		c.Database.Queries = map[exchange.Item]database.Query{item: c.Database.Queries[item]}
	default:
		return Config{}, false
	}
	return c, true
}

func (c Config) kind() (source.Kind, error) {
	var found []source.Kind
	listed := false // an empty list declares a connection to which items are added later
	if c.Database != nil {
		found, listed = append(found, c.Database), c.Database.Queries != nil
	}
	if c.Service != nil {
		found, listed = append(found, c.Service), c.Service.Items != nil
	}
	if c.Tables != nil {
		found, listed = append(found, c.Tables), c.Tables.Items != nil
	}
	switch {
	case len(found) != 1:
		return nil, errors.New("a source is one of database, service and tables")
	case !listed:
		return nil, errors.New("it has no item")
	case c.Within < 0 || c.Within > source.MaxWithin:
		return nil, fmt.Errorf("within is not between 0s and %v", source.MaxWithin)
	}
	return found[0], nil
}

// open opens a source whose kind has been checked. It connects to nothing yet. items are the source's, without those
// that are tables.
func (d *Sources) open(c Config, o source.Office, items []*source.Mapping) (source.Finder, error) {
	switch {
	case c.Database != nil:
		return c.Database.Open(o, items, d.Logins)
	case c.Service != nil:
		return c.Service.Open(o, items)
	}
	return c.Tables.Open(o, items, d.IndexCache)
}

// Check reports what can be seen to be wrong without the catalogue.
func (c Config) Check() error {
	k, err := c.kind()
	if err != nil {
		return err
	}
	for item, spec := range k.Specs() {
		if err := spec.Check(); err != nil {
			return fmt.Errorf("%s: %w", item, err)
		}
	}
	return nil
}

// Files returns where the configuration names files, by the name of the key.
func (c Config) Files() map[string]*string {
	k, err := c.kind()
	if err != nil {
		return nil
	}
	return k.Files()
}

// AllowsPlaintext reports whether the source may be reached without TLS. A database URL that cannot be read counts too.
func (c Config) AllowsPlaintext() bool {
	if c.Database != nil {
		return c.Database.AllowsPlaintext()
	}
	return c.Service != nil && c.Service.PlainHTTP
}
