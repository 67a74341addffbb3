package governance

import (
	"regexp"

	"xinqiao/policy/profile"
)

// pinProfile adds the hash of this program's legal profile to a baseline that only names it, as "profile: cn" does.
// The signed text must have the hash, so that every node applies the same law. Other text is returned unchanged.
func pinProfile(baseline []byte) ([]byte, error) {
	const name = `["']?([a-z][a-z0-9-]*)["']?`
	line := regexp.MustCompile(`(?m)^profile:[ \t]*(?:` + name + `|\{ *name: *` + name + ` *\})[ \t]*(?:#.*)?\r?$`)
	match := line.FindSubmatch(baseline)
	if match == nil {
		return baseline, nil
	}
	named := string(match[1]) + string(match[2])
	text, err := profile.Text(named)
	if err != nil {
		_, err = profile.Find(profile.Ref{Name: named}) // its error lists the profiles
		return nil, err
	}
	p, err := profile.Parse(text)
	if err != nil {
		return nil, err
	}
	return line.ReplaceAllLiteral(baseline, []byte("profile: {name: "+p.Name+", sm3: "+p.SM3+"}")), nil
}
