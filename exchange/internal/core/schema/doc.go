// Package schema holds records to the JSON Schema that the catalogue gives their item.
package schema
