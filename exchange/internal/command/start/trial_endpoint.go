package start

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/command/internal/cli"
	"xinqiao/exchange/internal/command/internal/snapshot"
	"xinqiao/exchange/internal/command/internal/trial"
	"xinqiao/exchange/internal/node/editing/policydraft"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/server"
	"xinqiao/policy/rule"
)

// consentReads is the number of reads of an endpoint's consent, unless the rule permits fewer in one case.
const consentReads = 100

func newTrialEndpoint(t *trial.Trial) *cobra.Command {
	var f endpointFlags
	cmd := cli.New(&cobra.Command{
		Use:   "endpoint ITEM ID",
		Short: "Create an endpoint, and print the curl command that calls it",
		Long: `Add an endpoint for a shared item to the requester's node, and print one curl command that calls it
for a subject. An endpoint is a prepared request, which a system makes with a single call. ID is a
citizen number or a credit code. Use - to read it from standard input.

Without templates, the endpoint takes and returns plain JSON, with the fields that xinqiao trial ask
requests. A template is a file with one of your old system's JSON, form or SOAP messages, in which
placeholders replace the values: {subject} and {subject.name} in the request, and the names of
fields in the response. With --allowed, the endpoint requests only the fields that it names.
See xinqiao manual integrate/endpoints.

If the holder's rule accepts a statutory duty, that is the legal basis. Otherwise the command
registers the subject's consent, and the call names it.

Other templates give a new endpoint, so curl commands that were printed earlier keep working.`,
		Example: `  xinqiao trial endpoint my/item 990102198808080037 | sh
  xinqiao trial endpoint my/item 990102198808080037 --request in.json --allowed out.json --no-record none.json`,
		Args: cli.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error { return runTrialEndpoint(cmd, t, f, args[0], args[1]) },
	})
	f.add(cmd)
	return cmd
}

func runTrialEndpoint(cmd *cobra.Command, t *trial.Trial, f endpointFlags, itemName, id string) error {
	templates, err := f.templates(cmd)
	if err != nil {
		return err
	}
	item, err := readTrialItem(cmd, t, itemName)
	if err != nil {
		return err
	}
	q, err := endpointQuery(cmd, t, item, id, f.params, templates)
	if err != nil {
		return err
	}
	if err := requireShared(cmd, t, item); err != nil {
		return err
	}
	name, err := callerName(cmd, t, item, q.Subject, f.name, templates.Request)
	if err != nil {
		return err
	}
	requester, err := cli.LoadNode(t.Config(trial.Requester))
	if err != nil {
		return err
	}
	e := q.Endpoint(templates)
	var exists bool
	e.Name, exists = trial.NameEndpoint(e, trialEndpoints(requester))
	values, err := prepareCall(cmd, t, q, e, name)
	if err != nil {
		return err
	}
	if err := installEndpoint(cmd, t, requester, e, exists); err != nil {
		return err
	}
	curl, err := t.EndpointCurl(e, values, q.Language)
	if err != nil {
		return err
	}
	if err := explainEndpoint(cmd, t, item, q); err != nil {
		return err
	}
	return cli.WriteRaw(cmd, []byte(curl))
}

func trialEndpoints(requester host.Config) []exchange.Endpoint {
	i := slices.IndexFunc(requester.Systems, func(s host.System) bool { return s.Name == trial.System })
	if i < 0 {
		return nil
	}
	return requester.Systems[i].Endpoints
}

// prepareCall checks the endpoint, and only then registers the consent if it needs one. It returns the call's values.
func prepareCall(cmd *cobra.Command, t *trial.Trial, q trial.Query, e exchange.Endpoint,
	name string) (map[string]string, error) {
	request := q.Request()
	request.SubjectName = name
	values := trial.CallValues(request)
	values["authority"] = "0" // a consent does not exist yet
	if _, _, _, err := server.EndpointCall(trial.System, e, values); err != nil {
		return nil, cli.Exit(cli.ExitUsage, cli.Hint(refusedEndpoint(err),
			"correct the template and repeat the command; see xinqiao manual integrate/endpoints"))
	}
	if q.Statute != "" {
		return trial.CallValues(request), nil
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), cli.RetryTimeout)
	defer cancel()
	request, err := t.Authorise(ctx, q)
	request.SubjectName = name
	return trial.CallValues(request), err
}

func refusedEndpoint(cause error) error {
	return exchange.Errorf("the endpoint is refused, and nothing was changed: %w", cause)
}

// installEndpoint adds the endpoint unless it exists, and puts it into force. After a failure node.yaml is as it was.
func installEndpoint(cmd *cobra.Command, t *trial.Trial, requester host.Config, e exchange.Endpoint,
	exists bool) error {
	config := t.Config(trial.Requester)
	if exists {
		cli.Notef(cmd, "Using the endpoint %s, which is already in %s.\n", e.Name, cli.Visible(config))
		return applyTrialSystems(cmd, t, requester)
	}
	before, err := os.ReadFile(config)
	if err != nil {
		return err
	}
	entry, err := policydraft.TrialEndpoint(requester, e)
	if err != nil {
		return err
	}
	if err := applyTrialSystems(cmd, t, requester); err != nil {
		return errors.Join(refusedEndpoint(err), os.WriteFile(config, before, 0o600))
	}
	cli.Notef(cmd, "Added this endpoint to %s, under endpoints of the system trial:\n\n%s\n",
		cli.Visible(config), entry)
	return nil
}

// applyTrialSystems puts the requester's configured systems into force, with signatures if it has a signed list.
func applyTrialSystems(cmd *cobra.Command, t *trial.Trial, requester host.Config) error {
	standing, err := snapshot.Rules(cmd, requester)
	if err != nil {
		return err
	}
	if standing.Rules != nil && standing.Rules.Bundles[rule.KindSystems].Serial > 0 {
		if err := publishTrialRequester(cmd.Context(), t, "system"); err != nil {
			return err
		}
	}
	_, err = t.Run(cmd.Context(), "", "system", "reload", "--config", t.Config(trial.Requester))
	return err
}

func explainEndpoint(cmd *cobra.Command, t *trial.Trial, item trialItem, q trial.Query) error {
	curl, curlErr := t.Curl()
	url, urlErr := t.URL(trial.Requester)
	if err := cmp.Or(curlErr, urlErr); err != nil {
		return err
	}
	cli.Notef(cmd, "To fetch the OpenAPI document of the endpoints:\n  %s\n",
		curl+" "+url+"/api/v1/endpoints/openapi.json")
	switch {
	case q.Statute == "":
		cli.Notef(cmd, "The call names a consent, which permits %d calls for this subject and case within 30 days. "+
			"For a new consent, repeat this command.\n", q.Reads)
	case item.perCase > 0:
		cli.Notef(cmd, "The node registers a statutory duty for each call, so the call works for any subject. "+
			"The holder's rule permits %d calls for one subject in one case; for more, change the case number.\n",
			item.perCase)
	default:
		cli.Notef(cmd, "The node registers a statutory duty for each call, so the call works for any subject.\n")
	}
	return nil
}
