package main

import (
	"flag"
	"fmt"
	"io"

	"xinqiao/exchange/lang"
)

const synopsis = "FILE --trust TRUST [-o text|json] [--lang zh|en] [--full-numbers] [--stamp STAMP --stamp-root ROOT]"

// printHelp prints the help in English, unless the user has chosen Chinese.
func printHelp(w io.Writer, flags *flag.FlagSet, inChinese bool) {
	language := lang.EN
	if inChinese {
		language = lang.ZH
	}
	fmt.Fprintf(w, lang.Text{
		ZH: "用法：%s %s\n\n离线验证证据文件、部门的共享材料证明，或个人的查询记录、记录证明。\n" +
			"退出码：0 验证通过，2 用法错误或文件无法读取，3 验证未通过，或时间戳无效、无法核验。\n\n",
		EN: "usage: %s %s\n\nVerify an evidence file, a department's response certificate,\n" +
			"or a person's statement or certificate, offline.\n" +
			"Exit codes: 0 proven, 2 invalid usage or unreadable file, 3 not proven,\n" +
			"or the time-stamp is invalid or cannot be checked.\n\n",
	}.In(language), flags.Name(), synopsis)
	chinese := map[string]string{"trust": "主管部门提供的信任文件", "o": "输出格式：text 或 json", "lang": "报告语言：zh 或 en",
		"version": "显示版本和提交号", "full-numbers": "显示当事人的完整证件号码，不加掩码",
		"stamp": "该文件的时间戳文件", "stamp-root": "时间戳机构的根证书文件，可重复指定"}
	flags.VisitAll(func(f *flag.Flag) { f.Usage = lang.Text{ZH: chinese[f.Name], EN: f.Usage}.In(language) })
	flags.SetOutput(w)
	flags.PrintDefaults()
}
