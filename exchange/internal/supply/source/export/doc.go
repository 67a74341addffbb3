// Package export reads the CSV files and workbooks that a department exports to a directory. It indexes each file when
// its hash is written, and serves the previous version until a large one is ready.
package export
