package casework

import (
	"cmp"
	"context"
	"time"

	"xinqiao/exchange/cases"
	"xinqiao/policy/matter"
)

// Spared counts the submitted cases that began in [from, to), the materials that this department needed for them, and
// those of them that nobody had to bring. It reads every case that is kept.
func (s *Service) Spared(ctx context.Context, from, to time.Time) (count, materials, spared int, err error) {
	err = s.store.cases.Each(func(key []byte, _ time.Time) error {
		r, found, err := s.store.cases.Get(key)
		if err != nil || !found || r.State == cases.Draft || r.Created < from.Unix() || r.Created >= to.Unix() {
			return cmp.Or(err, ctx.Err())
		}
		count++
		for i := range r.Needs {
			n, spec := &r.Needs[i], r.spec(r.Needs[i].ID)
			switch {
			case r.obtainer(n.ID) != r.Self || r.dropped(n) || spec.Origin == matter.Declared:
			case r.spared(n):
				materials, spared = materials+1, spared+1
			case n.Status.Satisfied() || !spec.Optional && n.Status != cases.Waiting:
				materials++
			}
		}
		return nil
	})
	return count, materials, spared, err
}

// spared reports whether a need is met without anybody bringing the material.
func (r *record) spared(n *need) bool {
	return n.inUse() || n.Status == cases.Supplied && r.spec(n.ID).Origin == matter.Own
}
