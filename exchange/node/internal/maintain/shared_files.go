package maintain

import (
	"maps"
	"path/filepath"

	"xinqiao/exchange/governance"
	"xinqiao/exchange/node/internal/host"
)

// SharedMatters is the name of the matters among the directories of SharedFiles.
const SharedMatters = "matters"

// SharedFiles returns the paths of the configuration's files and directories that both hosts of a department need, by
// names that are the same on both. They need not exist. The configuration itself and the vault are not among them.
func SharedFiles(c host.Config) (files, dirs map[string]string) {
	files = map[string]string{"members": host.MembersFile(c)}
	for _, f := range keptFiles(c) {
		if !f.dir {
			files[f.name] = f.path
		}
	}
	if p := c.Portal; p != nil {
		files["portal.cert"], files["portal.key"] = p.Cert, p.Key
		for _, client := range p.Clients {
			files["portal.clients."+client.Issuer] = client.SecretFile
		}
	}
	maps.DeleteFunc(files, func(_, path string) bool { return path == "" })
	return files, map[string]string{rulesName: c.Rules, SharedMatters: governance.MattersDir(c.Rules),
		"issuers": filepath.Join(filepath.Dir(c.Genesis), "issuers")}
}
