//go:build !e2e

package e2etest

const enabled = false
