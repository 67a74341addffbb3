package main

import (
	"cmp"
	"strings"

	"xinqiao/ledger/verify"
)

const notEvidence = "not a zip file with evidence, a certificate, a statement or a fork file"

// text returns a message in the chosen language.
func (c call) text(english string) string {
	if c.chinese {
		return cmp.Or(chineseMessages()[english], english)
	}
	return english
}

// cause returns an error's text, with the usual causes in the chosen language.
func (c call) cause(err error) string {
	parts := strings.Split(err.Error(), ": ")
	for i, part := range parts {
		parts[i] = c.text(part)
	}
	return strings.Join(parts, ": ")
}

func chineseMessages() map[string]string {
	return map[string]string{
		"%s: %v\nusage: %s %s\n":                          "%s: %v\n用法：%s %s\n",
		"%s: read the trust file: %s\n":                   "%s: 读取信任文件：%s\n",
		"%s: write the result: %v\n":                      "%s: 写出结果：%v\n",
		"want one evidence file, got %d":                  "需要一个证据文件，但给出了 %d 个",
		"--trust is required":                             "必须指定 --trust",
		"-o %q: want text or json":                        "-o %q：应为 text 或 json",
		"--stamp and --stamp-root must be given together": "--stamp 和 --stamp-root 必须同时指定",
		"read the stamp file":                             "读取时间戳文件",
		"read the time-stamping authority's root":         "读取时间戳机构的根证书",
		"not a certificate file":                          "不是证书文件",
		"the file is larger than 4 MiB":                   "文件超过 4 MiB",
		"no such file or directory":                       "文件或目录不存在",
		"permission denied":                               "没有权限",
		notEvidence:                                       "既不是 zip 格式的证据文件，也不是证明或分叉文件",
		verify.ProgressFormat:                             "已验证 %d 条，共 %d 条，还需 %s\n",
	}
}
