package source

import (
	"embed"
	"io/fs"
)

//go:embed i18n
var translations embed.FS

// Translations holds i18n/zh-CN.json for lang.Load: the texts of reports, and of packages normalize and table.
func Translations() fs.FS { return translations }
