// Package attachment checks, describes and serves the files that belong to records. It accepts only complete PDF, OFD,
// PNG and JPEG files.
package attachment
