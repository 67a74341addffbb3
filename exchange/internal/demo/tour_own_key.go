package demo

import (
	"context"
	"errors"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/demo/demodata"
)

// ownKey: a person signs the consent with a key of their own. The holder verifies it, so the
// department that asks cannot use it for anything else, and she ends it with the same key.
func (s *story) ownKey(ctx context.Context) error {
	const number exchange.Case = "ZJ-2026-0420"
	at := s.cluster.Client(demodata.Zhujian)
	consent := consentFor(Wife(), number, 5)
	consent.Channel, consent.Evidence, consent.Officers = "subject_key", nil, nil
	sign, err := at.ToSign(ctx, consent)
	if err != nil {
		return err
	}
	signature, err := s.cluster.SignOwn(sign.Nonce, sign.Consent)
	if err != nil {
		return err
	}
	consent.NotBefore, consent.Signature = sign.NotBefore, &signature
	wider := consent
	wider.MaxReads++
	if _, err := at.Register(ctx, "tour-own-wider", wider); !exchange.Is(err, exchange.Invalid) {
		return errors.Join(errors.New("a consent wider than the signed one was not rejected as invalid"), err)
	}
	q, err := s.register(ctx, demodata.Zhujian, consent)
	if err != nil {
		return err
	}
	a, err := s.ask(ctx, demodata.Zhujian, q, exchange.Allowed)
	if err != nil {
		return err
	}
	back, err := s.cluster.SignOwn(sign.Nonce, sign.Withdrawal)
	if err != nil {
		return err
	}
	if _, err := s.cluster.Client(demodata.Minzheng).TakeBack(ctx, q.Authority, back); err != nil {
		return err
	}
	after, err := s.ask(ctx, demodata.Zhujian, q, exchange.DenyWithdrawn)
	if err != nil {
		return err
	}
	s.print("The applicant signs a consent with her own key, and civil affairs verifies it: ALLOW (ledger #%d).\n"+
		"After she withdraws it with the same key: DENY %s",
		a.Receipt.Index, codesOf(after.Reasons))
	return nil
}
