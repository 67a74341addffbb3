package citizen

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"xinqiao/exchange/client"
	"xinqiao/exchange/internal/command/internal/apiform"
	"xinqiao/exchange/internal/command/internal/cli"
)

// newEmergencyDeclare returns `xinqiao emergency declare`.
func newEmergencyDeclare() *cobra.Command {
	return cli.APICommand{Use: "declare", Short: "Declare emergency access to one person's records",
		Long: `Declare an emergency (应急访问, PIPL Art. 13(1)(4)) when a risk to life, health or property leaves no
time for consent. It needs two operators on the roster and covers one person for at most four
hours. All departments see it immediately, and one reviews it. Use the printed ID in the authority
field of requests.` + apiform.SubjectHelp,
		Example: `  xinqiao emergency declare --provider minzheng --subject-file - --matter 000725001000 --case ZJ-1 --purpose housing-eligibility \
    --view civil/marriage-record:spouse_name --incident 120-1 --reason next-of-kin --officer op-1 --second op-2`,
		Method: http.MethodPost, Path: "/api/v1/emergencies",
		Fields: append(apiform.ScopeFields("2h", "1"),
			apiform.TextField("incident", "this department's incident `number`"),
			apiform.TextField("reason", "`code` defined by this department"),
			apiform.TextField("officer", "roster ID of the declaring `operator`"),
			apiform.TextField("second", "roster ID of a second `operator` who approves")),
	}.Command()
}

// noticed are the members of a consent on which the text depends that somebody is shown before.
func noticed() []string {
	return []string{"provider", "subject", "matter", "case", "purposes", "views", "notAfter", "maxReads", "template",
		"params", "periodic"}
}

// nameNotice has a consent name the text that xinqiao consent notice prints for it.
func nameNotice(ctx context.Context, c *client.Client, form map[string]any) error {
	if _, there := form["notice"]; there {
		return nil
	}
	covers := map[string]any{}
	for _, name := range noticed() {
		if value, there := form[name]; there {
			covers[name] = value
		}
	}
	delete(form, "template")
	body, err := json.Marshal(covers)
	if err != nil {
		return err
	}
	answer, _, err := c.Send(ctx, http.MethodPost, cli.NoticePath, client.NewKey(), body)
	if err != nil {
		return err
	}
	answer, err = cli.JSONField(answer, "notice")
	form["notice"] = json.RawMessage(answer)
	return err
}

