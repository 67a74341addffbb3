package rule

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
	"xinqiao/policy"
	"xinqiao/policy/calendar"
)

// Paraphrase says in plain words who may see which fields, for what and on what
// basis. It is what approvers read beside the rule. The vocabulary supplies the
// names; a code without one stands as it is. Languages other than English get
// Chinese. Departments stand with their codes: their names can come from a node that
// calls one by the name of another. Fields of the item that the rule does not mention are
// listed among those never shown.
func Paraphrase(r policy.Rule, v Vocabulary, language string) string {
	w := wordsZH()
	if lang.Of(language) == lang.EN {
		w = wordsEN()
	}
	var b strings.Builder
	c, _ := v.item(r.Item)
	fmt.Fprintf(&b, w.title, w.dept(v, r.Provider), w.pick(c.Title, c.TitleEN, string(r.Item)), r.ID)
	byStaff := !r.OnlyOwnRequests()
	for _, to := range r.To {
		if slices.Contains(r.Basis, exchange.BasisSubjectRequest) {
			fmt.Fprintf(&b, w.ownWho, w.dept(v, to.Dept), names(&w, v.Matters, to.Matters))
		}
		if !byStaff {
			continue
		}
		fmt.Fprintf(&b, w.who, w.dept(v, to.Dept), names(&w, v.Roles, to.Roles), names(&w, v.Matters, to.Matters))
		if to.Signed {
			b.WriteString(w.signed)
		}
	}
	fmt.Fprintf(&b, w.why, names(&w, v.Purposes, r.Purposes), w.bases(r.Basis))
	if len(r.Statute) > 0 {
		fmt.Fprintf(&b, w.statute, strings.Join(r.Statute, w.comma))
	}
	if r.IsMatch() {
		fmt.Fprintf(&b, w.match, r.Limits.Batch, r.Limits.Matches)
	} else {
		w.fields(&b, r, c)
	}
	w.params(&b, r, c)
	w.ownRequests(&b, r, c)
	if r.Limits.PerCase > 0 && byStaff {
		fmt.Fprintf(&b, w.perCase, r.Limits.PerCase)
	}
	if r.Limits.PerOfficerDay > 0 && byStaff {
		fmt.Fprintf(&b, w.perDay, r.Limits.PerOfficerDay)
	}
	if guesses(r, c) && !r.IsMatch() {
		fmt.Fprintf(&b, w.probes, r.Limits.MostProbes(v.Law), w.period(v.Law.GuessesCount))
	}
	if c.Table == nil && byStaff { // a table is about an area, which has no age
		b.WriteString(w.minors)
	}
	if slices.Contains(r.Basis, exchange.BasisConsent) {
		fmt.Fprintf(&b, w.guardian, guardianUnder(r, v.Law))
	}
	if len(r.Assurance) > 0 {
		ways := make([]string, len(r.Assurance))
		for i, l := range r.Assurance {
			ways[i] = w.levels[l]
		}
		fmt.Fprintf(&b, w.assurance, strings.Join(ways, w.comma))
	}
	if r.Confirm {
		b.WriteString(w.confirm)
	}
	if r.Watch {
		b.WriteString(w.watch)
	}
	fmt.Fprintf(&b, w.retain, w.span(r.Retain))
	if r.Onward == "deny" {
		b.WriteString(w.onward)
	}
	at := exchange.Zone()
	fmt.Fprintf(&b, w.valid, r.NotBefore.In(at).Format("2006-01-02"), r.NotAfter.In(at).Format("2006-01-02"))
	return b.String()
}

// guesses reports whether something under the rule answers a guess: views do, and the name with which
// anybody may ask. Of an item that is not known here that is not known either, and so is said.
func guesses(r policy.Rule, c exchange.CatalogueItem) bool {
	if c.NameField != "" || c.Item == "" {
		return true
	}
	for _, views := range r.Fields {
		if slices.ContainsFunc(views, policy.Probes) {
			return true
		}
	}
	return false
}

// wording is one language of Paraphrase.
type wording struct {
	language                    lang.Language
	comma                       string
	title, who, why, statute    string
	signed, match               string
	ownWho, logins, represented string
	loginNames                  map[policy.Login]string
	perCase, perDay, probes     string
	yearsBack, maxMonths        string
	minors, guardian            string
	assurance, confirm, watch   string
	levels                      map[policy.Assurance]string
	retain, onward, valid       string
	modes                       map[exchange.Mode]string
	never                       string
	basis                       map[exchange.BasisKind]string
	openQuote, closeQuote, line string
}

