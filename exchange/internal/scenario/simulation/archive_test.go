//go:build long && !race

package simulation

import (
	"bytes"
	"fmt"
	"io"
	"strings"

	"xinqiao/exchange/internal/admin"
)

// shardLeaves is the smallest size of a shard, so that a run seals some.
const shardLeaves = 256

// archive reads what a department hands to its archive, and what it has to dispose of.
func (s *simulation) archive(step) {
	dept := oneOf(s.rand, append(voters(), centre)...)
	s.sync()
	overdue := must(call(s.town, dept, admin.ListOverdue, "")).Overdue
	s.observeNone("the list of overdue disposals", fmt.Sprint(overdue))
	for _, o := range overdue {
		if s.erased[o.Access] && (o.Item != "" || o.Case != "") {
			s.violate(erased, "the list of overdue disposals has an erased detail", o)
		}
	}

	status := must(call(s.town, dept, admin.ArchiveStatus, admin.None{}))
	if len(status.Sealed) == 0 {
		panic(nothingToDo{})
	}
	shard := oneOf(s.rand, status.Sealed...)
	read := func(op admin.Download[admin.Span, admin.None], span admin.Span) string {
		var file bytes.Buffer
		must(op.Call(s.ctx, s.socket(dept), span, &file))
		return unpack(file.String())
	}
	files := read(admin.ArchiveShard(), admin.Span{From: shard.Number}) +
		read(admin.ArchiveEvidence(), admin.Span{From: shard.Number}) +
		read(admin.ArchiveHashes(), admin.Span{From: shard.First, To: shard.Next})
	s.observeNone("an archive", files)
	for _, p := range residents() {
		if strings.Contains(files, p.id) || strings.Contains(files, p.name) {
			s.violate(entitled, "an archive names a person", p)
		}
	}
	if pruned := must(admin.Prune().Call(s.ctx, s.socket(dept), admin.None{}, io.Discard)); len(pruned) > 0 {
		s.violate(recorded, "entries are dropped during their retention period", pruned)
	}
	for _, op := range []string{"ArchiveShard", "ArchiveEvidence", "ArchiveHashes", "Prune"} {
		s.called["admin."+op] = true
	}
}
