// Package jobs runs periodic work and durable retry queues. It starts no goroutine that outlives a call.
package jobs
