package casework

import (
	"cmp"
	"context"
	"time"

	"xinqiao/exchange/cases"
	"xinqiao/exchange/internal/casework/casefile"
	"xinqiao/policy/matter"
)

// Spared counts the submitted cases that began in [from, to), the materials that this department needed for them, and
// those of them that nobody had to bring. It reads every case that is kept.
func (s *Service) Spared(ctx context.Context, from, to time.Time) (count, materials, spared int, err error) {
	err = s.store.Cases.Each(func(key []byte, _ time.Time) error {
		r, found, err := s.store.Cases.Get(key)
		if err != nil || !found || r.State == cases.Draft || r.Created < from.Unix() || r.Created >= to.Unix() {
			return cmp.Or(err, ctx.Err())
		}
		count++
		for i := range r.Needs {
			n, spec := &r.Needs[i], r.Spec(r.Needs[i].ID)
			switch {
			case r.Obtainer(n.ID) != r.Self || isDropped(&r, n) || spec.Origin == matter.Declared:
			case isSpared(&r, n):
				materials, spared = materials+1, spared+1
			case n.Status.Satisfied() || !spec.Optional && n.Status != cases.Waiting:
				materials++
			}
		}
		return nil
	})
	return count, materials, spared, err
}

// isSpared reports whether a need is met without anybody bringing the material.
func isSpared(r *casefile.Record, n *casefile.Need) bool {
	return n.InUse() || n.Status == cases.Supplied && r.Spec(n.ID).Origin == matter.Own
}
