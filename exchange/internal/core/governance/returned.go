package governance

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"xinqiao/crypto/canon"
	"xinqiao/policy/rule"
)

// ErrReturned refuses a bundle with a signature that Signing.Return has voided. It wraps rule.ErrBundle.
var ErrReturned = fmt.Errorf("%w: the change was returned, so its first signature is void: both must sign again",
	rule.ErrBundle)

// returnedFile lists the void signatures. Deleting the half-signed file would not do, as signers pass copies around.
func returnedFile(dir string) string { return filepath.Join(dir, "signatures.returned") }

func readReturned(dir string) (void []rule.Signature, err error) {
	content, err := os.ReadFile(returnedFile(dir))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = canon.Unmarshal(content, &void)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: read %s: %w", rule.ErrBundle, returnedFile(dir), err)
	}
	return void, nil
}

// CheckNotReturned returns ErrReturned if the fully signed bundle of a kind in a rules directory has a void signature.
func CheckNotReturned(dir string, kind rule.Kind) error {
	bundle, _, err := readBundleFile(signedFile(dir, kind))
	if err != nil {
		return err
	}
	return checkSignatures(dir, bundle)
}

func checkSignatures(dir string, bundle rule.Signed) error {
	void, err := readReturned(dir)
	if slices.ContainsFunc(bundle.Signatures, func(s rule.Signature) bool { return slices.Contains(void, s) }) {
		return ErrReturned
	}
	return err
}

// unlessReturned reads a bundle's file as if it were missing when one of its signatures is void.
func unlessReturned(path string) (rule.Signed, rule.Manifest, error) {
	bundle, m, err := readBundleFile(path)
	if err == nil {
		err = checkSignatures(filepath.Dir(path), bundle)
	}
	if errors.Is(err, ErrReturned) {
		return rule.Signed{}, rule.Manifest{}, nil
	}
	return bundle, m, err
}

// Return voids the first signature of a bundle that waits for the second. The texts stay as they are.
// replace must write a file atomically and durably, because a damaged list of void signatures stops all signing.
func (s *Signing) Return(replace func(path string, content []byte) error) error {
	if !s.Second {
		return errors.New("the bundle has no signature to void")
	}
	void, err := readReturned(s.dir)
	if err != nil {
		return err
	}
	content := canon.MustMarshal(append(void, s.next.Signatures...))
	if err := replace(returnedFile(s.dir), content); err != nil {
		return err
	}
	return os.Remove(halfFile(s.dir, s.Kind))
}
