package server

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"net/http"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
)

// message is what a person is told about one code, in one language.
type message struct {
	Title string `json:"title"`
	Hint  string `json:"hint"`
}

//go:embed problems.json
var problemsJSON string

// texts reads the messages of all codes that are not denials; denials come from
// Config.Explain.
func texts() (map[exchange.Code]map[lang.Language]message, error) {
	m := map[exchange.Code]map[lang.Language]message{}
	if err := json.Unmarshal([]byte(problemsJSON), &m); err != nil {
		return nil, fmt.Errorf("read problems.json: %w", err)
	}
	return m, nil
}

// language returns the language that the request prefers.
func language(r *http.Request) lang.Language {
	return lang.Negotiate(r.Header.Values("Accept-Language")...)
}
