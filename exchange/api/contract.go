package api

import _ "embed"

// OpenAPI is the contract, openapi.yaml.
//
//go:embed openapi.yaml
var OpenAPI string

// ErrorCodes explains every error code. It is the text of ERRORS.md.
//
//go:embed ERRORS.md
var ErrorCodes string
