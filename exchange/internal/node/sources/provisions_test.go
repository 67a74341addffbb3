package sources

import (
	"slices"
	"testing"

	"github.com/goccy/go-yaml"

	"xinqiao/exchange/internal/supply/source/export"
)

func TestProvisionsOfAContract(t *testing.T) {
	t.Parallel()
	var table export.Table
	err := yaml.Unmarshal([]byte(`{about: person, file: a.csv, subject: id, fields: {rent: 租金}, contract: {columns: {
  state: {confirmed: true, in_force: [kept, paused], not_in_force: [void], unconfirmed: [new]}}}}`), &table)
	if err != nil {
		t.Fatal(err)
	}
	const state = "contract.columns.state."
	limits := []string{state + "in_force", state + "not_in_force=void"}
	all := []string{"about=person", state + "in_force", state + "in_force=kept", state + "in_force=paused",
		state + "not_in_force=void", "fields.rent=租金", "subject=id"}
	if got, err := provisionsOf(table); err != nil || !slices.Equal(got.All, all) || !slices.Equal(got.Limits, limits) {
		t.Errorf("got %q, %v", got, err)
	}
}
