package governance

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/strictyaml"
	"xinqiao/policy/rule"
)

// ReadAdministrators reads a list of administrators as xinqiao admin key writes its lines.
// Whether anything can be signed by them exchange.CheckAdministrators says.
func ReadAdministrators(text []byte) (list []exchange.Administrator, err error) {
	if err := strictyaml.Decode(text, &list); err != nil {
		return nil, fmt.Errorf("%w: %w", exchange.ErrAdministrators, err)
	}
	return list, nil
}

// applicationHolds is how long the authority may take a change of administrators.
const applicationHolds = 90 * 24 * time.Hour

// Application is a change of a department's administrators on its way to the authority.
type Application struct {
	rule.Signed
	Department exchange.Dept
	List       []exchange.Administrator // as it is to be
}

// Apply begins an application: those in add come, who is named in leave has left since
// the time.
func (m SnapshotMember) Apply(e gm.Engine, origin string, add []exchange.Administrator, leave []string, since, now time.Time) (a Application, err error) {
	a.Department, a.List = m.Department, append(slices.Clone(m.Administrators), add...)
	for _, id := range leave {
		at := slices.IndexFunc(a.List, func(have exchange.Administrator) bool { return have.ID == id })
		if at < 0 {
			return a, fmt.Errorf("%w: no administrator has the ID %s", exchange.ErrAdministrators, id)
		}
		a.List[at].Until = since.Unix()
	}
	a.List = m.retire(a.List, now)
	if err := m.checkNext(a.List, now); err != nil {
		return a, err
	}
	text, err := json.Marshal(a.List) // which is YAML as well
	if err != nil {
		return a, err
	}
	a.Signed, err = rule.NewSigned(e, rule.Manifest{Origin: origin, Publisher: m.Department, Kind: rule.KindAdministrators, Version: m.Version,
		NotBefore: now.Add(-time.Hour).Unix(), NotAfter: now.Add(applicationHolds).Unix()}, map[string][]byte{rule.AdministratorsFile: text})
	return a, err
}

// ReadApplication reads an application, whoever has signed it. What it shows is what its
// manifest says.
func ReadApplication(e gm.Engine, content []byte) (a Application, err error) {
	var m rule.Manifest
	if a.Signed, m, err = rule.DecodeSigned(content); err != nil {
		return a, fmt.Errorf("%w: the file is not one that xinqiao admin apply has written", rule.ErrBundle)
	}
	if same, err := rule.NewSigned(e, m, a.Files); err != nil || m.Kind != rule.KindAdministrators || !bytes.Equal(same.Manifest, a.Manifest) {
		return a, fmt.Errorf("%w: %w: the file is not an administrator application", rule.ErrBundle, rule.ErrFiles)
	}
	a.Department = m.Publisher
	a.List, err = ReadAdministrators(a.Files[rule.AdministratorsFile])
	return a, err
}

// Appoint returns the administrators that the authority may sign for a department: at its
// admission the plain list in text; later an application on this very membership, signed
// by two present administrators (rule.Signed.CheckApplication), in which only the retired
// are missing and no key that has ended comes back.
func (m SnapshotMember) Appoint(e gm.Engine, origin string, text []byte, now time.Time) ([]exchange.Administrator, error) {
	if m.admits() {
		list, err := ReadAdministrators(text)
		if err != nil {
			return nil, err
		}
		return list, exchange.CheckAdministrators(list, now)
	}
	a, err := ReadApplication(e, text)
	if err != nil {
		return nil, err
	}
	_, manifest, err := rule.DecodeSigned(text)
	if err != nil {
		return nil, err
	}
	err = a.CheckApplication(e, rule.Terms{Origin: origin, Publisher: m.Department, Kind: rule.KindAdministrators, Version: m.Version,
		NotBefore: manifest.NotBefore, NotAfter: manifest.NotAfter, Published: now, Now: now, Administrators: m.Administrators})
	if err != nil {
		return nil, err
	}
	if len(a.List) > usualAdministrators {
		return nil, errListFull()
	}
	return a.List, m.checkNext(a.List, now)
}
