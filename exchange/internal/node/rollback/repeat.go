package rollback

import (
	_ "embed"
	"encoding/json"
	"fmt"

	"xinqiao/exchange/lang"
)

// repeatFile is generated from a running node's lifecycle.Registry, because the command restore runs without a node.
//
//go:embed repeat.json
var repeatFile []byte

// A Repetition is what people have to do again for one group of records.
type Repetition struct{ Name, Repeat lang.Text }

// Repetitions lists what has to be done again after a restore, although no ledger entry shows it.
func Repetitions() (list []Repetition, err error) {
	if err := json.Unmarshal(repeatFile, &list); err != nil {
		return nil, fmt.Errorf("read the list of what to repeat: %w", err)
	}
	return list, nil
}
