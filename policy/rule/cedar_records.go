package rule

import (
	"slices"

	"github.com/cedar-policy/cedar-go"
	"github.com/cedar-policy/cedar-go/types"

	"xinqiao/exchange"
	"xinqiao/policy"
)

// records holds a record {value: v} of each value that the facts of a permitted request mostly have.
// cedar-go sorts, hashes and copies every record that it makes, which used to take half of a
// decision. A value that is not here gets its record when it is asked for.
type records struct {
	truths  [2]cedar.Record
	numbers [16]cedar.Record
	words   map[string]cedar.Record
}

func newRecords(l Layers) *records {
	r := &records{truths: [2]cedar.Record{recordOf(types.False), recordOf(types.True)}, words: map[string]cedar.Record{}}
	for n := range r.numbers {
		r.numbers[n] = recordOf(types.Long(n))
	}
	r.keep("", string(policy.Supervisor), string(policy.StateActive))
	for _, b := range exchange.Bases() {
		r.keep(string(b))
	}
	for _, a := range policy.Consents() {
		r.keep(string(a))
	}
	if b := l.Baseline; b != nil {
		r.keep(slices.Concat(codes(b.Purposes), codes(b.Matters), codes(b.Roles))...)
	}
	for i := range l.Rules {
		rule := &l.Rules[i]
		r.keep(string(rule.Provider), rule.Item.Class())
		for _, to := range rule.To {
			r.keep(string(to.Dept))
		}
		for field, views := range rule.Fields {
			r.keep(string(field))
			for _, v := range views {
				r.keep(viewKey(v))
			}
		}
	}
	return r
}

func recordOf(v types.Value) cedar.Record { return cedar.NewRecord(cedar.RecordMap{"value": v}) }

func (r *records) keep(words ...string) {
	for _, w := range words {
		if _, kept := r.words[w]; !kept {
			r.words[w] = recordOf(types.String(w))
		}
	}
}

// truth, number and word return the record of a value, and that it is known: what question.Get wants.
func (r *records) truth(b bool) (cedar.Record, bool) {
	if b {
		return r.truths[1], true
	}
	return r.truths[0], true
}

func (r *records) number(n int) (cedar.Record, bool) {
	if n >= 0 && n < len(r.numbers) {
		return r.numbers[n], true
	}
	return recordOf(types.Long(n)), true
}

func (r *records) word(w string) (cedar.Record, bool) {
	if kept, ok := r.words[w]; ok {
		return kept, true
	}
	return recordOf(types.String(w)), true
}
