package server

import (
	"context"

	"xinqiao/exchange"
	"xinqiao/exchange/api"
)

// ScopeBlock lets a register's system block relationships, list its blocks and submit their lifting.
const ScopeBlock Scope = "block"

// Blocks is the relationships that this department has blocked.
type Blocks interface {
	Add(ctx context.Context, system, key string, f exchange.BlockForm) (exchange.Block, error)
	List(ctx context.Context, system string, p exchange.Page) ([]exchange.Block, string, error)
	LiftingToSign(ctx context.Context, id string, l exchange.Lifting) ([]byte, error)
	Lift(ctx context.Context, id string, l exchange.Lifting) (exchange.Block, error)
}

// BlockForm is exchange.BlockForm in a request, where every field is required.
type BlockForm struct {
	Subject  []exchange.Subject   `json:"subject"`
	Actor    []exchange.Subject   `json:"actor"`
	Reason   exchange.BlockReason `json:"reason"`
	Document string               `json:"document"`
	Officer  exchange.Operator    `json:"officer"`
}

func blockRoutes() []route {
	available := func(c *Config, _ System) bool { return c.Blocks != nil }
	return optional("blocks are not available", available, []route{
		{"POST", "/api/v1/blocks", ScopeBlock, false, withKey((*server).addBlock)},
		{"GET", "/api/v1/blocks", ScopeBlock, true, jsonRoute((*server).blocks)},
		{"POST", "/api/v1/blocks/{id}/statement", ScopeBlock, false, withBody((*server).liftingToSign)},
		{"POST", "/api/v1/blocks/{id}/lifting", ScopeBlock, false, withBody((*server).liftBlock)},
	})
}

func (s *server) addBlock(r call, key string, in BlockForm) (any, error) {
	return s.cfg.Blocks.Add(r.Context(), r.sys.Name, key, exchange.BlockForm(in))
}

func (s *server) blocks(r call) (any, error) {
	list, next, err := paged(s, r, func(p exchange.Page) ([]exchange.Block, string, error) {
		return s.cfg.Blocks.List(r.Context(), r.sys.Name, p)
	})
	return exchange.BlockList{Blocks: list, Next: next}, err
}

func (s *server) liftingToSign(r call, in exchange.Lifting) (any, error) {
	message, err := s.cfg.Blocks.LiftingToSign(r.Context(), r.id, in)
	return api.OfficersStatement{Message: message}, err
}

func (s *server) liftBlock(r call, in exchange.Lifting) (any, error) {
	return s.cfg.Blocks.Lift(r.Context(), r.id, in)
}
