// Package quality describes the data of an item to its owner: irregular rows, the checks of its server, the profile of
// its columns and the open questions. It only holds and words these results, and reads no source.
package quality
