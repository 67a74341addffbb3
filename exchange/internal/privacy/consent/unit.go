package consent

import "xinqiao/exchange"

// Parts of this department (单位) register their own authority records and owe notices for what
// their own people have asked. Whose they are is for this node alone to know: to others there is
// one department.

func unitKey(authority string) []byte { return []byte("unit " + authority) }

// assign notes that an authority record is a unit's.
func (m *Manager) assign(id string, u exchange.Unit) error {
	if u == "" {
		return nil
	}
	return m.owners.Put(unitKey(id), u)
}

// unitOf returns for which unit an authority record was registered, "" for the department itself.
func (m *Manager) unitOf(id string) (u exchange.Unit, err error) {
	u, _, err = m.owners.Get(unitKey(id))
	return u, err
}

// CheckUnit returns NotFound unless the authority record was registered for the unit.
func (m *Manager) CheckUnit(id string, u exchange.Unit) error {
	of, err := m.unitOf(id)
	if err == nil && (of == "" || of != u) {
		err = &exchange.Error{Kind: exchange.NotFound, Code: exchange.CodeNotFound, Op: "broker.Belongs",
			Msg: "this unit has registered no such legal basis", Hint: "check the id"}
	}
	return err
}
