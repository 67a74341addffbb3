package sources

import (
	"testing"

	"xinqiao/crypto/gm"
	"xinqiao/exchange/internal/core/strictyaml"
	"xinqiao/exchange/internal/supply/source/department"
)

func TestConcurrencyIsNoPartOfAContract(t *testing.T) {
	t.Parallel()
	contract := func(more string) gm.Digest {
		var configs map[string]department.Config
		if err := strictyaml.Decode([]byte("db: {database: {queries: {a/b: {about: person"+more+"}}}}"),
			&configs); err != nil {
			t.Fatal(err)
		}
		all, err := readMappings(gm.Emmansun(), configs)
		if err != nil {
			t.Fatal(err)
		}
		return all["a/b"].contract
	}
	if plain := contract(""); plain != contract(", concurrency: {running: 9}") || plain == contract(", zone: UTC") {
		t.Error("want only the zone to change the contract")
	}
}
