package misuse

import "slices"

// A topics holds one window for each topic of a rule. Nearly every case and subject is seen once, so a window of one
// mark goes into a table of at most 5 MiB, and only the others into the cache.
type topics struct {
	windows cache[topic, window]
	singles []*[singleWays]single // by the topic's hash; the table and each set are nil until they are needed
}

// A full set gives up its oldest mark. The table therefore holds about the latest 100,000.
const (
	singleSetBits = 14
	singleWays    = 8
)

// A single is the only mark of a topic. Its id is zero while the slot is free.
type single struct {
	id uint64
	mark
}

func (t topic) id() uint64 { return (t.key^t.actor*0x9e3779b97f4a7c15)*0xff51afd7ed558ccd | 1 }

func (t *topics) set(id uint64) []single {
	if t.singles == nil {
		t.singles = make([]*[singleWays]single, 1<<singleSetBits)
	}
	i := id >> (64 - singleSetBits)
	if t.singles[i] == nil {
		t.singles[i] = new([singleWays]single)
	}
	return t.singles[i][:]
}

// update calls fn with the window of a topic, and keeps what fn leaves in it.
func (t *topics) update(name topic, fn func(*window)) {
	if t.windows.find(name) != nil {
		fn(t.windows.use(name))
		return
	}
	var w window
	id := name.id()
	set := t.set(id)
	if i := slices.IndexFunc(set, func(s single) bool { return s.id == id }); i >= 0 {
		w.push(set[i].mark)
		set[i] = single{}
	}
	switch fn(&w); {
	case len(w.marks) == 1 && w.reported == 0:
		t.put(single{id, w.marks[0]})
	case len(w.marks) > 0:
		*t.windows.use(name) = w
	}
}

func (t *topics) put(s single) {
	set := t.set(s.id)
	oldest := &set[0]
	for i := range set {
		if set[i].id == 0 {
			oldest = &set[i]
			break
		}
		if set[i].Row < oldest.Row {
			oldest = &set[i]
		}
	}
	*oldest = s
}

// eachSingle calls fn for every slot that is in use.
func (t *topics) eachSingle(fn func(*single)) {
	for _, set := range t.singles {
		if set == nil {
			continue
		}
		for i := range set {
			if s := &set[i]; s.id != 0 {
				fn(s)
			}
		}
	}
}
