package matching

import (
	"cmp"
	"path"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/console/web"
	"xinqiao/exchange/internal/core/webui"
	"xinqiao/exchange/matches"
)

// explain gives a text and a field to an error of the service. The fields are named as in matches.Form.
func (r clerk) explain(err error) error {
	if err == nil {
		return nil
	}
	e := exchange.AsError(err)
	switch field := path.Base(e.Pointer); {
	case (field == "file" || field == "inForce") && e.Key != nil:
		return web.Invalid(field, "match.unusable", r.backend.Translate(e.Key))
	case r.Optional("match.error."+field) != "":
		return web.Invalid(field, "match.error."+field)
	case e.Kind == exchange.Denied:
		return webui.Refuse(e.Kind, "", "match.refused", r.Denial(e.Code))
	case e.Kind == exchange.Expired:
		return webui.Refuse(e.Kind, "", "match.expired")
	case e.Kind == exchange.Conflict:
		return web.Conflict("match.conflict")
	case e.Kind == exchange.Invalid:
		return r.Untranslated("match.invalid", err)
	}
	return err
}

// An explanation says why a match or its confirmation has stopped, or is waiting.
type explanation struct {
	Code         exchange.Code
	Text, Remedy string
}

func (r clerk) describe(p *matches.Problem, running bool) (list []explanation) {
	if p == nil {
		return nil
	}
	for _, reason := range p.Reasons {
		text, _, remedy := r.Explain(reason.Code, string(r.Lang))
		list = append(list, explanation{reason.Code, text, remedy})
	}
	if list != nil {
		return list
	}
	why := explanation{Code: p.Code, Text: r.Optional("match.problem." + string(p.Code))}
	if why.Text == "" && strings.HasPrefix(string(p.Code), "XQ-DENY-") {
		why.Text, _, why.Remedy = r.Explain(p.Code, string(r.Lang))
	}
	why.Text = cmp.Or(why.Text, r.T("match.problem"))
	if running {
		why.Remedy = r.T("match.retrying")
	}
	return []explanation{why}
}
