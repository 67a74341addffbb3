package verify

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"fmt"
	"html"
	"io"
	"strings"
	"time"

	"xinqiao/exchange"
)

const certificateStart = "<!-- xinqiao-certificate/1\n"

// certificateIn returns a file's text if it is a person's or a response certificate, or else nil.
func certificateIn(file io.ReaderAt, size int64) ([]byte, error) {
	if zip, err := looksLikeZip(file, size); zip || err != nil || size > maxArchive {
		return nil, err
	}
	raw, err := io.ReadAll(io.NewSectionReader(file, 0, size))
	page := withPlainLineEnds(bytes.TrimPrefix(raw, []byte("\ufeff")))
	// A page that an editor has saved as UTF-16 is still recognised, and then fails as altered.
	ascii := withPlainLineEnds(bytes.ReplaceAll(page, []byte{0}, nil))
	if err != nil || !bytes.Contains(ascii, []byte(startOf(ascii))) && !isResponseCertificate(page) {
		return nil, err
	}
	return page, nil
}

// startOf returns the line before a page's proof.
func startOf(page []byte) string {
	if bytes.Contains(page, []byte(guidedStart)) {
		return guidedStart
	}
	return certificateStart
}

func (c *certificateCheck) checkPage() error {
	for _, lang := range []string{"zh", "en"} {
		w := c.record.in(lang)
		if bytes.Equal(c.page, w.page(c.embedded)) || bytes.Equal(c.page, w.guidedPage(c.embedded)) {
			return nil
		}
	}
	return fail(ReasonAltered, "", "the page was edited or saved again; use the original download")
}

// A certificateWriter writes a certificate in one language. Its page is part of the format: verifiers compare it byte
// for byte. Another wording or layout needs another certificateStart.
type certificateWriter struct {
	CertifiedRecord
	lang string
}

func (c CertifiedRecord) in(lang string) certificateWriter {
	return certificateWriter{c, phrase{"zh", "en"}.in(lang)}
}

func (w certificateWriter) text(zh, en string) string { return phrase{zh, en}.in(w.lang) }

func (w certificateWriter) name(n ListName) string { return oneLine(cmp.Or(w.text(n.ZH, n.EN), n.ZH)) }

// oneLine is visible for what people have typed, where line ends and wide or repeated spaces are ordinary.
func oneLine(s string) string {
	space := func(r rune) bool { return strings.ContainsRune(" \t\r\n\u00a0\u3000", r) }
	return visible(strings.Join(strings.FieldsFunc(s, space), " "))
}

// title has no text of the signer's choice.
func (w certificateWriter) title() string {
	return fmt.Sprintf(w.text("%s出具的记录证明", "Certificate issued by %s"), w.name(w.HolderName))
}

func (w certificateWriter) page(proof []byte) []byte {
	claim := w.text("本证明以核验结果为准：请用 xqverify 或核验页检查下载的原文件，信任文件须直接向主管部门索取。",
		"Rely on this certificate only after checking the downloaded file with xqverify or the verify page. "+
			"Get the trust file from the sharing authority itself.")
	return []byte(fmt.Sprintf(printableHead, w.lang, html.EscapeString(w.title())) +
		htmlSection(w.lang, w.title(), claim, w.sections()) + printableFoot +
		certificateStart + base64.StdEncoding.EncodeToString(proof) + proofEnd)
}

func (w certificateWriter) sections() []section {
	out := append([]section{w.summary()}, w.content()...)
	return append(out, w.limits())
}

func (w certificateWriter) summary() section {
	lines := []line{
		{w.text("材料", "Record"), w.name(w.ItemName)},
		{w.text("当事人", "About"), w.identifier(w.Subject)},
	}
	if w.Representative != (exchange.Subject{}) {
		lines = append(lines, line{w.text("代为申请人", "Fetched for them by"), w.identifier(w.Representative)})
	}
	for _, p := range w.Period {
		lines = append(lines, line{w.text("期间", "Period"), w.name(p.Title) + " " + oneLine(p.Value)})
	}
	at := func(unix int64) string { return beijingTime(time.Unix(unix, 0)) }
	return section{w.text("概要（北京时间）", "Summary (Beijing time)"), append(lines,
		line{w.text("用途（申请人自填，未经核实）", "Purpose (the applicant's own words)"), oneLine(w.Purpose)},
		line{w.text("数据截至", "Data as of"), at(w.AsOf)},
		line{w.text("出具时间", "Issued"), at(w.Issued)},
		line{w.text("有效期至", "Valid until"), at(w.Until - 1)},
		line{w.text("台账条目", "Ledger entry"), oneLine(w.Origin + " " + w.Entry)})}
}

func (w certificateWriter) identifier(s exchange.Subject) string {
	document := map[exchange.Document]phrase{
		exchange.Passport:         {"护照", "Passport"},
		exchange.HKMacaoPermit:    {"港澳居民来往内地通行证", "Travel permit for Hong Kong and Macao residents"},
		exchange.TaiwanPermit:     {"台湾居民来往大陆通行证", "Travel permit for Taiwan residents"},
		exchange.ForeignResident:  {"外国人永久居留身份证", "Foreign permanent resident ID card"},
		exchange.BirthCertificate: {"出生医学证明", "Birth certificate"},
	}[s.Document].in(w.lang)
	return oneLine(cmp.Or(document, string(s.Document)) + " " + s.Country + " " + s.ID)
}

func (w certificateWriter) content() (out []section) {
	title := w.text("证明内容", "Certified content")
	if len(w.Rows) == 0 {
		return []section{{title, []line{{w.text("结果", "Result"), w.text("本部门在上述范围内没有查到该号码的有效记录。",
			"This department has no valid record under this number, within the scope above.")}}}}
	}
	for i, row := range w.Rows {
		s := section{title: title}
		if len(w.Rows) > 1 {
			s.title += fmt.Sprintf(w.text("（第 %d 条，共 %d 条）", " (%d of %d)"), i+1, len(w.Rows))
		}
		for j, value := range row {
			s.lines = append(s.lines, line{w.name(w.Fields[j].Title), cmp.Or(oneLine(value), w.text("（空）", "(empty)"))})
		}
		out = append(out, s)
	}
	return out
}

func (w certificateWriter) limits() section {
	return section{w.text("离线核验无法得知的事项", "What an offline check cannot know"), []line{
		{w.text("此后的变化", "Later changes"), w.text("记录是否已变更、更正或撤销，部门的密钥是否已吊销。如有疑问，请索取新的证明。",
			"Whether the record has been changed, corrected or revoked, or the department's key revoked. "+
				"If in doubt, ask for a new certificate.")},
		{w.text("出示人", "The bearer"), w.text("出示人是否为当事人。文件可以复制，请核对身份证件。",
			"Whether the bearer is the person. A file can be copied, so check their identity document.")},
		{w.text("其他内容", "Other fields"), w.text("记录中还有什么。列出哪些内容由申请人选择。",
			"What else the record says. The applicant chose the fields.")},
		{w.text("打印件", "Paper"), w.text("打印件是否属实。请与核验通过的文件逐项比对。",
			"Whether a printout is genuine. Compare it with the checked file.")},
	}}
}
