package itemdesk

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/oversight/offer"
	"xinqiao/exchange/internal/oversight/signing"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/quality"
	"xinqiao/exchange/lang"
)

const findingsShown = 20 // of each kind

var messages = lang.Load(source.Translations())

// translate returns a text in both languages: by its key if it has one, and otherwise as a fixed text.
func translate(english string, key *exchange.Message) lang.Text {
	if key == nil {
		return lang.Text{ZH: cmp.Or(messages.Lookup(english).ZH, english), EN: english}
	}
	args := lang.TranslateErrors(key.Args, func(err error) string { return TranslateError(err).ZH })
	return lang.Text{ZH: messages.Format(lang.ZH, key.Key, args...), EN: key.Error()}
}

// TranslateError returns an error in both languages. It leaves out what has been put around the first message,
// such as the path of an upload.
func TranslateError(err error) lang.Text {
	key, _ := errors.AsType[*exchange.Message](err)
	for key == nil && errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return translate(err.Error(), key)
}

// describe translates a report. It leaves out the texts that could have a database's or a service's address.
func describe(r quality.Report, export bool) offer.Report {
	out := offer.Report{State: "ok", AsOf: r.AsOf, Expires: r.Expires, Rows: r.Rows, Profile: describeProfile(r.Profile),
		Irregular: r.Irregular()}
	switch {
	case r.Source == "":
		out.State = "vault"
	case r.Error != "":
		out.State = "failed"
	case r.Held:
		out.State = "held"
	case !r.Reliable() || r.Unidentified > 0 || r.Warning != "" || r.Expiry() != nil,
		len(out.Profile.Questions)+len(out.Profile.Doubts)+len(r.OpenChecks()) > 0:
		out.State = "findings"
	}
	for _, note := range []lang.Text{translate(r.Incomplete, r.IncompleteKey), translate(r.Warning, r.WarningKey)} {
		if note.EN != "" && (export || note.ZH != note.EN) { // what follows a colon is for the operator
			out.Notes = append(out.Notes,
				lang.Text{ZH: strings.Split(note.ZH, "：")[0], EN: strings.Split(note.EN, ": ")[0]})
		}
	}
	if r.Held && len(out.Notes) > 0 {
		out.Hold = out.Notes[0]
	}
	if expiry := r.Expiry(); expiry != nil {
		out.Notes = append(out.Notes, translate("", expiry))
	}
	for _, c := range r.OpenChecks() {
		out.Notes = append(out.Notes, translate("", c.Notice()))
	}
	out.Findings = describeFindings(r.Findings)
	for _, q := range r.Profile.Questions() {
		out.Questions = append(out.Questions,
			offer.Question{Number: questionNumber(q), Text: translate("", r.Profile.Question(q))})
	}
	return out
}

// describeFindings takes the first findings of each kind, and merges those that differ only in their line.
func describeFindings(findings []quality.Finding) (out []offer.Finding) {
	shown := map[quality.FindingKind]int{}
	lines := map[int][]uint64{} // by position in out
	for _, f := range findings {
		shown[f.Kind]++
		if shown[f.Kind] > findingsShown {
			continue
		}
		next := offer.Finding{Line: f.Line, Kind: string(f.Kind), Column: f.Column,
			Cause: translate(f.Cause, f.CauseKey), Remedy: translate(f.Remedy, nil), Control: controlFor(f.Remedy)}
		i := slices.IndexFunc(out, func(other offer.Finding) bool {
			return other.Kind == next.Kind && other.Column == next.Column && other.Cause == next.Cause
		})
		if i < 0 {
			i = len(out)
			out = append(out, next)
		}
		lines[i] = append(lines[i], uint64(f.Line))
		out[i].Lines = signing.Ranges(lines[i])
	}
	return out
}

// controlFor names the console's control for a remedy that is written for the editor of the node's files. It returns
// "" if the remedy mentions no setting.
func controlFor(remedy string) string {
	for _, c := range []struct{ setting, control string }{
		{"in_force", "question"}, {"no_value", "question"}, {"ignored_sheets", "question"}, {"not_subjects", "role"},
		{"--rows", "key"}, {"rows.key", "other-key"}, {"rows.max", "most"}, {"continuation_rows", "identifier"},
		{"date_order", "date-order"}, {"no_end", "no-end"},
	} {
		if strings.Contains(remedy, c.setting) {
			return c.control
		}
	}
	return ""
}

func describeProfile(p *quality.Profile) (out offer.Profile) {
	if p == nil {
		return out
	}
	translateAll := func(messages []*exchange.Message) (texts []lang.Text) {
		for _, m := range messages {
			texts = append(texts, translate("", m))
		}
		return texts
	}
	for _, line := range p.Reading.Summary() {
		out.Summary = append(out.Summary, translate("", line.Text))
	}
	out.Notes = translateAll(p.Notes())
	out.Doubts = translateAll(p.Doubts)
	for _, c := range p.Columns {
		out.Columns = append(out.Columns, offer.ColumnProfile{Title: c.Label, Notes: translateAll(c.Notes())})
	}
	for _, t := range p.Contract {
		out.Contract = append(out.Contract, translate("", p.Describe(t)))
	}
	for _, q := range p.Questions() {
		out.Questions = append(out.Questions, translate("", p.Question(q)))
	}
	return out
}
