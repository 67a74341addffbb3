package ledger

import "xinqiao/ledger/checkpoint"

// PreviewRoles applies commands to a copy of the stored state, and returns each new tree head with the roles of
// cfg.Self after its command. It writes nothing, so the commands need not be committed. No ledger may be running on the
// storage.
func PreviewRoles(cfg Config, commands [][]byte) (map[checkpoint.Checkpoint]Roles, error) {
	l := newLedger(cfg)
	if err := l.takeUp(); err != nil {
		return nil, err
	}
	heads := map[checkpoint.Checkpoint]Roles{}
	for _, command := range commands {
		batch, frames, err := parseBatch(cfg.Engine, command, l.vouched.frame)
		if err != nil {
			return nil, err
		}
		leaves, _ := l.state.apply(batch, frames)
		if err := l.state.failure(); err != nil {
			return nil, err
		}
		first := l.tree.Size() + 1
		l.place(leaves)
		for size := first; size <= l.tree.Size(); size++ {
			root, err := l.tree.RootAt(size)
			if err != nil {
				return nil, err
			}
			heads[checkpoint.Checkpoint{Origin: cfg.Origin, Size: size, Root: root}] = l.state.roles(cfg.Self)
		}
	}
	return heads, nil
}
