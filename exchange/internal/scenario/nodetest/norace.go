//go:build !race

package nodetest

const heartbeat = 0 // the default
