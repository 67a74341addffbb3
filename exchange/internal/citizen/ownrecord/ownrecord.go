// Package ownrecord lets people fetch their own records in the portal, and act for others. The security argument is in
// deploy/docs/privacy/own-records.md.
package ownrecord

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
	"xinqiao/exchange/internal/citizen/inquiry"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/privacy/ownrequest"
	"xinqiao/policy/authority"
)

// maxDaily bounds one person's fetches in a day. Each takes room on the ledger.
const maxDaily = 500

// Config is what a Service needs. Every field is required.
type Config struct {
	Member   *local.Member
	Members  func() []exchange.Dept
	Proofs   *inquiry.Service
	Requests *ownrequest.Service
	// CompleteCertificate adds what an offline check needs to a holder's signed record.
	CompleteCertificate func(ctx context.Context, signed []byte) ([]byte, error)
}

// A Service implements citizen.OwnRecords. It is safe for concurrent use.
type Service struct {
	cfg     Config
	fetches local.DailyQuota // by person
}

// New returns a Service.
func New(cfg Config) *Service { return &Service{cfg: cfg, fetches: local.DailyQuota{Limit: maxDaily}} }

// Challenge implements citizen.OwnRecords.
func (s *Service) Challenge(ctx context.Context, who citizen.Login,
	requests ...citizen.RecordRequest) (citizen.Challenge, error) {
	if len(requests) == 0 || len(requests) > citizen.MaxProven {
		return citizen.Challenge{}, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField,
			Msg: fmt.Sprintf("a proof names 1 to %d records", citizen.MaxProven)}
	}
	var planned []ownrequest.Request
	for _, r := range requests {
		route, err := s.plan(ctx, who, r)
		if err != nil {
			return citizen.Challenge{}, err
		}
		planned = append(planned, route.Request)
	}
	return s.cfg.Proofs.RecordChallenge(ctx, planned...)
}

// Fetch implements citizen.OwnRecords.
func (s *Service) Fetch(ctx context.Context, who citizen.Login, r citizen.RecordRequest,
	proof citizen.Credentials) (citizen.OwnRecord, error) {
	route, err := s.plan(ctx, who, r)
	if err != nil {
		return citizen.OwnRecord{}, err
	}
	if err := s.prove(ctx, who, &route.Request, proof); err != nil {
		return citizen.OwnRecord{}, err
	}
	if !s.fetches.Take(who.Person().Key(), s.cfg.Member.Clock()) {
		return citizen.OwnRecord{}, overQuota(exchange.DenyExhausted, fmt.Sprintf("%d records", maxDaily))
	}
	answer, err := s.cfg.Requests.Ask(ctx, route.Request)
	if err != nil {
		return citizen.OwnRecord{}, err
	}
	item := route.Item
	record := citizen.OwnRecord{Access: strconv.FormatUint(answer.Index, 10), Holder: item.Holder, Item: item.Item,
		ItemTitle: titleOf(item), Params: r.Params, Found: answer.Outcome == exchange.Allowed,
		AsOf: local.FromMillis(answer.AsOf), Fields: valuesOf(item, answer.Fields)}
	for _, row := range answer.Rows {
		record.Rows = append(record.Rows, valuesOf(item, row))
	}
	if len(record.Rows) > 0 {
		record.RowKey = rowKey(item, record.Rows[0])
	}
	if r.Certificate != nil {
		record.Certificate, err = s.cfg.CompleteCertificate(ctx, answer.Certificate)
	}
	return record, err
}

// plan returns the route of an offer, narrowed to a request. Only the proof is then missing.
func (s *Service) plan(ctx context.Context, who citizen.Login, r citizen.RecordRequest) (ownrequest.Route, error) {
	route, err := s.route(ctx, who, r.Holder, r.Item)
	if err != nil {
		return ownrequest.Route{}, err
	}
	if err := route.Item.CheckParams(r.Params); err != nil {
		return route, err
	}
	if r.Certificate != nil {
		if field, fault := ownrequest.CheckTerms(*r.Certificate, s.cfg.Member.Clock()); fault != "" {
			return route, &exchange.Error{Kind: exchange.Invalid, Code: exchange.CodeField, Pointer: "/" + field,
				Err: citizen.Fault(fault), Msg: field + " is not valid for a certificate",
				Hint: "give a short purpose without an ID number, and an end within 90 days"}
		}
	}
	q := &route.Request
	for _, field := range r.Fields {
		if !slices.ContainsFunc(q.Views, func(v exchange.View) bool { return v.Field == field }) {
			return route, notOffered("a chosen field is not offered")
		}
	}
	if len(r.Fields) > 0 {
		q.Views = slices.DeleteFunc(q.Views, func(v exchange.View) bool { return !slices.Contains(r.Fields, v.Field) })
	}
	q.Subject = who.Subject
	q.Params = r.Params
	q.Own = authority.OwnRequest{Actor: who.Actor, Relationship: who.Relationship, Certificate: r.Certificate}
	return route, nil
}

// prove adds the proof to a request. A refused proof is a denial: the session is still valid.
func (s *Service) prove(ctx context.Context, who citizen.Login, r *ownrequest.Request, c citizen.Credentials) error {
	if who.Method == citizen.InDemo && c.Challenge == "" {
		challenge, err := s.cfg.Proofs.RecordChallenge(ctx, *r)
		if err != nil {
			return err
		}
		c = citizen.Credentials{Challenge: challenge.Token, Method: citizen.InDemo, Subject: who.Person()}
	}
	err := s.cfg.Proofs.Prove(ctx, r, c)
	if !exchange.Is(err, exchange.Unauthenticated) {
		return err
	}
	refusal := exchange.AsError(err)
	return &exchange.Error{Kind: exchange.Denied, Code: exchange.DenyProof, Err: refusal.Err,
		Msg: strings.Replace(refusal.Msg, "login", "proof", 1), Hint: "answer a new challenge for this record",
		Reasons: []exchange.Reason{{Code: exchange.DenyProof}}}
}

func valuesOf(item exchange.CatalogueItem, disclosed []exchange.Disclosed) (values []citizen.Value) {
	for _, d := range disclosed {
		values = append(values, citizen.Value{Field: fieldOf(item, d.View), Value: d.Value})
	}
	return values
}

// rowKey returns the fields that tell the rows of a list apart: the item's key if the person sees all of it, and
// otherwise everything that they see.
func rowKey(item exchange.CatalogueItem, row []citizen.Value) []exchange.Field {
	var key, shown []exchange.Field
	keyFields := item.KeyFields()
	for _, v := range row {
		shown = append(shown, v.Name)
		isKey := slices.ContainsFunc(keyFields, func(f exchange.CatalogueField) bool { return f.Name == v.Name })
		if isKey && v.Mode == exchange.Value {
			key = append(key, v.Name)
		}
	}
	if len(key) == 0 || len(key) < len(keyFields) {
		return shown
	}
	return key
}

func overQuota(code exchange.Code, what string) error {
	return &exchange.Error{Kind: exchange.Denied, Code: code, Reasons: []exchange.Reason{{Code: code}},
		Msg: "you have reached today's limit of " + what, Hint: "try again after 08:00 in Beijing"}
}
