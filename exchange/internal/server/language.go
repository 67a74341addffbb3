package server

import (
	"embed"
	"net/http"

	"xinqiao/exchange/lang"
)

// The catalogue in i18n/codes has a title and a hint for each code. Those of denials come from Config.Explain.
//
//go:embed i18n
var i18n embed.FS

var messages = lang.Load(i18n)

// language returns the language that the request prefers.
func language(r *http.Request) lang.Language {
	return lang.Negotiate(r.Header.Values("Accept-Language")...)
}
