package stamp

import (
	"slices"

	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu/types"
)

const pdfSignatureNote = "原件印章：原件含 PDF 数字签名，未作验证；本件不含该签名，请在原件上验证"

// removeSignatures takes the signed fields out of the form, because viewers would report them as broken by the label.
// Their appearances stay, as stamp annotations, and the label says so.
func (u *pdfUpdate) removeSignatures(catalog pdfDict) error {
	if form, err := u.file.DereferenceDict(catalog.Dict["AcroForm"]); err != nil || form == nil {
		return nil // viewers ignore a malformed form
	}
	form, err := u.child(catalog, "AcroForm")
	if err != nil || !u.removeSigned(form, "Fields", false, map[int]bool{}, 0) {
		return err
	}
	u.set(form, "SigFlags", types.Integer(0))
	u.set(catalog, "Perms", types.Dict{})
	u.design.lines = append(slices.Clip(u.design.lines), []rune(pdfSignatureNote))
	return nil
}

// removeSigned reports whether it found a signature among the fields under a key. The children of a signed field are
// its widgets.
func (u *pdfUpdate) removeSigned(parent pdfDict, key string, widgets bool, seen map[int]bool, depth int) (found bool) {
	fields, _ := u.file.DereferenceArray(parent.Dict[key])
	kept := slices.DeleteFunc(slices.Clone(fields), func(o types.Object) bool {
		ref, ok := o.(types.IndirectRef)
		d, _ := u.file.DereferenceDict(o)
		field := pdfDict{d, ref.ObjectNumber.Value()}
		if !ok || d == nil || seen[field.object] || depth > maxTreeDepth {
			return false
		}
		seen[field.object] = true
		value, _ := u.file.DereferenceDict(d["V"])
		signed := widgets || value["ByteRange"] != nil
		found = u.removeSigned(field, "Kids", signed, seen, depth+1) || signed || found
		if signed {
			for _, entry := range []string{"FT", "V", "T", "Lock", "Parent"} {
				d.Delete(entry)
			}
			u.set(field, "Subtype", types.Name("Stamp"))
		}
		return signed
	})
	if len(kept) < len(fields) {
		u.set(parent, key, kept)
	}
	return found
}
