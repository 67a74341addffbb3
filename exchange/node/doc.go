// Package node assembles one running node from a Config and takes it apart again. A node is a value: tests and the
// demo hold several.
//
// This package owns start-up, the listeners, health and metrics. The work is done by the packages under internal,
// each of which imports only earlier ones: host, maintain, cluster, sources, query, publish, service.
package node
