package source

// AllowsPlaintext reports whether the source may be reached without TLS. A database URL that cannot be read counts too.
func (c Config) AllowsPlaintext() bool {
	if c.Database != nil {
		u, err := readURL(c.Database.URLFile)
		return err != nil || u.Query().Get("sslmode") == "disable"
	}
	return c.Service != nil && c.Service.PlainHTTP
}
