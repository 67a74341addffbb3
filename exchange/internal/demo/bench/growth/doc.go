// Package growth measures how a node's heap, start time and disk use grow with the number of exchanges.
//
// Every exchange has a case, a consent and a subject of its own. One department requests, one holds, and a third is
// a bystander.
//
// # Heap and start time
//
// Two histories are generated: the full one and a tenth of it. Each begins with one real exchange, and continues with
// copies of its case, consent, access and acknowledgement entries at 27,400 exchanges a day. Every copy has its own
// identifiers, tags, commitments, request and sealed detail. The ledger verifies and judges the copies, and
// the stores of the holder and the bystander keep them. Unlike real traffic, a frame carries 125 exchanges, no policy
// is evaluated, there is no response, and the request inside the detail keeps the real one's signature. The sealed
// detail is the holder's only private record of a generated exchange, and the requester's node gets no history.
//
// The holder and the bystander then run as "xinqiao serve" processes, twice on each history. The first start includes
// any migration or index build. The second is an ordinary restart, and gives the headline figures. Start time is the
// CPU time until a search by person returns the right access. Heap is read once the process is idle, and growth is
// the slope between the two histories. A bounded cache that is not full at the smaller size counts as growth. Memory
// that only the serving of requests retains is not measured.
//
// # Disk
//
// Disk use comes from a sample of real exchanges through nodes in this process. They follow each other, so that only
// acknowledgements share frames, and they repeat the demo's 200 or so subjects. No shard is sealed.
// The nodes' clocks then move past every expiry period. No disposal is certified. The count includes the
// pages in use of each bbolt file, and every other file of the data directory except the Raft log.
package growth
