// Package match checks one department's roll of people against another's source (数据比对).
//
// A match is two ordinary accesses about the roll's commitment. The admission lets the roll travel to the holder, and
// the result brings back who was found or is unsure. [Service] is the requester's side, and [Holder] the holder's.
// Both store every step, so a match continues after a restart or a takeover. See "Matches" in exchange/DESIGN.md.
package match
