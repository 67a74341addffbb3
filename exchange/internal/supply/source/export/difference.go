package export

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"hash/maphash"
	"maps"
	"slices"

	"xinqiao/crypto/gm"
	"xinqiao/exchange"
	"xinqiao/exchange/internal/core/normalize"
	"xinqiao/exchange/internal/supply/reading"
	"xinqiao/exchange/internal/supply/source"
	"xinqiao/exchange/internal/supply/source/internal/diskmap"
	"xinqiao/exchange/internal/supply/source/internal/profile"
	"xinqiao/exchange/internal/supply/source/quality"
)

// A Difference says how another file differs from an item's export. It covers all rows that have a valid identifier,
// whether they are in force or not. A file that is made for the purpose reveals whether one person is in the export, so
// the caller must record who sees a Difference.
type Difference struct {
	// These count subjects. A subject has changed if one of their rows differs in a field or in its status.
	Added, Removed, Changed, Unchanged int
	Statuses                           []StatusCount
}

// A StatusCount is the number of rows that have one value in a status column.
type StatusCount struct {
	Column, Value string
	// Rare stands for all values that fewer than five subjects share in each file. Value is then empty.
	Rare bool
	// Before and After are -1 if the value has rows in that file, but is too rare there to show their number.
	Before, After int
}

// Compare reads an item's export and the file at path, which has that hash, by the item's mapping. Its memory
// does not grow with the files.
func (d Directory) Compare(ctx context.Context, item exchange.Item, path string, hash gm.Digest) (
	Difference, error) {
	x := d.exports[item]
	x.await(ctx)
	c := fileDiff{export: x, seed: maphash.MakeSeed()}
	var served gm.Digest
	err := x.read(func(s *snapshot) error {
		served = s.hash
		c.statusColumns = statusColumnsOf(s.index.Report.Profile)
		return nil
	})
	if err != nil {
		return Difference{}, err
	}
	const pageSize = 8 << 10
	if c.rows, err = diskmap.NewBuilder(x.office.Engine, x.office.IndexDir, pageSize); err != nil {
		return Difference{}, err
	}
	defer c.rows.Close()
	before, err := c.addFile(ctx, fileBefore, x.path, served)
	if err != nil {
		return Difference{}, err
	}
	after, err := c.addFile(ctx, fileAfter, path, hash)
	if err != nil {
		return Difference{}, err
	}
	difference, err := c.countSubjects(ctx)
	difference.Statuses = countStatuses(before, after)
	return difference, err
}

const (
	fileBefore byte = iota
	fileAfter
)

// An fileDiff sorts the rows of two files by subject. The indexes in use cannot be compared instead: they lack
// the rows that are not in force, and each has its own order.
type fileDiff struct {
	export *itemFile
	rows   *diskmap.Builder // by subject: the file's number, then the row's hash
	seed   maphash.Seed
	// statusColumns is chosen from the first file, so that a column which only the second has changes no row.
	statusColumns []profile.Column
}

// addFile returns the profile of the file's status columns.
func (c *fileDiff) addFile(ctx context.Context, number byte, path string, hash gm.Digest) (
	*profile.Profile, error) {
	x := &itemFile{Table: c.export.Table, item: c.export.item, office: c.export.office, path: path}
	x.office.UseExport = nil // the file is only read, not served
	file, _, done, err := x.openVerified(ctx, hash)
	if err != nil {
		return nil, err
	}
	defer done()
	index, err := source.NewIndex(x.item, x.Subject, x.item.Contract.FieldColumns, x.office, false)
	if err != nil {
		return nil, err
	}
	defer index.EndBuild()
	statuses := profile.NewBuilder(slices.Clone(c.statusColumns))
	index.ForgetFile()
	reader := fileReader{itemFile: x, file: file, subjects: index.Subjects}
	yieldRow := source.RowYielder(ctx)
	err = reader.each(func(r source.Row) error {
		yieldRow()
		if r.Malformed {
			return nil
		}
		return c.addRow(index, statuses, number, r)
	})
	return statuses.Finish(profile.Layout{}), err
}

