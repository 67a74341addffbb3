package dialect

import "xinqiao/exchange"

// A Topic is a way in which a database can give a wrong result without an error.
type Topic int

// The topics.
const (
	Lag         Topic = iota // it is a replica or a materialised view with older data
	RowSecurity              // a policy hides rows
	Masking                  // a policy changes values
	RowLimit                 // a setting cuts the result short
	Warnings                 // a conversion drops a row or changes a value
	Totals                   // a total is computed from a table that is being reloaded
	topics
)

// A Result is the outcome of a check. The zero value says that the check could not be made.
type Result int

// The results.
const (
	Unknown Result = iota
	Fine
	NotFine
)

// A Scope is a set of responses. Each includes the ones before it.
type Scope int

// The scopes.
const (
	NoResponses Scope = iota
	Absences          // also lists and totals, which say that there are no other rows
	AllResponses
)

// A Finding is what a server has shown about one topic.
type Finding struct {
	Result Result
	Cause  *exchange.Message
	// Grant is the SQL with which the database's administrator can settle it, if there is any.
	Grant string
	// Remedy says what the item's owner can do, if that is not the usual for the topic.
	Remedy *exchange.Message
	// AffectsAll is true if not even a row that is found can be relied on, whatever the topic usually affects.
	AffectsAll bool
	// Certain is true if the server has contradicted whatever the item's owner may declare.
	Certain bool
	// PerLookup is true if the result is NotFine, and each lookup notices by itself whether it is affected.
	PerLookup bool
}

// Findings has a Finding for each Topic.
type Findings [topics]Finding

// Age is the finding about Lag. A replica whose result is Fine has all data up to Seconds ago.
type Age struct {
	Finding
	Replica bool
	Seconds float64
}

// Primary is the Age of a server that says that it is no replica.
func Primary() Age {
	return Age{Finding: Finding{Result: Fine, Cause: exchange.Messagef("the database is not a replica")}}
}

// Behind is the Age of a replica that has reported its lag.
func Behind(seconds float64) Age {
	cause := exchange.Messagef("the database is a replica, and responses are dated back by its lag")
	return Age{Finding{Result: Fine, Cause: cause}, true, max(seconds, 0)}
}

// NotReplicating is the Age of a replica that has stopped.
func NotReplicating() Age {
	cause := exchange.Messagef("the database is a replica that is not replicating, so the age of its data is unknown")
	return Age{Finding: Finding{Result: NotFine, Cause: cause, AffectsAll: true, Certain: true}}
}

// HiddenLag is the Age of a replica whose lag the account may not read.
func HiddenLag(grant string) Age {
	cause := exchange.Messagef("the database is a replica, and the node's account cannot read its lag")
	return Age{Finding: Finding{Cause: cause, Grant: grant, Certain: true}}
}

// HiddenDelay is the Age of a replica whose reported lag leaves out the changes that are still on their way to it.
func HiddenDelay(reported float64) Age {
	cause := exchange.Messagef("the database is a replica, and the node cannot see how late changes reach it")
	return Age{Finding{Cause: cause, Certain: true}, true, reported}
}

// ReadOnly is the Age of a read-only server that names no primary.
func ReadOnly() Age {
	cause := exchange.Messagef("the database is read-only and reports no lag, so it may be a copy of another one")
	return Age{Finding: Finding{Cause: cause}}
}

// Failed is the finding of a check whose statement the server has refused.
func Failed(err error, grant string) Finding {
	return Finding{Cause: exchange.Messagef("the check has failed: %s", err.Error()), Grant: grant}
}

// Unsupported is the finding about a feature that the server lacks.
func Unsupported() Finding {
	return Finding{Result: Fine, Cause: exchange.Messagef("this server has no such feature")}
}

// Lifted is the finding about a server's limits on results if they do not apply to the node.
func Lifted() Finding {
	return Finding{Result: Fine, Cause: exchange.Messagef("the node's sessions have no limit on their results")}
}

// The functions below take the name that a step has selected.

func unsupported(string) Finding { return Unsupported() }

func primary(string) Finding { return Primary().Finding }

func exempt(string) Finding {
	return Finding{Result: Fine, Cause: exchange.Messagef("the node's account is exempt")}
}

func noPolicy(string) Finding {
	return Finding{Result: Fine, Cause: exchange.Messagef("no policy applies to what the query reads")}
}

func rowPolicy(table string) Finding {
	return Finding{Result: NotFine, Cause: exchange.Messagef("a policy hides rows of %s", table)}
}

func possiblePolicy(name string) Finding {
	return Finding{Cause: exchange.Messagef("a policy may apply to the query; see %s", name)}
}

func hiddenPolicies(string) Finding {
	return Finding{Cause: exchange.Messagef("the node's account cannot see all policies")}
}

func opaque(name string) Finding {
	return Finding{Cause: exchange.Messagef("the node cannot see the tables behind %s", name)}
}

// materialised is the finding about a view that is as old as its last refresh.
func materialised(view string) Finding {
	return Finding{Certain: true,
		Cause: exchange.Messagef("%s is a materialised view, and the node cannot tell when it was refreshed", view),
		Remedy: exchange.Messagef("Give the item a state query that returns the time of the last refresh as as_of, " +
			"or query the tables behind the view")}
}
