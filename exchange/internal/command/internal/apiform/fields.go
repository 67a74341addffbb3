// Package apiform has the request fields and flag parsers that several API commands share.
package apiform

import "xinqiao/exchange/internal/command/internal/cli"

// CaseField is the case number.
func CaseField() cli.Field { return TextField("case", "case `number`") }

// CursorField is the start of a page.
func CursorField() cli.Field { return TextField("cursor", "`cursor` from the previous page") }

// EvidenceField is the hashes of evidence files.
func EvidenceField(name string) cli.Field {
	return cli.NewField("evidence", "evidence `file`, such as the signed form; only its SM3 hash is sent; repeatable",
		name, Hashes())
}

// LimitField is the size of a page.
func LimitField() cli.Field {
	return cli.NewField("limit", "`number` of rows, at most 200", "limit", Number())
}

// MatterField is the government service matter.
func MatterField() cli.Field { return TextField("matter", "`code` of the government service matter") }

// ProviderField is the department that holds the records.
func ProviderField() cli.Field { return TextField("provider", "`department` that holds the records") }

// SubjectField is the person or organisation that a request is about.
func SubjectField() cli.Field {
	return cli.NewField(cli.SubjectFlag, "`file` with the subject's identifier, or - for standard input", "subject",
		whomItIsAbout())
}

// WitnessesField is the witnessing officers.
func WitnessesField(name string) cli.Field {
	return cli.NewField("officer", "roster ID of a witnessing `operator`; two are required at a service counter", name,
		Texts())
}

// SubjectHelp is the help paragraph of commands that take a subject.
const SubjectHelp = `

The subject's identifier is read from a file to keep it out of process lists and shell history.`

// ScopeFields returns the scope of a legal basis, with defaults for its expiry and its number of reads.
func ScopeFields(until, reads string) []cli.Field {
	return append([]cli.Field{
		ProviderField(),
		SubjectField(),
		MatterField(),
		CaseField(),
		cli.NewField("param", "period of an item with parameters, as `ITEM:NAME=VALUE`; repeatable", "params",
			itemParams()),
	}, ExtentFields(until, reads)...)
}

// ExtentFields is the part of it that can be narrowed.
func ExtentFields(until, reads string) []cli.Field {
	return []cli.Field{
		cli.NewField("purpose", "purpose `code` from the baseline; repeatable", "purposes", Texts()),
		cli.NewField("view", "data to disclose, as `ITEM:FIELD`[:MODE[:PREDICATE]]; repeatable", "views",
			Each(parseView)),
		cli.NewField("until", "expiry `time`, or a duration such as 2h or 30d", "notAfter", Time()).Default(until),
		cli.NewField("reads", "maximum `number` of reads", "maxReads", Number()).Default(reads),
	}
}

// PeriodicField makes a consent or duty permit watches.
func PeriodicField() cli.Field {
	return cli.NewField("periodic", "whether the provider may also report changes (watches): `yes` or no", "periodic",
		YesOrNo())
}

// TextField is a string whose flag and field have the same name.
func TextField(name, usage string) cli.Field { return cli.NewField(name, usage, name, Text()) }
