package verify

import (
	"slices"

	"xinqiao/exchange"
	"xinqiao/ledger"
)

// Chain is what a file has of the accesses that were about one person at one holder in one month.
// Each names the one before it, so none can be left out unseen, but for those after the last.
type Chain struct {
	Holder  exchange.Dept `json:"holder"`
	Month   string        `json:"month"`
	Denied  bool          `json:"denied"` // denials have a chain of their own
	Entries []uint64      `json:"entries"`
	// Missing are those that the entries name and the file does not have. What came before them does not show.
	Missing []uint64 `json:"missing"`
}

// chains follows the accesses among the entries, which are in the order of the ledger.
func (v *verifier) chains() (list []*Chain, err error) {
	type subject struct {
		holder exchange.Dept
		month  string
		tag    ledger.Tag
	}
	known := map[subject]*Chain{}
	for _, index := range v.manifest.Entries {
		leaf, e, err := ledger.DecodeLeaf(v.files[leafFile(index)])
		if err != nil {
			return nil, fail(ReasonLeaf, leafFile(index), "%w", err)
		}
		a := e.Access
		if a == nil || a.HolderTag == (ledger.Tag{}) { // nobody could read whom the request was about
			continue
		}
		at := subject{a.Holder, a.Epoch, a.HolderTag}
		c := known[at]
		if c == nil {
			c = &Chain{Holder: a.Holder, Month: a.Epoch, Denied: a.Outcome == exchange.Refused, Entries: []uint64{}, Missing: []uint64{}}
			known[at], list = c, append(list, c)
		}
		if leaf.Back > 0 && !slices.Contains(c.Entries, leaf.Back-1) {
			c.Missing = append(c.Missing, leaf.Back-1)
		}
		c.Entries = append(c.Entries, index)
	}
	return list, nil
}

func (c *Chain) line(w labels) line {
	label := string(c.Holder) + " " + c.Month
	if c.Denied {
		label += " (" + w.term("denied") + ")"
	}
	if len(c.Missing) == 0 {
		return line{label, places(c.Entries) + " – " + w.whole}
	}
	return line{label, places(c.Entries) + " – " + w.missing + " " + places(c.Missing)}
}
