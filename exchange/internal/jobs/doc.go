// Package jobs runs background work. It starts no goroutine that outlives a call, so callers control every lifetime.
package jobs
