package broker

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/ledger"
	"xinqiao/policy/authority"
)

// RegisterDeceased records that a near relative wants the records of somebody who has died. It
// opens nothing before the holder has found that so: whoever is called dead is asked nothing and
// told nothing.
func (b *Broker) RegisterDeceased(ctx context.Context, system, key string, f exchange.DeceasedForm) (exchange.AuthorityInfo, error) {
	const op = "broker.RegisterDeceased"
	return b.register(ctx, op, "deceased\x00"+system+"\x00"+key, f, f.Covered, func(id ledger.ID) (registered, error) {
		if err := f.Relative.Subject.Check(b.cfg.Population); err != nil {
			err.Pointer = "/relative/subject/id"
			return registered{}, err
		}
		if err := b.mayAsk(ctx, system, f.Covered); err != nil {
			return registered{}, err
		}
		if err := b.witnessed(ctx, op, f.Officers); err != nil {
			return registered{}, err
		}
		law, err := b.party.Law(ctx)
		if err != nil {
			return registered{}, err
		}
		record, err := authority.FromDeceased(id, b.cfg.Self, f, law, b.cfg.Clock())
		if err != nil {
			return registered{}, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Op: op, Msg: err.Error(),
				Hint: "see the API description for what an application of a near relative must say", Err: err}
		}
		return b.keepRecord(id, record)
	})
}
