package verify

// responseTexts are the texts of a response certificate. They are part of the format: see FORMAT.md, section 8.8.
func responseTexts() map[string]phrase {
	return map[string]phrase{
		"title": {"%s收到的共享材料证明", "Certificate of the materials that %s received"},
		"claim": {
			"本证明以核验结果为准：请用 xqverify 或核验页检查下载的原文件，信任文件须直接向主管部门索取。",
			"Rely on this certificate only after checking the downloaded file with xqverify or the verify " +
				"page. Get the trust file from the sharing authority itself."},
		"summary":   {"概要（北京时间）", "Summary (Beijing time)"},
		"recipient": {"需求部门", "Recipient"},
		"count":     {"材料份数", "Materials"},
		"omitted":   {"未列入的材料", "Not included"},
		"omitted-count": {
			"本办件另有 %d 份材料已无法读取或无法出具证明。",
			"Other materials of this case that could not be read or certified: %d"},
		"downloaded":     {"下载时间", "Downloaded"},
		"download-entry": {"本次下载的台账条目", "Ledger entry of the download"},
		"entry":          {"台账条目", "Ledger entry"},
		"use":            {"使用限制", "Permitted use"},
		"use-limit": {
			"每份材料只能用于其注明的用途和办件，以及证明需求部门当时收到的内容，不得用于其他用途。" +
				"保存期限届满后须销毁本文件，依法应当归档的除外。",
			"Each material may be used only for its stated purpose and case, and as evidence of what the " +
				"recipient was told. No other use is permitted. Destroy this file when the retention period ends, " +
				"unless the law requires it to be archived."},
		"material": {"材料 %d：%s", "Material %d: %s"},
		"caution":  {"注意", "Caution"},
		"retracted": {
			"提供部门此后已更正或召回第 %s 号材料。",
			"The holder has since corrected or recalled material no. %s."},
		"corrected": {
			"提供部门此后已更正这份材料。以下是更正前的内容，不得再作为办理依据。",
			"The holder has since corrected this material. This is what it said before. Do not base a decision " +
				"on it."},
		"recalled": {
			"提供部门此后已召回这份材料。以下是当时的内容，不得再作为办理依据。",
			"The holder has since recalled this material. This is what it said before. Do not base a decision " +
				"on it."},
		"holder":         {"提供部门", "Holder"},
		"about":          {"当事人", "About"},
		"subject-name":   {"请求中的姓名", "Name in the request"},
		"period":         {"期间", "Period"},
		"case":           {"办件号", "Case"},
		"exchange":       {"交换编号", "Exchange ID"},
		"matter":         {"事项", "Matter"},
		"purpose":        {"用途", "Purpose"},
		"named":          {"%s（%s）", "%s (%s)"},
		"as-of":          {"数据截至", "Data as of"},
		"recorded":       {"答复时间", "Time of the response"},
		"retention":      {"保存期限", "Retention period"},
		"retention-from": {"自答复之时起 %s", "%s from the time of the response"},
		"years":          {"%s 年", "%s year(s)"},
		"months":         {"%s 个月", "%s month(s)"},
		"weeks":          {"%s 周", "%s week(s)"},
		"days":           {"%s 天", "%s day(s)"},
		"content":        {"材料 %d 的内容", "Content of material %d"},
		"content-of":     {"材料 %d 的内容（第 %d 条，共 %d 条）", "Content of material %d (%d of %d)"},
		"valid-from":     {"有效期自", "Valid from"},
		"valid-until":    {"有效期至", "Valid until"},
		"result":         {"结果", "Result"},
		"no-record":      {"提供部门没有查到该号码的有效记录。", "The holder had no valid record under this number."},
		"no-record-in": {
			"提供部门没有查到该号码在上述期间的有效记录。",
			"The holder had no valid record under this number for the period above."},
		"totals": {"材料 %d 的汇总", "Totals of material %d"},
		"table":  {"数据表", "Table"},
		"empty":  {"（空）", "(empty)"},
		"file": {
			"文件不随附。类型 %s，%d 字节，SM3 %s",
			"A file that is not enclosed: %s, %d bytes, SM3 %s"},
		"large": {
			"文本过长，此处不显示，xqverify -o json 可输出。%d 字节，SM3 %s",
			"A text that is too long to show here; xqverify -o json prints it: %d bytes, SM3 %s"},
		"image": {
			"图片，此处不显示，xqverify -o json 可输出。%d 字节，SM3 %s",
			"An image that is not shown here; xqverify -o json prints it: %d bytes, SM3 %s"},
		"cleaned": {
			"%s（换行、空白或不可见字符未照原样显示，xqverify -o json 可输出原文）",
			"%s (line breaks, spaces or invisible characters differ; xqverify -o json prints the exact text)"},
		"masked":  {"%s（部分隐去）", "%s (partly hidden)"},
		"exists":  {"有此项内容（未提供具体内容）", "Has a value, which was not released"},
		"absent":  {"无此项内容", "Has no value"},
		"same":    {"与“%s”一致", "Matches “%s”"},
		"differs": {"与“%s”不一致", "Does not match “%s”"},
		"holds":   {"%s：是", "%s: yes"},
		"fails":   {"%s：否", "%s: no"},
		"age":     {"年龄", "Age"},
		"rows":    {"条数", "Count"},
		"sum":     {"合计", "Sum"},
		"value":   {"数值", "Value"},
		"limits":  {"离线核验无法得知的事项", "What an offline check cannot know"},
		"later":   {"此后的变化", "Later changes"},
		"later-limit": {
			"记录是否已变更、更正或召回。本证明只注明需求部门在下载时告知的更正和召回；现状请询问提供部门。",
			"Whether a record has been changed, corrected or recalled. This certificate shows only the " +
				"corrections and recalls that the recipient stated at the download. Ask the holder about the " +
				"present."},
		"complete": {"其他材料", "Other materials"},
		"complete-limit": {
			"需求部门是否还收到过其他材料。这可以在台账中查明。",
			"Whether the recipient received other materials too. The ledger can show that."},
		"names": {"名称", "Names"},
		"names-limit": {
			"事项和用途的名称是否准确。名称由需求部门填写，请求中载明的是括号内的代码。",
			"Whether the names of the matter and the purpose are right. The recipient supplied them; its " +
				"request has the codes in brackets."},
		"paper": {"打印件", "Paper"},
		"paper-limit": {
			"打印件是否属实。请与核验通过的文件逐项比对。",
			"Whether a printout is genuine. Compare it with the checked file."},
	}
}
