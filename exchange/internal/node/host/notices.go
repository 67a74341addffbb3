package host

import (
	"fmt"
	"os"
	"path/filepath"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/privacy/notice"
)

// ReadNotices reads the department's own texts for people who are to consent.
func ReadNotices(e gm.Engine, files []string) (list []notice.ConsentNotice, err error) {
	for _, file := range files {
		raw, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("notices: %w", err)
		}
		if err := exchange.CheckUTF8(raw); err != nil {
			return nil, fmt.Errorf("notices: %s: %w", filepath.Base(file), err)
		}
		n, err := notice.ReadConsentNotice(e, exchange.Typed(raw))
		if err != nil {
			return nil, fmt.Errorf("notices: %s: %w", filepath.Base(file), err)
		}
		list = append(list, n)
	}
	return list, nil
}
