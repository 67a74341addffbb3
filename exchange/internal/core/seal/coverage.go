package seal

import (
	"archive/zip"
	"maps"
	"path"
	"slices"
	"strings"

	"xinqiao/exchange/internal/core/ofd"
)

// checkCoverage looks for files that no seal covers. A document, version, page or annotation counts as added. Some
// producers leave out templates or resources, so any other file only keeps the seals from being called intact.
func (v *verifier) checkCoverage(bodies []*ofd.Element) fault {
	covered := v.coveredFiles()
	for _, body := range bodies {
		seals := slices.DeleteFunc(slices.Clone(v.signatures), func(s *signature) bool { return s.body != body })
		if len(seals) == 0 && covered[v.File(ofd.Entry)] {
			continue // the document was there at sealing
		}
		names, failed := v.content(body)
		for _, name := range names {
			f := v.File(name)
			if f != nil && !covered[f] {
				return fault{added, name}
			}
			for _, s := range seals { // none vouches for what only another covers
				if f != nil && !s.covered[f] {
					s.fault = worse(s.fault, fault{partial, name})
				}
			}
		}
		if failed.reason != sound {
			return failed
		}
	}
	for _, f := range v.Files {
		if !covered[f] && !v.own[f] && f != v.File(ofd.Entry) && !isLitter(f) {
			return fault{partial, f.Name}
		}
	}
	return fault{}
}

// coveredFiles returns what the seals cover. Beside an intact seal, a signature that cannot be verified covers nothing
// but a document of its own: anybody could add one.
func (v *verifier) coveredFiles() map[*zip.File]bool {
	verified := map[*ofd.Element]bool{}
	for _, s := range v.signatures {
		verified[s.body] = verified[s.body] || intact(s.fault.reason.verdict())
	}
	covered := map[*zip.File]bool{}
	for _, s := range v.signatures {
		if !verified[s.body] || intact(s.fault.reason.verdict()) {
			maps.Copy(covered, s.covered)
		}
	}
	return covered
}

// content returns the root file, versions, pages and annotations of a document.
func (v *verifier) content(body *ofd.Element) (names []string, failed fault) {
	for _, version := range body.All("Versions", "Version") {
		names = append(names, v.Locate("", version.Attribute("BaseLoc")))
	}
	if len(body.All("DocRoot")) != 1 {
		return nil, fault{missing, ofd.Entry}
	}
	root := v.Locate("", body.First("DocRoot").Value())
	names = append(names, root)
	doc, _, err := v.parse(root)
	if err != nil {
		return names, failure(root, err)
	}
	if doc.Root.First("Pages") == nil {
		return names, fault{missing, root}
	}
	for _, page := range doc.Root.All("Pages", "Page") {
		names = append(names, v.Locate(root, page.Attribute("BaseLoc")))
	}
	for _, location := range doc.Root.All("Annotations") {
		name := v.Locate(root, location.Value())
		if v.File(name) == nil {
			continue
		}
		index, _, err := v.parse(name)
		if err != nil {
			return names, failure(name, err)
		}
		for _, file := range index.Root.All("Page", "FileLoc") {
			names = append(names, v.Locate(name, file.Value()))
		}
	}
	return names, fault{}
}

// isLitter reports a file that an operating system adds when a folder is zipped again.
func isLitter(f *zip.File) bool {
	name := ofd.Fold(f.Name)
	return strings.HasPrefix(name, "__macosx/") ||
		slices.Contains([]string{".ds_store", "thumbs.db", "desktop.ini"}, path.Base(name))
}
