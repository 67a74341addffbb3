package overview

import (
	"embed"
	"strconv"
	"strings"

	"xinqiao/exchange"
	"xinqiao/exchange/lang"
)

//go:embed i18n
var i18n embed.FS

var messages = lang.Load(i18n)

// label returns the text of a code, or the code itself if only a later release knows it.
func label(prefix, code string) lang.Text {
	if !messages.Has(prefix + "." + code) {
		return lang.Text{ZH: code, EN: code}
	}
	return messages.Lookup(prefix + "." + code)
}

// Text returns the name of the state.
func (s State) Text() lang.Text {
	if s == "" {
		s = StateUnknown
	}
	return label("state", string(s))
}

// Text returns the name of the state.
func (s ItemState) Text() lang.Text {
	if s == ItemUnknown {
		return StateUnknown.Text()
	}
	return label("item", string(s))
}

// Text says why a member is unknown.
func (r Reason) Text() lang.Text { return label("reason", string(r)) }

// Text returns the name of the source.
func (s Source) Text() lang.Text { return label("source", string(s)) }

// Problem says in one sentence what is wrong, without naming the member.
func (f Finding) Problem() lang.Text { return f.text("problem") }

// Action says in one sentence what the actor has to do, without the command.
func (f Finding) Action() lang.Text { return f.text("action") }

// text fills in the most specific message about the finding.
func (f Finding) text(prefix string) lang.Text {
	key := prefix + "." + string(f.Kind)
	switch {
	case messages.Has(key + "." + f.Detail):
		key += "." + f.Detail
	case f.Kind == KindUnknown && Reason(f.Detail).suspect() && messages.Has(key+".suspect"):
		key += ".suspect"
	}
	return lang.Text{ZH: f.fill(lang.ZH, key), EN: f.fill(lang.EN, key)}
}

func (f Finding) fill(l lang.Language, key string) string {
	var date, data string
	if !f.At.IsZero() {
		date = messages.Format(l, "due", day(f.At))
		data = messages.Format(l, "data", day(f.At))
	}
	detail := label("what", f.Detail)
	if f.Kind == KindUnknown {
		detail = Reason(f.Detail).Text()
	}
	return strings.NewReplacer("{what}", detail.In(l), "{which}", f.which(l), "{names}", f.names(l),
		"{day}", day(f.At), "{time}", f.At.In(exchange.Zone()).Format("2006-01-02 15:04 -07:00"), "{due}", date,
		"{data}", data, "{count}", strconv.Itoa(f.Count), "{total}", strconv.Itoa(f.Total),
	).Replace(messages.Lookup(key).In(l))
}

// names lists the things concerned.
func (f Finding) names(l lang.Language) string {
	if f.Kind == KindOldVersion {
		return strings.Join(f.Names, " < ")
	}
	list := strings.Join(f.Names, messages.Format(l, "comma"))
	if f.Count > len(f.Names) {
		return messages.Format(l, "more", list, f.Count)
	}
	return list
}

// which is names in brackets, or else a count above one.
func (f Finding) which(l lang.Language) string {
	switch {
	case len(f.Names) > 0:
		return messages.Format(l, "brackets", f.names(l))
	case f.Count > 1:
		return messages.Format(l, "brackets", messages.Format(l, "count", f.Count))
	}
	return ""
}

func (f Finding) command() string {
	switch f.Kind {
	case KindUnknown:
		if Reason(f.Detail).suspect() || Reason(f.Detail) == OldRelease {
			return ""
		}
	case KindExpired, KindExpiring:
		return RenewalCommand(f.Detail)
	case KindItemHeld, KindItemFailing, KindItemStale, KindItemQuestions:
		return "xinqiao source check"
	case KindBackup:
		return "xinqiao backup --dir DIR"
	case KindOverdue:
		return overdueCommand(f.Detail, f.Actor)
	case KindOldVersion:
		return "xinqiao manual operate/upgrade"
	}
	return "xinqiao doctor"
}

func overdueCommand(kind string, actor exchange.Dept) string {
	switch {
	case actor == exchange.Authority:
		return "xinqiao authority fetch"
	case kind == OverdueApplication:
		return "xinqiao share list"
	case kind == OverdueEmergency:
		return "xinqiao emergency list"
	case kind == OverdueFlag:
		return "xinqiao review list"
	case kind == OverdueCorrection:
		return "xinqiao correction list"
	}
	return ""
}

// RenewalCommand returns the commands that renew a kind of expiry. deploy/docs/operate/renewal.md has them in full.
func RenewalCommand(kind string) string {
	switch kind {
	case "root":
		return "xinqiao pki init --replaces, xinqiao authority renew"
	case "issuing-ca":
		return "xinqiao pki init --under"
	case "authority":
		return "xinqiao pki issue --dept authority --keyring FILE, xinqiao authority renew"
	case "certificate", "https":
		return "xinqiao renew --request"
	case "tls-file":
		return "systemctl restart xinqiao"
	case "crl":
		return "xinqiao pki revoke --refresh"
	case "person-crl":
		return "xinqiao manual runbooks/XinqiaoPersonListsEnd"
	case "administrator":
		return "xinqiao admin apply, xinqiao member set"
	case "system":
		return "xinqiao system reload"
	case "rule", "rules", "restrictions":
		return "xinqiao policy sign --keyring FILE, xinqiao policy publish"
	case "roster":
		return "xinqiao roster sign --keyring FILE, xinqiao roster publish"
	case "matters", "exception":
		return "xinqiao matter sign --keyring FILE, xinqiao matter publish"
	case "grant":
		return "xinqiao share request"
	case "calendar":
		return "xinqiao policy baseline"
	}
	return ""
}
