// Package e2e tests each of the officers' jobs in Chromium, against real nodes.
package e2e
