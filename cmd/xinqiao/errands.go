package main

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"

	"xinqiao/exchange/client"

	"github.com/spf13/cobra"
)

const sealedSubject = `

The subject's identifier is read from a file to keep it out of process lists and shell history.`

// coveredForm says what an authority record opens: whose records of whom, which, for what, until when.
func coveredForm(until, reads string) []blank {
	return append([]blank{
		providerField(),
		subjectField(),
		matterField(),
		caseField(),
		newField("param", "period of an item with parameters, as `ITEM:NAME=VALUE`; repeatable", "params", itemParams()),
	}, extentForm(until, reads)...)
}

// extentForm is the part of it that can be narrowed.
func extentForm(until, reads string) []blank {
	return []blank{
		newField("purpose", "purpose `code` from the baseline; repeatable", "purposes", texts()),
		newField("view", "data to disclose, as `ITEM:FIELD`[:MODE[:PREDICATE]]; repeatable", "views", each(parseView)),
		newField("until", "expiry `time`, or a duration such as 2h or 30d", "notAfter", aTime()).withDefault(until),
		newField("reads", "maximum `number` of reads", "maxReads", aNumber()).withDefault(reads),
	}
}

// newEmergencyDeclare returns `xinqiao emergency declare`.
func newEmergencyDeclare() *cobra.Command {
	return errand{use: "declare", short: "Declare emergency access to one person's records",
		long: `Declare an emergency (应急访问, PIPL Art. 13(1)(4)) when a risk to life, health or property leaves no
time for consent. It needs two operators on the roster and covers one person for at most four
hours. All departments see it immediately, and one reviews it. Use the printed ID in the authority
field of requests.` + sealedSubject,
		example: `  xinqiao emergency declare --provider minzheng --subject-file - --matter 000725001000 --case ZJ-1 --purpose housing-eligibility \
    --view civil/marriage-record:spouse_name --incident 120-1 --reason next-of-kin --officer op-1 --second op-2`,
		method: http.MethodPost, path: "/api/v1/emergencies",
		form: append(coveredForm("2h", "1"),
			newField("incident", "this department's incident `number`", "incident", aText()),
			newField("reason", "`code` defined by this department", "reason", aText()),
			newField("officer", "roster ID of the declaring `operator`", "officer", aText()),
			newField("second", "roster ID of a second `operator` who approves", "second", aText())),
	}.command()
}

// newDutyCommand returns `xinqiao duty`: reading on what the law gives a department to do.
func newDutyCommand() *cobra.Command {
	return errand{use: "duty", short: "Register a statutory duty as the legal basis for requests",
		long: `Register a statutory duty for a case (法定职责, PIPL Arts. 13(1)(3) and 34). The person is notified,
but their consent is not needed. The holder's rule must cite the article. Use the printed ID in
the authority field of requests.` + sealedSubject,
		example: `  xinqiao duty --provider minzheng --subject-file who --matter 000725001000 --case ZJ-1 --purpose housing-eligibility \
    --view civil/marriage-record:marital_status --statute 公共租赁住房管理办法:第七条:审核申请人的婚姻状况`,
		method: http.MethodPost, path: "/api/v1/duties",
		form: append(coveredForm("30d", "1"), periodicFlag(),
			newField("statute", "legal provision, as `ACT:ARTICLE:DUTY`; repeatable", "statutes", each(parseStatute))),
	}.command()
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
	answer, _, err := c.Send(ctx, http.MethodPost, "/api/v1/authorities/notice", client.NewKey(), body)
	if err != nil {
		return err
	}
	answer, err = member(answer, "notice")
	form["notice"] = json.RawMessage(answer)
	return err
}

