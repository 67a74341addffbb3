// Package archive keeps the ledger outside of nodes: plain files that any web server can
// hand out, and that prove themselves years later with a trust file alone.
//
// A directory holds:
//
//	checkpoint          the newest cosigned tree head (ledger/FORMAT.md, section 6)
//	tile/<L>/<N>[.p/<W>] the hashes of the tree, in the paths of C2SP tlog-tiles, with SM3
//	certificates.pem    every signing certificate that the ledger has ever had in force
//	membership/<size>   the membership history for the checkpoint of that size, if signers have changed
//	revoked.pem         the revocation lists that the node had, if it had any
//	00003.shard         entries, 2^20 in each file (ledger/store/SHARD.md)
//	00003.zip           evidence (ledger/FORMAT.md, section 8) of the file's last entry, of the
//	                    first that each certificate signed in it, and of all that the ledger
//	                    has said about certificates up to there
//
// The details of accesses are not in it, so an erased one cannot come back. Shards and evidence
// are written once. A tree grows, so its checkpoint and the last tiles are written again.
package archive
