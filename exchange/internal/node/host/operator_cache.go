package host

import (
	"bytes"
	"io/fs"
	"os"
	"sync"

	"xinqiao/crypto/gm"
	"xinqiao/policy/authority"
)

// An OperatorCache keeps the last configuration that was read, with its operators' keys. With thousands of operators,
// reading them takes longer than a page may. It is safe for concurrent use, and its zero value is empty.
type OperatorCache struct {
	mu     sync.Mutex
	path   string
	text   []byte
	config Config
	keys   map[string]cachedKey // by path
}

type cachedKey struct {
	file fs.FileInfo
	key  gm.PublicKey
}

// Load is the function Load. The configuration is shared, and must not be changed.
func (c *OperatorCache) Load(path string) (Config, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return Config{}, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.parse(path, text); err != nil {
		return Config{}, err
	}
	return c.config, nil
}

func (c *OperatorCache) parse(path string, text []byte) error {
	if c.path == path && bytes.Equal(c.text, text) {
		return nil
	}
	config, err := ParseConfig(path, text)
	if err != nil {
		return err
	}
	c.path = path
	c.text = bytes.Clone(text)
	c.config = config
	return nil
}

// Read is ParseConfig and ReadOperators. The configuration is shared, and must not be changed.
func (c *OperatorCache) Read(path string, text []byte) (Config, []authority.Operator, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.parse(path, text); err != nil {
		return Config{}, nil, err
	}
	known := c.keys
	c.keys = make(map[string]cachedKey, len(known))
	people, err := readOperators(c.config, func(path string) (gm.PublicKey, error) {
		if k, seen := c.keys[path]; seen { // for another of the operator's roles
			return k.key, nil
		}
		info, err := os.Stat(path)
		if err != nil {
			return gm.PublicKey{}, err
		}
		k := known[path]
		if k.file == nil || !os.SameFile(k.file, info) || !k.file.ModTime().Equal(info.ModTime()) {
			if k.key, err = readPublicKey(path); err != nil {
				return gm.PublicKey{}, err
			}
		}
		c.keys[path] = cachedKey{info, k.key}
		return k.key, nil
	})
	return c.config, people, err
}