// consentErrands are what an officer does about consents at a window.
func consentErrands() []*cobra.Command {
	officers := witnessesField("officers")
	officer := newField("officer", "roster ID of the witnessing `operator`", "officer", aText())
	evidence := evidenceField("evidence")
	asked := []blank{
		providerField(),
		subjectField(),
		newField("purpose", "purpose `code` from the baseline; repeatable", "purposes", texts()),
	}
	template := newField("template", "`name` of a custom notice template (notices in node.yaml)", "template", aText())
	return apiCommands([]errand{
		{use: "notice", short: "Print the notice to show before taking consent",
			long: `Print the consent notice: requester, holder, data, purpose, retention period and how to withdraw.
--form also accepts a complete consent, in the format of xinqiao consent give.` + sealedSubject,
			example: `  xinqiao consent notice --provider minzheng --subject-file - --matter 000725001000 --case ZJ-1 --purpose housing-eligibility \
    --view civil/marriage-record:marital_status --lang en`,
			method: http.MethodPost, path: "/api/v1/authorities/notice", text: "text",
			form: append(coveredForm("30d", "1"), template, periodicFlag()),
			finish: func(_ context.Context, _ *client.Client, form map[string]any) error {
				maps.DeleteFunc(form, func(name string, _ any) bool { return !slices.Contains(noticed(), name) })
				return nil
			}},
		{use: "register", short: "Register a consent given at a service counter",
			long: `Register a consent (同意) witnessed by two officers. First show the person the output of xinqiao
consent notice with the same flags and --lang, because the consent refers to that text.

A guardian consents for a child (--guardian-file). For an agent or an organisation's
representative, set the agent or representative field with --form. Use the printed ID in the
authority field of requests.` + sealedSubject,
			example: `  xinqiao consent register --provider minzheng --subject-file - --matter 000725001000 --case ZJ-1 --purpose housing-eligibility \
    --view civil/marriage-record:marital_status --evidence signed.pdf --officer op-1 --officer op-2`,
			method: http.MethodPost, path: "/api/v1/authorities",
			form: append(coveredForm("30d", "1"), officers, evidence,
				template, periodicFlag(),
				newField("channel", "consent `channel`: window (service counter) or authenticated (self-service login)", "channel", aText()).withDefault("window"),
				newField("guardian-file", "`file` with the identity number of the consenting guardian", "guardian.subject", aSubject()),
				newField("guardian-evidence", "`file` that proves guardianship; repeatable", "guardian.evidence", hashes()),
				newField("minors-view", "`view` of a child aged 8 or over: agrees, objects or unable", "guardian.minorsView", aText())),
			finish: nameNotice},
		{use: "deceased", short: "Register a close relative's request for a deceased person's records",
			long: `Register a close relative's application for a deceased person's records, made in their own lawful
interest (PIPL Art. 49). --subject-file identifies the deceased. Use the printed ID in the
authority field of requests; the holder must confirm it first.` + sealedSubject,
			example: `  xinqiao consent deceased --provider minzheng --subject-file who --matter 000725001000 --case ZJ-1 --purpose inheritance --view civil/marriage-record:spouse_name \
    --relative-file relative --kinship child --kinship-evidence register.pdf --interest inheritance --evidence death.pdf --evidence application.pdf --officer op-1 --officer op-2`,
			method: http.MethodPost, path: "/api/v1/deceased",
			form: append(coveredForm("30d", "1"), officers, evidence,
				newField("relative-file", "`file` with the relative's identity number", "relative.subject", aSubject()),
				newField("kinship-evidence", "`file` that proves kinship; repeatable", "relative.evidence", hashes()),
				newField("kinship", "`relation` to the deceased: spouse, parent, child, …", "kinship", aText()),
				newField("interest", "`code` of the lawful interest, defined by this department", "interest", aText()))},
		{use: "narrow ID", short: "Reduce the scope of a consent",
			long: `Reduce a consent's purposes, fields, disclosure modes, read limit or validity. Its ID and
unspecified settings stay the same. The reduced scope applies as soon as the command returns. The
witness given by --officer is recorded.`,
			example: "  xinqiao consent narrow 0123456789abcdef0123456789abcdef --officer op-0417 --view civil/marriage-record:marital_status:exists --until 7d",
			method:  http.MethodPost, path: "/api/v1/authorities/{id}/narrowing", form: append(extentForm("", ""), officer)},
		{use: "show ID", short: "Show the status of a consent, duty or emergency",
			example: "  xinqiao consent show 0123456789abcdef0123456789abcdef", method: http.MethodGet, path: "/api/v1/authorities/{id}"},
		{use: "receipt ID", short: "Print the receipt for a consent or its withdrawal",
			long: `Print a receipt in Chinese and English with the recipient, data, purpose, expiry, withdrawal
instructions and ledger position. It does not identify the person.`,
			example: "  xinqiao consent receipt 0123456789abcdef0123456789abcdef | lp", method: http.MethodGet, path: "/api/v1/authorities/{id}/receipt"},
		{use: "refused", short: "Record a refusal to consent",
			long: `Record a refusal. To prevent repeated asking, this department cannot register the person's consent
for the same purposes and provider for 30 days.` + sealedSubject,
			example: "  xinqiao consent refused --provider minzheng --subject-file - --purpose housing-eligibility", method: http.MethodPost, path: "/api/v1/refusals", form: asked},
		{use: "may-ask", short: "Check whether a person may be asked for consent",
			long:    `Print the end of the waiting period after a person's refusal, or nothing if they may be asked.` + sealedSubject,
			example: "  xinqiao consent may-ask --provider minzheng --subject-file - --purpose housing-eligibility", method: http.MethodPost, path: "/api/v1/refusals/search", form: asked},
		{use: "agrees", short: "Record that a person has retracted a refusal",
			long: `Record that a person has voluntarily retracted a refusal, so that their consent can be registered
within the 30 days. The witness given by --officer is recorded.` + sealedSubject,
			example: "  xinqiao consent agrees --provider minzheng --subject-file - --purpose housing-eligibility --officer op-1", method: http.MethodPost, path: "/api/v1/refusals/end",
			form: append(slices.Clone(asked), officer)},
	})
}

