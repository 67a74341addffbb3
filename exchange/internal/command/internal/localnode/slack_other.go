//go:build !linux

package localnode

func relaxTimers() {}
