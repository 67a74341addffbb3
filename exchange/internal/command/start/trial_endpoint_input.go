package start

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/fileio"
	"xinqiao/exchange/internal/command/internal/trial"
)

// standInName is sent for a subject of whom the holder has no record, because the request template needs a name.
const standInName = "测试"

// endpointFlags are the flags of trial endpoint.
type endpointFlags struct {
	request, allowed, noRecord, fault string // files
	errorAt, encoding, name           string
	params                            []string
}

func (f *endpointFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.SortFlags = false
	flags.StringVar(&f.request, "request", "", "`file` with the template of the request")
	flags.StringVar(&f.allowed, "allowed", "", "`file` with the template of a response that has a record")
	flags.StringVar(&f.noRecord, "no-record", "", "`file` with the template of the response if there is no record")
	flags.StringVar(&f.fault, "error", "", "`file` with the template of a denial or an error")
	flags.StringVar(&f.errorAt, "error-at", "", "`path` of the value by which the caller recognises an error, as /code")
	flags.StringVar(&f.encoding, "encoding", "", "encoding of the messages: utf-8, gbk or gb18030 (default: utf-8)")
	flags.StringVar(&f.name, "name", "", "the subject's name in the call (default: the one in the holder's file)")
	flags.StringArrayVar(&f.params, "param", nil,
		"parameter of every request, as year=2025 or months=2024-01/2025-12; repeatable")
}

// templates returns an endpoint that has only its templates and their settings.
func (f endpointFlags) templates(cmd *cobra.Command) (e exchange.Endpoint, err error) {
	if (f.allowed == "") != (f.noRecord == "") || f.allowed == "" && f.fault != "" {
		return e, cli.Usagef(cmd, "templates of responses need both --allowed and --no-record")
	}
	e = exchange.Endpoint{ErrorAt: f.errorAt, Encoding: strings.ToLower(f.encoding)}
	texts := []*string{&e.Request, &e.Allowed, &e.NoRecord, &e.Error}
	for i, path := range []string{f.request, f.allowed, f.noRecord, f.fault} {
		if path == "" {
			continue
		}
		if *texts[i], err = fileio.ParseFile(path, fileio.ReadSmall, trial.DecodeTemplate); err != nil {
			return e, err
		}
		if *texts[i] == "" {
			return e, cli.Usagef(cmd, "the template %s is empty", path)
		}
	}
	return e, nil
}

// endpointQuery is trialQuery with the fields and the legal basis that suit an endpoint with these templates.
func endpointQuery(cmd *cobra.Command, t *trial.Trial, item trialItem, id string, params []string,
	templates exchange.Endpoint) (trial.Query, error) {
	q, err := trialQuery(cmd, t, item, id, params)
	if err != nil {
		return q, err
	}
	// Under a duty, one call is all that a caller needs, so it is preferred unless the message names a consent.
	if slices.Contains(item.bases, exchange.BasisStatutoryDuty) && strings.Contains(item.statute, " ") &&
		!trial.HasPlaceholder(templates.Request, "authority") {
		q.Statute = item.statute
	}
	q.Reads = cmp.Or(min(item.perCase, consentReads), consentReads)
	if templates.Allowed == "" || len(q.Views) == 0 {
		return q, nil
	}
	if q.Views, err = namedViews(q.Views, templates.Allowed); err != nil {
		return q, err
	}
	return q, checkRowsFit(item, q.Views, templates.Allowed)
}

// checkRowsFit refuses a template without any place for the rows of a list. The node would find that out only after it
// has read the subject's data.
func checkRowsFit(item trialItem, views []exchange.View, template string) error {
	inRows := func(v exchange.View) bool { return !v.IsTotal() && trial.HasPlaceholder(template, string(v.Field)) }
	if item.Rows == nil || !slices.ContainsFunc(views, inRows) ||
		strings.Contains(template, "[") || strings.Contains(template, "xq-repeat") {
		return nil
	}
	return cli.Exit(cli.ExitUsage, cli.Hint(
		exchange.Errorf("%s is a list, but the template of --allowed has no part that repeats for each row", item.Item),
		`in JSON, put the row's fields in an array; in XML, give the row's element the attribute xq-repeat="rows"`))
}

// namedViews returns the views whose fields a template names. Without any, the caller only learns whether there is a
// record, for which exists discloses the least.
func namedViews(views []exchange.View, template string) (named []exchange.View, err error) {
	var names []string
	for i, f := range trial.EndpointFields(views) {
		names = append(names, string(cmp.Or(f.As, f.Field)))
		if trial.HasPlaceholder(template, names[i]) {
			named = append(named, views[i])
		}
	}
	known := slices.Concat(names, []string{"subject", "operator", "case", "authority", "supervisor"})
	for _, name := range trial.Placeholders(template) {
		if !strings.Contains(name, ".") && !slices.Contains(known, name) {
			return nil, cli.Exit(cli.ExitUsage, exchange.Errorf("the template of --allowed has {%s}, which is not a field "+
				"that the requester may read; those fields are: %s", name, strings.Join(names, ", ")))
		}
	}
	if len(named) == 0 {
		named = []exchange.View{{Field: views[0].Field, Mode: exchange.Exists}}
	}
	return named, nil
}

// callerName returns the subject's name that the call states, if it states one. given is the flag's.
func callerName(cmd *cobra.Command, t *trial.Trial, item trialItem, subject exchange.Subject,
	given, request string) (string, error) {
	needed := trial.HasPlaceholder(request, "subject.name")
	switch {
	case !needed && given == "":
		return "", nil
	case !needed && request != "":
		return "", cli.Usagef(cmd, "--name needs {subject.name} in the template of --request")
	case item.NameField == "" && item.Rows != nil:
		return "", cli.Hint(exchange.Errorf("%s is a list, and a list cannot check names", item.Item),
			"to accept the name unchecked, write {echo.name} in place of {subject.name}, and omit --name")
	case item.NameField == "":
		return "", cli.Hint(exchange.Errorf("%s cannot check names, because it has no nameField", item.Item),
			"repeat xinqiao item add with --replace --name-column COLUMN, and then xinqiao trial share; "+
				"or, to accept the name unchecked, write {echo.name} in place of {subject.name}")
	case given != "":
		return given, nil
	}
	holder, err := cli.LoadNode(t.Config(item.host))
	if err != nil {
		return "", err
	}
	name, err := trial.SubjectName(holder, item.CatalogueItem, subject)
	if err != nil {
		return "", cli.Hint(exchange.Errorf("cannot look up the subject's name: %w", err), "give the name with --name")
	}
	if name == "" {
		cli.Notef(cmd, "The holder's file has no name for this subject, so the call uses %s. See --name.\n",
			standInName)
	}
	return cmp.Or(name, standInName), nil
}