// statusColumnsOf returns the columns of a load whose values may say whether a row counts, except those of dates.
func statusColumnsOf(p *quality.Profile) (columns []profile.Column) {
	readings := cmp.Or(p.Reading, &quality.Reading{}).Columns
	for _, c := range p.Columns {
		var read quality.ColumnReading
		if i := slices.IndexFunc(readings, func(r quality.ColumnReading) bool { return r.Name == c.Name }); i >= 0 {
			read = readings[i]
		}
		dated := slices.ContainsFunc(read.Values,
			func(v quality.ValueReading) bool { return v.Value == reading.Passed })
		if !dated && read.MayEndRows {
			spec := profile.Spec{Title: c.Label, Role: profile.Text}
			columns = append(columns, profile.Column{Name: c.Name, Spec: spec})
		}
	}
	return columns
}

// addRow uses index only to find the row's subjects and status, as a load would.
func (c *fileDiff) addRow(index *source.Index, statuses *profile.Builder, number byte, r source.Row) error {
	subjects, status, err := index.Identify(r)
	if err != nil || subjects == nil {
		return err
	}
	content := []byte{byte(status)}
	for i, f := range index.Mapping.Fields {
		content = diskmap.Append(content, index.Mapping.Comparable(f, r.Values[i]))
	}
	cells := make([]string, len(c.statusColumns))
	for i, column := range c.statusColumns {
		raw, _ := r.Cell(column.Name)
		cells[i] = normalize.Text(raw)
		content = diskmap.Append(content, cells[i])
	}
	statuses.Add(subjects[0], cells)
	entry := binary.BigEndian.AppendUint64([]byte{number}, maphash.Bytes(c.seed, content))
	for _, subject := range subjects {
		if err := c.rows.Add(subject, entry); err != nil {
			return err
		}
	}
	return nil
}

// subjectRows describes one subject's rows in one file, whatever their order.
type subjectRows struct {
	count int
	sum   uint64 // of their hashes
}

func (c *fileDiff) countSubjects(ctx context.Context) (d Difference, err error) {
	var subject []byte
	var files [2]subjectRows
	endSubject := func() {
		switch {
		case subject == nil:
		case files[fileBefore].count == 0:
			d.Added++
		case files[fileAfter].count == 0:
			d.Removed++
		case files[fileBefore] != files[fileAfter]:
			d.Changed++
		default:
			d.Unchanged++
		}
		clear(files[:])
	}
	empty, err := c.rows.Build(ctx, func(key, entry []byte) bool {
		if !bytes.Equal(key, subject) {
			endSubject()
			subject = append(subject[:0], key...)
		}
		files[entry[0]].count++
		files[entry[0]].sum += binary.BigEndian.Uint64(entry[1:])
		return false
	})
	if err != nil {
		return Difference{}, err
	}
	endSubject()
	return d, empty.Close()
}

// countStatuses lists, for each column, its common values, its blank cells and then the rest.
func countStatuses(before, after *profile.Profile) (counts []StatusCount) {
	for i := range before.Columns {
		was := &before.Columns[i]
		now := &after.Columns[i]
		rest := StatusCount{Column: was.Label(), Rare: true,
			Before: was.Shape.Rows - was.Shape.Blank, After: now.Shape.Rows - now.Shape.Blank}
		values := slices.AppendSeq(slices.Collect(maps.Keys(was.Groups)), maps.Keys(now.Groups))
		slices.Sort(values)
		for _, value := range slices.Compact(values) {
			count := StatusCount{Column: rest.Column, Value: value,
				Before: shownRows(was, value), After: shownRows(now, value)}
			if max(count.Before, count.After) > 0 {
				counts = append(counts, count)
				rest.Before -= max(count.Before, 0)
				rest.After -= max(count.After, 0)
			}
		}
		if was.Shape.Blank+now.Shape.Blank > 0 {
			counts = append(counts, StatusCount{Column: rest.Column, Before: was.Shape.Blank, After: now.Shape.Blank})
		}
		if rest.Before+rest.After > 0 {
			counts = append(counts, rest)
		}
	}
	return counts
}

// shownRows returns the number of rows with a value, or -1 if it is rare or the column has too many values to count.
func shownRows(c *profile.Column, value string) int {
	switch g := c.Groups[value]; {
	case g == nil && c.Groups != nil:
		return 0
	case g != nil && g.Common():
		return g.Rows
	}
	return -1
}
