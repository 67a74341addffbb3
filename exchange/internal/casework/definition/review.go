package definition

import (
	"context"

	"xinqiao/policy/matter/matterfile"
)

// Review parses this department's definitions and compares them with the ledger.
func (r *Registry) Review(ctx context.Context, texts map[string][]byte) ([]matterfile.Finding, error) {
	files, err := r.Parse(r.member.Self, 0, texts)
	if err != nil {
		return nil, err
	}
	facts, err := r.Facts(ctx)
	if err != nil {
		return nil, err
	}
	return matterfile.Review(files, facts), nil
}
