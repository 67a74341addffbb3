package jobs

import (
	"crypto/rand"
	"encoding/binary"
	"time"
)

// Backoff returns the next pause between attempts: twice the last one, within the given bounds.
func Backoff(last, shortest, longest time.Duration) time.Duration {
	return min(max(2*last, shortest), longest)
}

// Jitter returns an unpredictable delay below limit, which must be positive.
func Jitter(limit time.Duration) time.Duration { return time.Duration(below(uint64(limit))) }

// RandomOrder returns the numbers below n in an unpredictable order.
func RandomOrder(n int) []int {
	order := make([]int, n)
	for i := range order {
		order[i] = i
	}
	shuffle(order)
	return order
}

func shuffle[T any](list []T) {
	for i := range list {
		j := below(uint64(i + 1))
		list[i], list[j] = list[j], list[i]
	}
}

// below uses crypto/rand because order and timing must not reveal which ledger entries belong together.
func below(n uint64) uint64 {
	var b [8]byte
	_, _ = rand.Read(b[:]) // never fails
	return binary.BigEndian.Uint64(b[:]) % n
}
