// Package core is the base of the other domains.
//
// It owns local records (records), background work (jobs, priority, agreed), the callers' shares (fair), the
// department's access to the ledger (party), events and webhooks (event), audited reads (viewlog), descriptions of
// accesses (audit, glossary), search words (everyday), OFD documents and their seals
// (ofd, seal), trace ids (tracing), and support for requests, YAML files and web pages (fieldname, rowname, strictyaml,
// webui).
//
// It may import no other domain. assemble.NewCore wires it into a node.
package core
