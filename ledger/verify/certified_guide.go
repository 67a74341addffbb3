package verify

import (
	"encoding/base64"
	"fmt"
	"html"
	"slices"
	"strings"
)

// guidedStart marks the second form of a certificate's page, which tells its recipient how to check it.
const guidedStart = "<!-- xinqiao-certificate/2\n"

// GuidedCertificate turns the result of CompleteCertificate into one HTML file, in Chinese ("zh") or English ("en"),
// with the steps by which a recipient checks it. Check accepts that file. GuidedCertificate itself verifies nothing.
func GuidedCertificate(signed []byte, lang string) ([]byte, error) {
	_, c, err := decodeCertificate(signed)
	if err != nil {
		return nil, fmt.Errorf("read the certificate: %w", err)
	}
	return c.in(lang).guidedPage(signed), nil
}

// guidedPage is part of the format, as page is.
func (w certificateWriter) guidedPage(proof []byte) []byte {
	claim := w.text("收到本证明的单位：请按下方“如何核验本证明”的步骤核验，通过后再采信。",
		"To whoever receives this certificate: follow the steps under “How to check this certificate” "+
			"before you rely on it.")
	summary := w.summary()
	summary.lines = slices.Insert(summary.lines, 0, line{w.text("证明编号", "Number"), w.number()})
	sections := slices.Concat([]section{summary}, w.content(), []section{w.guide(), w.limits()})
	return []byte(fmt.Sprintf(printableHead, w.lang, html.EscapeString(w.title())) +
		htmlSection(w.lang, w.title(), claim, sections) + printableFoot +
		guidedStart + base64.StdEncoding.EncodeToString(proof) + proofEnd)
}

// number is the ID of the access in groups of four, so that it can be read aloud.
func (w certificateWriter) number() string {
	var groups []string
	for group := range slices.Chunk([]rune(oneLine(w.Entry)), 4) {
		groups = append(groups, string(group))
	}
	return strings.Join(groups, " ")
}

// guide names no address or telephone number: a forger would put their own there.
func (w certificateWriter) guide() section {
	step := func(n int, zh, en string) line {
		return line{fmt.Sprintf(w.text("第 %d 步", "Step %d"), n), w.text(zh, en)}
	}
	holder := w.name(w.HolderName)
	return section{w.text("如何核验本证明", "How to check this certificate"), []line{
		step(1, "请出示人把下载的原文件发给您，文件名以 .html 结尾。PDF、照片和打印件都无法核验。",
			"Ask the bearer to send you the file that they downloaded. Its name ends in .html. "+
				"A PDF, photograph or printout cannot be checked."),
		step(2, "向出具地的政务数据共享主管部门索取两个文件：核验页（xinqiao-verify.html）和信任文件（trust.json）。"+
			"以后核验其他证明时可以继续使用。不知道如何联系的，请询问"+holder+"，或拨打出具地的 12345 政务服务便民热线。",
			"Ask the authority for government data sharing of the place of issue for two files: the verify page "+
				"(xinqiao-verify.html) and the trust file (trust.json). "+
				"You can use them again for other certificates. To reach the authority, ask "+holder+
				", or call the government service hotline 12345 of that place."),
		step(3, "在电脑上用浏览器打开核验页，把本证明和信任文件拖进去。不需要联网。",
			"On a computer, open the verify page in a browser. Drop this certificate and the trust file on it. "+
				"You need no network."),
		step(4, "页面显示绿色的“核验通过”，才说明证明真实且在有效期内。再把当事人的号码与出示人的身份证件比对。",
			"Only a green “Proven” means that the certificate is genuine and still valid. "+
				"Then compare the person's number with the bearer's identity document."),
		{w.text("注意", "Caution"), w.text("不要使用出示人提供的核验页、信任文件、网址或电话，否则伪造的证明也可能显示为通过。",
			"Do not use a verify page, trust file, web address or telephone number that the bearer gives you. "+
				"With those, a forgery can appear to pass.")},
	}}
}