// consentOperations are what an officer does about consents at a window.
func consentOperations() []*cobra.Command {
	officers := apiform.WitnessesField("officers")
	officer := apiform.TextField("officer", "roster ID of the witnessing `operator`")
	evidence := apiform.EvidenceField("evidence")
	asked := []cli.Field{
		apiform.ProviderField(),
		apiform.SubjectField(),
		cli.NewField("purpose", "purpose `code` from the baseline; repeatable", "purposes", apiform.Texts()),
	}
	template := apiform.TextField("template", "`name` of a custom notice template (notices in node.yaml)")
	return cli.APICommands([]cli.APICommand{
		{Use: "notice", Short: "Print the notice to show before taking consent",
			Long: `Print the consent notice: requester, holder, data, purpose, retention period and how to withdraw.
--form also accepts a complete consent, in the format of xinqiao consent give.` + apiform.SubjectHelp,
			Example: `  xinqiao consent notice --provider minzheng --subject-file - --matter 000725001000 --case ZJ-1 --purpose housing-eligibility \
    --view civil/marriage-record:marital_status --lang en`,
			Method: http.MethodPost, Path: cli.NoticePath, Text: "text",
			Fields: append(apiform.ScopeFields("30d", "1"), template, apiform.PeriodicField()),
			Finish: func(_ context.Context, _ *client.Client, form map[string]any) error {
				maps.DeleteFunc(form, func(name string, _ any) bool { return !slices.Contains(noticed(), name) })
				return nil
			}},
		{Use: "register", Short: "Register a consent given at a service counter",
			Long: `Register a consent (同意) witnessed by two officers. First show the person the output of xinqiao
consent notice with the same flags and --lang, because the consent refers to that text.

A guardian consents for a child (--guardian-file). For an agent or an organisation's
representative, set the agent or representative field with --form. Use the printed ID in the
authority field of requests.` + apiform.SubjectHelp,
			Example: `  xinqiao consent register --provider minzheng --subject-file - --matter 000725001000 --case ZJ-1 --purpose housing-eligibility \
    --view civil/marriage-record:marital_status --evidence signed.pdf --officer op-1 --officer op-2`,
			Method: http.MethodPost, Path: "/api/v1/authorities",
			Fields: append(apiform.ScopeFields("30d", "1"), officers, evidence,
				template, apiform.PeriodicField(),
				apiform.TextField("channel",
					"consent `channel`: window (service counter) or authenticated (self-service login)").Default("window"),
				cli.NewField("guardian-file", "`file` with the identity number of the consenting guardian",
					"guardian.subject", apiform.Subject()),
				cli.NewField("guardian-evidence", "`file` that proves guardianship; repeatable", "guardian.evidence",
					apiform.Hashes()),
				cli.NewField("minors-view", "`view` of a child aged 8 or over: agrees, objects or unable",
					"guardian.minorsView", apiform.Text())),
			Finish: nameNotice},
		{Use: "deceased", Short: "Register a close relative's request for a deceased person's records",
			Long: `Register a close relative's application for a deceased person's records, made in their own lawful
interest (PIPL Art. 49). --subject-file identifies the deceased. Use the printed ID in the
authority field of requests; the holder must confirm it first.` + apiform.SubjectHelp,
			Example: `  xinqiao consent deceased --provider minzheng --subject-file who --matter 000725001000 --case ZJ-1 --purpose inheritance --view civil/marriage-record:spouse_name \
    --relative-file relative --kinship child --kinship-evidence register.pdf --interest inheritance --evidence death.pdf --evidence application.pdf --officer op-1 --officer op-2`,
			Method: http.MethodPost, Path: "/api/v1/deceased",
			Fields: append(apiform.ScopeFields("30d", "1"), officers, evidence,
				cli.NewField("relative-file", "`file` with the relative's identity number", "relative.subject",
					apiform.Subject()),
				cli.NewField("kinship-evidence", "`file` that proves kinship; repeatable", "relative.evidence",
					apiform.Hashes()),
				apiform.TextField("kinship", "`relation` to the deceased: spouse, parent, child, …"),
				apiform.TextField("interest", "`code` of the lawful interest, defined by this department"))},
		{Use: "narrow ID", Short: "Reduce the scope of a consent",
			Long: `Reduce a consent's purposes, fields, disclosure modes, read limit or validity. Its ID and
unspecified settings stay the same. The reduced scope applies as soon as the command returns. The
witness given by --officer is recorded.`,
			Example: "  xinqiao consent narrow 0123456789abcdef0123456789abcdef --officer op-0417 --view civil/marriage-record:marital_status:exists --until 7d",
			Method:  http.MethodPost, Path: "/api/v1/authorities/{id}/narrowing",
			Fields: append(apiform.ExtentFields("", ""), officer)},
		{Use: "show ID", Short: "Show the status of a consent, duty or emergency",
			Example: "  xinqiao consent show 0123456789abcdef0123456789abcdef", Method: http.MethodGet,
			Path: "/api/v1/authorities/{id}"},
		{Use: "receipt ID", Short: "Print the receipt for a consent or its withdrawal",
			Long: `Print a receipt in Chinese and English with the recipient, data, purpose, expiry, withdrawal
instructions and ledger position. It does not identify the person.`,
			Example: "  xinqiao consent receipt 0123456789abcdef0123456789abcdef | lp", Method: http.MethodGet,
			Path: "/api/v1/authorities/{id}/receipt"},
		{Use: "refused", Short: "Record a refusal to consent",
			Long: `Record a refusal. To prevent repeated asking, this department cannot register the person's consent
for the same purposes and provider for 30 days.` + apiform.SubjectHelp,
			Example: "  xinqiao consent refused --provider minzheng --subject-file - --purpose housing-eligibility",
			Method:  http.MethodPost, Path: "/api/v1/refusals", Fields: asked},
		{Use: "may-ask", Short: "Check whether a person may be asked for consent",
			Long:    `Print the end of the waiting period after a person's refusal, or nothing if they may be asked.` + apiform.SubjectHelp,
			Example: "  xinqiao consent may-ask --provider minzheng --subject-file - --purpose housing-eligibility",
			Method:  http.MethodPost, Path: "/api/v1/refusals/search", Fields: asked},
		{Use: "agrees", Short: "Record that a person has retracted a refusal",
			Long: `Record that a person has voluntarily retracted a refusal, so that their consent can be registered
within the 30 days. The witness given by --officer is recorded.` + apiform.SubjectHelp,
			Example: "  xinqiao consent agrees --provider minzheng --subject-file - --purpose housing-eligibility --officer op-1", Method: http.MethodPost, Path: "/api/v1/refusals/end",
			Fields: append(slices.Clone(asked), officer)},
	})
}

