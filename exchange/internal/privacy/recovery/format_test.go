package recovery

import (
	"testing"

	"xinqiao/crypto/canon/golden"
)

func TestFormat(t *testing.T) {
	golden.Whole(t, "table-request", detailsRequest{Indices: []uint64{7}, TablePart: 2})
	golden.Value(t, "request", detailsRequest{Indices: []uint64{7, 300}})
	golden.Whole(t, "response", detailsResponse{Details: [][]byte{{1, 2}, {3}}})
}
