package licence

import (
	"context"
	"fmt"
	"slices"

	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/chunks"
	"xinqiao/exchange/internal/core/memo"
	"xinqiao/exchange/internal/core/ofd"
	"xinqiao/exchange/internal/core/seal"
)

// TrustSeals sets the roots of trusted seals. Call it before the registry is in use.
func TrustSeals(r *Registry, roots func() seal.Roots) { r.sealRoots = roots }

// sealsOf verifies a file in the vault, which has determined its type from its content. It returns nil unless that is
// OFD. The result is remembered, so that an upload and the licence that follows it read the file once.
func (r *Registry) sealsOf(ctx context.Context, f exchange.PartForm) (*exchange.SealReport, error) {
	if f.Part.Type != ofd.MediaType {
		return nil, nil
	}
	return memo.Get(&r.seals, f.Part, func() (*exchange.SealReport, int, error) {
		const findingSize = 2 << 10
		file := chunks.NewReader(f.Part.Size, func(n int) ([]byte, error) {
			return r.vault.Piece(f.Subject, f.Item, f.Part, n)
		})
		result, err := seal.Verify(ctx, r.member.Engine, r.sealRoots(), file, f.Part.Size)
		return new(result.SealReport), len(result.Findings) * findingSize, err
	})
}

// admitFile refuses a stored file with a changed seal, and deletes it unless an earlier licence has it.
func (r *Registry) admitFile(f exchange.PartForm) error {
	report, err := r.sealsOf(context.Background(), f)
	if err != nil {
		return err
	}
	refusal := seal.Refusal(report)
	if refusal == nil {
		return nil
	}
	if err := r.ifUnused(f, func() error { return r.vault.DropPart(f.Subject, f.Item, f.Part) }); err != nil {
		return err
	}
	return refusal
}

// formSeals verifies the OFD files that a form names. It returns nil if there are none.
func (r *Registry) formSeals(ctx context.Context, f exchange.LicenceForm, item exchange.CatalogueItem) (
	*exchange.SealReport, error) {
	var findings []exchange.SealFinding
	for _, field := range f.Fields {
		part, ok := exchange.ParsePart(field.Value)
		if !ok || !isFileField(item, field.Field) {
			continue
		}
		report, err := r.sealsOf(ctx, exchange.PartForm{Subject: f.Subject, Item: f.Item, Part: part})
		if err != nil {
			return nil, err
		} else if report == nil {
			continue
		}
		for _, finding := range report.Findings {
			finding.Field = field.Field
			findings = append(findings, finding)
		}
	}
	if findings == nil {
		return nil, nil
	}
	return new(seal.Report(findings...)), nil
}

// admitLicence refuses a new licence or version with a changed seal, whose file an earlier release may have stored.
func (r *Registry) admitLicence(f exchange.LicenceForm, report *exchange.SealReport) error {
	refusal := seal.Refusal(report)
	if refusal == nil {
		return r.mayIssue()
	}
	refusal.Pointer = fmt.Sprint("/fields/", slices.IndexFunc(f.Fields, func(field exchange.LicenceField) bool {
		return field.Field == report.Findings[0].Field
	}))
	return refusal
}
