package node

import "xinqiao/exchange/internal/node/editing/policydraft"

// EditOperators prepares a change to the operators in a configuration file. edit gets them with their paths as they
// are written, and returns the new list. write stores the result, unless the file has changed meanwhile.
func EditOperators(path string, edit func([]Operator) ([]Operator, error)) (write func() error, err error) {
	return policydraft.EditOperators(path, edit)
}
