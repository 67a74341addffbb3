// Package bench measures whole exchanges between six nodes' processes, and in the
// same run what their cryptography costs by itself.
//
// Nodes count the operations of SM2, SM3 and SM4 that they do, and what their
// channels carry; each has a price in CPU time, taken alone on all cores when the
// nodes have ended. What a node uses beyond the sum is decoding, HTTP, storage, Raft
// and the Go runtime. HTTPS towards the asking systems and handshakes between nodes
// are not in the price.
package bench
