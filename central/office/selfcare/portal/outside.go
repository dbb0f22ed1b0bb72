package portal

import (
	"net/http"
	"strings"

	"meridian/internal/web"
)

// Outside adds a form under feature.PublicPath in the frame of self-care, whose styles and logo it loads from HomePath.
// It has the limits of feature.Env.Public, and needs no session.
func (p Pages) Outside(path string, maxBody int64, h Handler) {
	site := web.Site{Base: strings.TrimSuffix(HomePath, "/"), Zone: p.portal.zone, Now: p.portal.env.Now}
	for _, method := range []string{http.MethodGet, http.MethodPost} {
		p.portal.env.Public(method+" "+path, maxBody, site.Handler(p.handler(Page{Method: method, Path: path, Capability: Always, Public: true}, h)))
	}
}
