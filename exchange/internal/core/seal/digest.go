package seal

import (
	"archive/zip"
	"bytes"
	"cmp"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"encoding/base64"
	"hash"
	"slices"
	"strings"
)

type digestKey struct {
	file   *zip.File
	method string
}

// keyedSM3 names a hash whose key the document does not give.
const keyedSM3 = "1.2.156.10197.1.401.2"

func (s *signature) checkMethod() string { return s.info.First("References").Attribute("CheckMethod") }

// methodOf returns the hash function that a name or object identifier stands for, or "".
func methodOf(name string) string {
	switch strings.ToUpper(strings.ReplaceAll(name, "-", "")) {
	case "SM3", "1.2.156.10197.1.401", "1.2.156.10197.1.401.1":
		return "SM3"
	case "SHA256", "2.16.840.1.101.3.4.2.1":
		return "SHA256"
	case "SHA1", "1.3.14.3.2.26":
		return "SHA1"
	case "MD5", "1.2.840.113549.2.5":
		return "MD5"
	}
	return ""
}

// strong reports whether a matching hash shows that a file is intact. The other methods can only show a change.
func strong(method string) bool { return method == "SM3" || method == "SHA256" }

func (v *verifier) newHash(method string) hash.Hash {
	return map[string]func() hash.Hash{"SM3": v.engine.NewHash, "SHA256": sha256.New, "SHA1": sha1.New,
		"MD5": md5.New}[method]()
}

func (v *verifier) sum(method string, content []byte) []byte {
	h := v.newHash(method)
	h.Write(content)
	return h.Sum(nil)
}

// methodIn returns the method by which value contains the hash of content, or "".
func (v *verifier) methodIn(value, content []byte) string {
	for _, method := range []string{"SM3", "SHA256", "SHA1", "MD5"} {
		sum := v.sum(method, content)
		if bytes.Contains(value, sum) || bytes.Contains(value, base64.StdEncoding.AppendEncode(nil, sum)) {
			return method
		}
	}
	return ""
}

// digest hashes a file once, however many signatures cover it.
func (v *verifier) digest(method string, f *zip.File) ([]byte, error) {
	key := digestKey{f, method}
	if v.digests[key] == nil {
		h := v.newHash(method)
		if err := v.Copy(h, f); err != nil {
			return nil, err
		}
		v.digests[key] = h.Sum(nil)
	}
	return v.digests[key], nil
}

// A reference is a covered file with its sealed hash.
type reference struct {
	name string
	file *zip.File // nil if it is missing
	hash []byte
}

// references returns each file that s covers in the order of the archive, which is read in large chunks.
func (v *verifier) references(s *signature) (all []reference) {
	s.covered = map[*zip.File]bool{}
	for _, e := range s.info.First("References").All("Reference") {
		r := reference{name: v.Locate(s.name, e.Attribute("FileRef"))}
		r.file = v.File(r.name)
		r.hash, _ = base64.StdEncoding.DecodeString(e.First("CheckValue").Value()) // a malformed one does not match
		s.covered[r.file] = r.file != nil
		all = append(all, r)
	}
	slices.SortStableFunc(all, func(a, b reference) int { return cmp.Compare(v.offsets[a.file], v.offsets[b.file]) })
	return all
}

// checkReferences compares the covered files with their hashes, and reports whether it could. An unknown method is
// taken for SM3 if any hash matches, so that renaming the method hides nothing.
func (v *verifier) checkReferences(s *signature) (found fault, compared bool) {
	all := v.references(s)
	if len(all) == 0 {
		return fault{missing, s.name}, true
	}
	declared := methodOf(s.checkMethod())
	method := cmp.Or(declared, "SM3")
	compared = declared != ""
	var listSeen bool
	for _, r := range all {
		switch sum, err := v.digest(method, r.file); {
		case err != nil:
			return failure(r.name, err), true
		case bytes.Equal(sum, r.hash):
			compared = true
		case r.file == v.File(s.list.name) && !listSeen:
			listSeen = true
			found = worse(found, s.checkAdditions(func(b []byte) bool { return bytes.Equal(v.sum(method, b), r.hash) }))
		default:
			found = worse(found, fault{edited, r.name})
		}
	}
	if !compared || !strong(method) && found.reason == sound {
		return fault{reason: otherForm}, compared
	}
	return found, true
}