func wordsZH() wording {
	return wording{
		comma: "、", title: "%s 的“%s”（规则 %s）\n", who: "谁：%s 的%s，在办理%s时\n", why: "用途：%s；依据：%s\n",
		ownWho: "谁：当事人本人或代办人，经 %s，在办理%s时\n", logins: "本人每次查询须重新确认身份：%s\n", represented: "代办人可以查看：%s\n",
		loginNames: map[policy.Login]string{policy.LoginKey: "本人数字证书", policy.LoginOIDC: "统一身份认证",
			"": "本人数字证书；不含敏感字段时也可用统一身份认证"},
		signed:  "    每次查询须由经办人本人签名（有负责人批准的，负责人也须签名）\n",
		match:   "数据比对：只能得知名单上的人是否在册；每份名单最多 %d 人，三十天内最多 %d 次，须经办人和负责人签名\n",
		probes:  "对同一人的同一材料，%[2]s内最多回答 %[1]d 个不同的核对、判断或者与登记不符的姓名\n",
		statute: "法律依据：%s\n", perCase: "每个办件中，对同一人最多可读 %d 次\n", perDay: "每名经办人每天最多可读 %d 次\n",
		yearsBack: "%s：最早可查至本年之前第 %d 年的年初\n", maxMonths: "%s：每次最多 %d 个月\n",
		minors: "未成年人：每次查询须经负责人批准\n", guardian: "未满 %d 周岁的：同意须由监护人作出\n",
		assurance: "同意的取得方式限于：%s\n", confirm: "同意须经本部门向当事人本人核实后才有效\n",
		levels: map[policy.Assurance]string{policy.C1: "由当事人用本人密钥签名", policy.C2: "经政务身份认证平台", policy.C3: "在窗口书面作出", policy.C4: "由监护人作出", policy.C5: "由代理人凭授权委托书作出",
			policy.C6: "由单位的法定代表人或经办人作出"},
		watch:  "可以订阅变更：可以看到的字段发生变更时，告知对方“已变更”\n",
		retain: "保存期限：%s\n", onward: "不得再提供给他人\n", valid: "有效期：%s 至 %s（不含该日，北京时间）\n",
		modes: map[exchange.Mode]string{exchange.Value: "可以看到", exchange.Mask: "只能看到部分", exchange.Predicate: "只能得知是否成立",
			exchange.Compare: "只能核对", exchange.Exists: "只能得知有无"},
		never: "不能看到",
		basis: map[exchange.BasisKind]string{exchange.BasisConsent: "当事人同意", exchange.BasisStatutoryDuty: "法定职责", exchange.BasisEmergency: "紧急情况",
			exchange.BasisLegalClaim: "司法程序", exchange.BasisSubjectRequest: "本人请求", exchange.BasisDeceased: "死者近亲属查阅（经本部门核实）"},
		openQuote: "“", closeQuote: "”", line: "：",
	}
}

func wordsEN() wording {
	return wording{
		language: lang.EN, comma: ", ", title: "%s: %s (rule %s)\n", who: "Who: %s, %s, while handling %s\n",
		ownWho: "Who: the person or whoever acts for them, through %s, for %s\n",
		logins: "The person proves each request anew with: %s\n", represented: "A representative may fetch: %s\n",
		loginNames: map[policy.Login]string{policy.LoginKey: "their own key", policy.LoginOIDC: "an identity provider",
			"": "their own key or, without sensitive fields, an identity provider"},
		signed: "    Everybody named in a question, operator and supervisor, signs it\n",
		match: "Matches: may learn who on a roll is on record; at most %d people a roll and %d matches in 30 days, " +
			"each signed by the operator and a supervisor\n",
		probes: "At most %d different comparisons, predicates and wrong names about one person's record are answered in %s\n",
		why:    "Purpose: %s; basis: %s\n", statute: "Law: %s\n", perCase: "At most %d reads about one person in one case\n",
		perDay: "At most %d reads a day for each operator\n", minors: "Minors: a supervisor approves each access\n",
		yearsBack: "%s: the current year and at most %d years before it\n", maxMonths: "%s: at most %d months in " +
			"one request\n",
		guardian:  "Under the age of %d: the consent is the guardian's\n",
		assurance: "A consent has to be given: %s\n", confirm: "A consent counts once the person has told the holder that it is theirs\n",
		levels: map[policy.Assurance]string{policy.C1: "signed with the person's own key", policy.C2: "through the government identity platform", policy.C3: "on paper at a window", policy.C4: "by a guardian",
			policy.C5: "by an agent with a written mandate", policy.C6: "by an organisation's representative"},
		watch:  "Watches: may be told when a field that it may see has changed\n",
		retain: "Kept for: %s\n", onward: "May not be passed on\n",
		valid: "Valid: %s until %s (exclusive, UTC+8)\n",
		modes: map[exchange.Mode]string{exchange.Value: "May see", exchange.Mask: "May see part of", exchange.Predicate: "May learn whether",
			exchange.Compare: "May only compare", exchange.Exists: "May learn whether there is"},
		never: "May not see",
		basis: map[exchange.BasisKind]string{exchange.BasisConsent: "consent", exchange.BasisStatutoryDuty: "statutory duty", exchange.BasisEmergency: "emergency",
			exchange.BasisLegalClaim: "legal proceedings", exchange.BasisSubjectRequest: "the person's own request",
			exchange.BasisDeceased: "a near relative of somebody who has died, as the holder has confirmed"},
		openQuote: `"`, closeQuote: `"`, line: ": ",
	}
}

