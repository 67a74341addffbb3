package holdings

import (
	"context"
	"errors"
	"slices"
	"testing"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/citizen"
)

// keepers has each keeper's response to the question whether it is on hold. The others are unreachable.
type keepers struct {
	citizen.Network
	responses map[exchange.Dept]string
}

func (k keepers) Send(_ context.Context, dept exchange.Dept, _ string, _ []byte) ([]byte, error) {
	response, reachable := k.responses[dept]
	if !reachable {
		return nil, errors.New("unreachable")
	}
	return []byte(response), nil
}

func TestKeeperWithUnknownHoldIsSilent(t *testing.T) {
	t.Parallel()
	responses := map[exchange.Dept]string{"whole": "false", "restored": "true", "garbled": "?"}
	s := Service{Config{Network: keepers{responses: responses}}}
	var replies []citizen.Reply
	for _, dept := range []exchange.Dept{"down", "garbled", "restored", "stopped-since", "whole"} {
		replies = append(replies, citizen.Reply{Department: dept})
	}
	list := citizen.DepositList{Silent: []exchange.Dept{"down"}}
	s.addHolds(t.Context(), &list, replies)
	if want := []exchange.Dept{"down", "garbled", "stopped-since"}; !slices.Equal(list.Silent, want) {
		t.Errorf("silent: got %v, want %v", list.Silent, want)
	}
	if want := []exchange.Dept{"restored"}; !slices.Equal(list.OnHold, want) {
		t.Errorf("on hold: got %v, want %v", list.OnHold, want)
	}
}