// noticeOperations are what a system that tells people does, by hand.
func noticeOperations() []*cobra.Command {
	page := []cli.Field{apiform.CursorField(),
		apiform.LimitField()}
	channel := apiform.TextField("channel", "channel `code` defined by this department, such as sms")
	return cli.APICommands([]cli.APICommand{
		{Use: "due", Short: "List due notices with their recipients and text",
			Example: "  xinqiao notice due", Method: http.MethodGet, Path: "/api/v1/notices", Fields: page},
		{Use: "deliver EXCHANGE", Short: "Record that a notice was delivered",
			Example: "  xinqiao notice deliver 0193f0c2a4b87c1e9d5a6b7c8d9e0f10 --channel window",
			Method:  http.MethodPost, Path: "/api/v1/notices/{id}/delivery",
			Fields: []cli.Field{channel, cli.NewField("at", "`time` of delivery", "at", apiform.Time()).Default("0s")}},
		{Use: "defer EXCHANGE", Short: "Defer a notice on legal grounds",
			Example: "  xinqiao notice defer 0193f0c2a4b87c1e9d5a6b7c8d9e0f10 --reason obstructs_duty --until 90d --supervisor op-2",
			Method:  http.MethodPost, Path: "/api/v1/notices/{id}/deferral",
			Fields: []cli.Field{apiform.TextField("reason",
				"`reason`: confidentiality (PIPL Art. 18) or obstructs_duty (Art. 35)"),
				cli.NewField("until", "`time` of the next review, or a duration such as 30d", "until", apiform.Time()),
				apiform.TextField("supervisor", "roster ID of the approving `operator`")}},
		{Use: "inquiries", Short: "List consent confirmations to send, with their text",
			Example: "  xinqiao notice inquiries", Method: http.MethodGet, Path: "/api/v1/confirmations", Fields: page},
		{Use: "answer CONSENT", Short: "Record a person's reply to a consent confirmation",
			Long:    `Record whether a person confirms that they gave a consent. A denial ends the consent permanently.`,
			Example: "  xinqiao notice answer 0123456789abcdef0123456789abcdef --given yes --channel sms",
			Method:  http.MethodPost, Path: "/api/v1/confirmations/{id}",
			Fields: []cli.Field{channel,
				cli.NewField("given", "whether the person confirms the consent: `yes` or no", "given",
					apiform.YesOrNo()),
				apiform.TextField("officer", "roster ID of the `operator` who took the reply at a service counter")}},
	})
}
