package node

import (
	"context"
	"errors"
	"fmt"
	"io"

	"xinqiao/crypto/cert"
	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/admin"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/core/ofd"
	"xinqiao/exchange/internal/core/seal"
	"xinqiao/exchange/internal/node/host"
	"xinqiao/exchange/internal/readable"
)

// CheckCopyAlone is CheckCopy without a node: root is the exchange's root certificate, and holder
// the one in the copy, both in PEM. That the holder's was not withdrawn only a node knows.
func CheckCopyAlone(root, holder []byte, c admin.CopyAct) (a exchange.Annotation, err error) {
	trusted, err := cert.DecodeChain(root)
	if err != nil {
		return a, err
	}
	chain, err := cert.DecodePEM(holder)
	if err != nil {
		return a, err
	}
	id, err := cert.Inspect(chain)
	if err != nil {
		return a, err
	}
	for _, e := range []gm.Engine{gm.Emmansun(), gm.Tjfoc()} {
		if a, err = broker.OpenAnnotation(e, id.Key, c.Signed); err != nil {
			return a, fmt.Errorf("the annotation is not signed with the key in %s: %w", broker.AnnotationHolder, err)
		}
	}
	if id, err = cert.Verify(trusted, chain, a.Made); err != nil {
		return a, fmt.Errorf("%s is not a certificate of this exchange: %w", broker.AnnotationHolder, err)
	}
	if id.Usage != cert.Signing || id.Dept != string(a.Holder) || a.File != c.File {
		return a, errors.New("the annotation belongs to another file, or its signer is not the holder")
	}
	return a, nil
}

// ReadableNames returns the files that a readable copy has in front of an original with the extension: the annotated
// document, the recipient's statement, its signature and the certificates.
func ReadableNames(extension string) []string {
	return []string{readable.Document + extension, readable.StatementFile, readable.SignatureFile,
		readable.CertificateFile}
}

// CheckReadableAlone is admin.CheckReadable without a node. root is the exchange's root certificate, in PEM.
func CheckReadableAlone(root []byte, a admin.ReadableAct) (code string, err error) {
	trusted, err := cert.DecodeChain(root)
	if err != nil {
		return "", err
	}
	for _, e := range []gm.Engine{gm.Emmansun(), gm.Tjfoc()} {
		if code, err = readable.Verify(e, readable.Claim(a), readable.ByRoot(trusted)); err != nil {
			return "", err
		}
	}
	return code, nil
}

// CheckSeals verifies the seals of an attachment. It returns nil unless the content is an OFD document. rootsFile is
// the path of the trusted CAs' certificates, or empty.
func CheckSeals(ctx context.Context, rootsFile string, file *io.SectionReader) (*exchange.SealReport, error) {
	roots, err := host.ReadSealRoots(rootsFile)
	if err != nil {
		return nil, err
	}
	mark := make([]byte, len(ofd.Mark))
	if _, err := file.ReadAt(mark, 0); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if string(mark) != ofd.Mark {
		return nil, nil
	}
	result, err := seal.Verify(ctx, gm.Emmansun(), roots, file, file.Size())
	if err != nil {
		return nil, err
	}
	return &result.SealReport, nil
}