// noticeErrands are what a system that tells people does, by hand.
func noticeErrands() []*cobra.Command {
	page := []blank{cursorField(),
		limitField()}
	channel := newField("channel", "channel `code` defined by this department, such as sms", "channel", aText())
	return apiCommands([]errand{
		{use: "due", short: "List due notices with their recipients and text",
			example: "  xinqiao notice due", method: http.MethodGet, path: "/api/v1/notices", form: page},
		{use: "deliver EXCHANGE", short: "Record that a notice was delivered",
			example: "  xinqiao notice deliver 0193f0c2a4b87c1e9d5a6b7c8d9e0f10 --channel window",
			method:  http.MethodPost, path: "/api/v1/notices/{id}/delivery",
			form: []blank{channel, newField("at", "`time` of delivery", "at", aTime()).withDefault("0s")}},
		{use: "defer EXCHANGE", short: "Defer a notice on legal grounds",
			example: "  xinqiao notice defer 0193f0c2a4b87c1e9d5a6b7c8d9e0f10 --reason obstructs_duty --until 90d --supervisor op-2",
			method:  http.MethodPost, path: "/api/v1/notices/{id}/deferral",
			form: []blank{newField("reason", "`reason`: confidentiality (PIPL Art. 18) or obstructs_duty (Art. 35)", "reason", aText()),
				newField("until", "`time` of the next review, or a duration such as 30d", "until", aTime()),
				newField("supervisor", "roster ID of the approving `operator`", "supervisor", aText())}},
		{use: "inquiries", short: "List consent confirmations to send, with their text",
			example: "  xinqiao notice inquiries", method: http.MethodGet, path: "/api/v1/confirmations", form: page},
		{use: "answer CONSENT", short: "Record a person's reply to a consent confirmation",
			long:    `Record whether a person confirms that they gave a consent. A denial ends the consent permanently.`,
			example: "  xinqiao notice answer 0123456789abcdef0123456789abcdef --given yes --channel sms",
			method:  http.MethodPost, path: "/api/v1/confirmations/{id}",
			form: []blank{channel,
				newField("given", "whether the person confirms the consent: `yes` or no", "given", yesOrNo()),
				newField("officer", "roster ID of the `operator` who took the reply at a service counter", "officer", aText())}},
	})
}
