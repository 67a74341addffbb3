// Package sourcetest has the fixtures that the tests of several source packages share: synthetic people, permits, a
// department with one item, and the contract that every kind of source must keep.
package sourcetest
