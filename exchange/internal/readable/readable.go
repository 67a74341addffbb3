package readable

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"time"

	"xinqiao/crypto/cert"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/broker"
	"xinqiao/exchange/internal/core/glossary"
	"xinqiao/exchange/internal/core/local"
	"xinqiao/exchange/internal/core/ofd"
	"xinqiao/exchange/internal/core/seal"
	"xinqiao/exchange/internal/readable/stamp"
)

// The names that a readable copy adds. The document's is Document with the original's extension.
const (
	Document        = "readable"
	StatementFile   = "readable.tbs"
	SignatureFile   = "readable.sig"
	CertificateFile = "recipient.pem"
)

const op = "readable.Make"

// fetchTimeout leaves time for the annotation before a caller stops waiting for the response, after a minute.
const fetchTimeout = 30 * time.Second

// A Maker makes readable copies for its department.
type Maker struct {
	Member     *local.Member
	Department func(exchange.Dept) string // returns the Chinese name
	SealRoots  seal.Roots
}

// Make fetches a copy and returns its ZIP archive with the readable files in front of the original, and the SM3 hash
// of the annotated document. It stores nothing.
func (m Maker) Make(ctx context.Context, c *broker.Copy) (archive []byte, hash string, err error) {
	file := c.File()
	if err := stamp.Check(file.Type, file.Size); err != nil {
		return nil, "", refuse(err)
	}
	limited, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	notes, original, err := fetch(limited, c)
	if err != nil && limited.Err() != nil && ctx.Err() == nil {
		return nil, "", refuse(stamp.ErrTimeout)
	} else if err != nil {
		return nil, "", err
	}
	var a exchange.Annotation
	if err := json.Unmarshal(content(notes, broker.AnnotationText), &a); err != nil {
		return nil, "", err
	}
	names, err := glossary.Read(ctx, m.Member)
	if err != nil {
		return nil, "", local.LedgerError(op, err)
	}
	s := statement{Annotation: sum(m.Member.Engine, content(notes, broker.AnnotationBytes)),
		Name: Document + path.Ext(file.Name()), Made: m.Member.Clock().UTC()}
	label := m.label(a, names, s.code())
	if file.Type == ofd.MediaType {
		label.Seals, err = seal.Verify(ctx, m.Member.Engine, m.SealRoots, bytes.NewReader(original), file.Size)
		if err != nil {
			return nil, "", err
		}
		label.Lines = append(label.Lines, sealLines(label.Seals.SealReport)...)
	}
	marked, err := stamp.Apply(ctx, file.Type, original, label)
	if err != nil {
		return nil, "", refuse(err)
	}
	s.Hash = sum(m.Member.Engine, marked)
	signed, err := m.sign(ctx, s)
	if err != nil {
		return nil, "", err
	}
	notes = append(append(notes, broker.Note{Name: s.Name, Content: marked}), signed...)
	archive, err = pack(append(notes, broker.Note{Name: file.Name(), Content: original}))
	return archive, s.Hash, err
}

func refuse(err error) error {
	if reason, ok := errors.AsType[stamp.Refusal](err); ok {
		return &exchange.Error{Kind: exchange.Unsupported, Code: exchange.CodeDocument, Op: op, Msg: string(reason),
			Hint: "download the plain copy, which contains the original"}
	}
	return err
}

// label is in Chinese whatever the caller's language, because the document is.
func (m Maker) label(a exchange.Annotation, names glossary.Glossary, code string) stamp.Label {
	recipient, purpose := m.Department(a.Recipient), names.Purposes.Of(string(a.Purpose)).ZH
	return stamp.Label{Code: code, Watermark: "仅供" + recipient + "用于" + purpose, Lines: []string{
		"加注件：仅限下列部门和用途使用，他用或逾期无效",
		"接收部门：" + recipient,
		"用途：" + purpose + "（事项：" + names.Matters.Of(string(a.Matter)).ZH + "）",
		"有效期至：" + a.Until.In(exchange.Zone()).Format("2006年1月2日15时04分") + "（北京时间）",
		"提供部门：" + m.Department(a.Holder),
		"台账条目：" + a.Entry,
	}}
}

// sealLines says what the original's seals were, the worst first.
func sealLines(r exchange.SealReport) (lines []string) {
	const most = 3
	for _, f := range r.Findings[:min(most, len(r.Findings))] {
		lines = append(lines, "原件印章："+f.ZH)
	}
	if len(r.Findings) > most {
		lines = append(lines, fmt.Sprintf("原件另有 %d 个印章或签名", len(r.Findings)-most))
	}
	if r.Verdict != exchange.SealNone {
		lines = append(lines, "本件不含电子印章，印章图样仅供参考；请在原件上验章")
	}
	return lines
}

// sign returns the statement, its signature and the certificates, in the forms that openssl takes.
func (m Maker) sign(ctx context.Context, s statement) ([]broker.Note, error) {
	fingerprint, key, err := m.Member.Signer(op)
	if err != nil {
		return nil, err
	}
	chain, err := listed(ctx, m.Member, m.Member.Self, fingerprint)
	if err != nil {
		return nil, err
	}
	body, err := json.Marshal(s)
	if err != nil {
		return nil, err
	}
	sig, err := key.Sign(domain, body)
	if err != nil {
		return nil, fmt.Errorf("sign the readable copy: %w", err)
	}
	return []broker.Note{{Name: StatementFile, Content: preimage(body)}, {Name: SignatureFile, Content: sig.ASN1()},
		{Name: CertificateFile, Content: cert.EncodePEM(chain)}}, nil
}

// fetch reads a plain copy through the holder's gate and takes it apart.
func fetch(ctx context.Context, c *broker.Copy) (notes []broker.Note, original []byte, err error) {
	plain := bytes.NewBuffer(make([]byte, 0, c.Size()))
	if err := c.WriteFrom(ctx, plain, 0); err != nil {
		return nil, nil, err
	}
	z, err := zip.NewReader(bytes.NewReader(plain.Bytes()), c.Size())
	if err != nil {
		return nil, nil, err
	}
	for _, f := range z.File {
		at, err := f.DataOffset()
		if err != nil {
			return nil, nil, err
		}
		notes = append(notes, broker.Note{Name: f.Name, Content: plain.Bytes()[at:][:f.UncompressedSize64]}) // stored
	}
	return notes[:len(notes)-1], notes[len(notes)-1].Content, nil
}

func content(notes []broker.Note, name string) []byte {
	for _, n := range notes {
		if n.Name == name {
			return n.Content
		}
	}
	return nil
}

func pack(files []broker.Note) ([]byte, error) {
	const overhead = 256 // of one entry's headers
	size := 0
	for _, f := range files {
		size += len(f.Content) + overhead
	}
	out := bytes.NewBuffer(make([]byte, 0, size))
	z := zip.NewWriter(out)
	for _, f := range files {
		// The holder's files get the same bytes as in a plain copy, so both archives begin alike.
		w, err := z.CreateHeader(&zip.FileHeader{Name: f.Name, Method: zip.Store})
		if err == nil {
			_, err = w.Write(f.Content)
		}
		if err != nil {
			return nil, err
		}
	}
	err := z.Close()
	return out.Bytes(), err
}
