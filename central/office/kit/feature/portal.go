package feature

// Portal holds the settings of self-care's address. All may be empty: the API's listener serves self-care too.
type Portal struct {
	Listen            string // host:port of a listener that serves no staff route
	CertFile, KeyFile string // required unless Listen is a loopback address
	URL               string // the scheme and host by which customers reach it
}

// PortalURL returns the absolute address of a path under /my/, or "" if the configuration has none.
func (e *Env) PortalURL(path string) string {
	if e.Portal.URL != "" {
		return e.Portal.URL + path
	}
	return e.PublicURL(path)
}