func (w *wording) pick(zh, en, code string) string {
	return cmp.Or(lang.Text{ZH: zh, EN: en}.In(w.language), code)
}

func (w *wording) period(p calendar.Period) string {
	return lang.Text{ZH: p.ZH(), EN: p.String()}.In(w.language)
}

// span says an ISO 8601 duration of years, months, weeks and days in words; another stays as it is.
func (w *wording) span(duration string) string {
	units := map[rune]calendar.Period{'Y': {N: 1, Unit: calendar.Years}, 'M': {N: 1, Unit: calendar.Months}, 'W': {N: 7, Unit: calendar.Days}, 'D': {N: 1, Unit: calendar.Days}}
	var parts []string
	n := 0
	for _, r := range strings.TrimPrefix(duration, "P") {
		if r >= '0' && r <= '9' {
			n = n*10 + int(r-'0')
			continue
		}
		p, known := units[r]
		if !known {
			return duration
		}
		p.N *= n
		parts, n = append(parts, w.period(p)), 0
	}
	return strings.Join(parts, w.comma)
}

func (w *wording) name(terms []policy.Term, code string) string {
	for _, t := range terms {
		if t.Code == code {
			return w.pick(t.ZH, t.EN, code)
		}
	}
	return code
}

func (w *wording) dept(v Vocabulary, d exchange.Dept) string {
	return w.name(v.Depts, string(d)) + " (" + string(d) + ")"
}

// names renders the codes of a list.
func names[T ~string](w *wording, terms []policy.Term, list []T) string {
	out := make([]string, len(list))
	for i, c := range list {
		out[i] = w.openQuote + w.name(terms, string(c)) + w.closeQuote
	}
	return strings.Join(out, w.comma)
}

func (w *wording) bases(list []exchange.BasisKind) string {
	out := make([]string, len(list))
	for i, b := range list {
		out[i] = w.basis[b]
	}
	return strings.Join(out, w.comma)
}

// fields lists the fields by mode, the most open first, and last those that
// are never shown.
func (w *wording) fields(b *strings.Builder, r policy.Rule, c exchange.CatalogueItem) {
	title := func(f exchange.Field) string {
		cf, _ := field(c, f)
		return w.pick(cf.Label(), cf.LabelEN(), string(f))
	}
	order := slices.Sorted(maps.Keys(r.Fields))
	if len(c.Fields) > 0 {
		order = order[:0]
		for _, cf := range c.Fields {
			order = append(order, cf.Name)
		}
	}
	for mode := exchange.Value; mode > exchange.Never; mode-- {
		var list []string
		for _, f := range order {
			for _, v := range r.Fields[f] {
				switch zh, en, total := c.DescribeTotal(v); {
				case v.Mode != mode:
				case total:
					list = append(list, w.pick(zh, strings.TrimPrefix(en, "whether "), v.Predicate))
				case mode == exchange.Predicate:
					list = append(list, title(f)+" ("+v.Predicate+")")
				default:
					list = append(list, title(f))
				}
			}
		}
		if len(list) > 0 {
			fmt.Fprintf(b, "%s%s%s\n", w.modes[mode], w.line, strings.Join(list, w.comma))
		}
	}
	var never []string
	for _, f := range order {
		if len(r.Fields[f]) == 0 {
			never = append(never, title(f))
		}
	}
	if len(never) > 0 {
		fmt.Fprintf(b, "%s%s%s\n", w.never, w.line, strings.Join(never, w.comma))
	}
}

// ownRequests says how people prove their own requests, and what their representatives get.
func (w *wording) ownRequests(b *strings.Builder, r policy.Rule, c exchange.CatalogueItem) {
	if !slices.Contains(r.Basis, exchange.BasisSubjectRequest) {
		return
	}
	var logins, fields []string
	for _, login := range r.Logins {
		logins = append(logins, w.loginNames[login])
	}
	fmt.Fprintf(b, w.logins, cmp.Or(strings.Join(logins, w.comma), w.loginNames[""]))
	for _, name := range r.Representatives {
		f, _ := c.Field(name)
		fields = append(fields, w.pick(f.Label(), f.LabelEN(), string(name)))
	}
	if fields != nil {
		fmt.Fprintf(b, w.represented, strings.Join(fields, w.comma))
	}
}

// params says which periods may be requested.
func (w *wording) params(b *strings.Builder, r policy.Rule, c exchange.CatalogueItem) {
	for _, name := range paramNames(&r) {
		title := name
		if i := slices.IndexFunc(c.Params, func(p exchange.Param) bool { return p.Name == name }); i >= 0 {
			title = w.pick(c.Params[i].Title, c.Params[i].TitleEN, name)
		}
		fmt.Fprintf(b, w.yearsBack, title, r.Params[name].MaxYearsBack)
		if months := r.Params[name].MaxMonths; months > 0 {
			fmt.Fprintf(b, w.maxMonths, title, months)
		}
	}
}
