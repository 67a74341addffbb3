// Package table reads CSV files, .xlsx workbooks and HTML tables as departments export them.
//
// Text may be separated by commas, semicolons, tabs or signs such as |, use any line ending, and be encoded in UTF-8,
// UTF-16 or GB 18030. Titles, repeated headers, totals, signatures and empty rows are skipped.
//
// A row that is missed can become a signed "no record". A row with a cell that resembles an identifier is therefore
// always returned, or reading fails. Hidden rows and sheets count like visible ones. Errors name lines, columns and
// sheets but never the value of a data cell, so they can be logged.
//
// People also record facts by marking rows, with a colour or a sign that a note explains. Row.Mark and Layout.Notes
// report both, and leave their meaning to the caller. Conditional formats are not evaluated.
//
// A Tally compares the rows with the counts, totals and serial numbers that the table states. Registers, rolls and
// rosters all use it to recognise a partial export.
//
// Limits: Open takes at most 256 MiB. Stream takes a workbook of that size, or a text file of 8 GiB whose rows have
// at most 16 MiB. A workbook has at most 512 MiB when unpacked, and a row at most 16,384 cells and 2 MiB.
// Its sheets are streamed; its compressed shared strings, styles and merged ranges must fit in 64 MiB.
// HTML is streamed like text, with a workbook's limits for a row.
// The header must be among the first 100 rows that are not empty. Nothing is written to disk.
package table
