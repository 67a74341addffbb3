// Package department opens all sources of one department, and gives the certified material of one subject to a
// caller who holds a policy.Permit. It is the only package that knows every kind of source: see [Config].
package department
