package config

import (
	"strings"

	"meridian/central/office/kit/feature"
)

// Portal gives self-care an address of its own.
type Portal struct {
	HTTP         string `yaml:"http" doc:"listen address that serves only /my/ and /public/; empty: they are served only beside the API" is:"host:port"`
	HTTPCertFile string `yaml:"http_cert_file" doc:"TLS certificate of that listener, in PEM, reloaded when the file changes; required unless it is a loopback address" is:"file"`
	HTTPKeyFile  string `yaml:"http_key_file" doc:"private key of that certificate, in PEM" is:"secret file"`
	URL          string `yaml:"url" doc:"address by which customers reach self-care, such as https://my.example.com; empty means public_url"`
}

func (l *loader) portal(s Central) feature.Portal {
	p := s.Portal
	out := feature.Portal{Listen: p.HTTP, CertFile: l.path(p.HTTPCertFile), KeyFile: l.path(p.HTTPKeyFile), URL: strings.TrimSuffix(p.URL, "/")}
	l.listener("portal.", p.HTTP, p.HTTPCertFile, p.HTTPKeyFile)
	if p.HTTP != "" && (p.HTTP == s.HTTP || p.HTTP == s.Link) && !strings.HasSuffix(p.HTTP, ":0") {
		l.faultOf("portal.http", p.HTTP, "http or link uses the same address: give each listener its own")
	}
	if u := safeURL(out.URL); p.URL != "" && (u == nil || u.Path != "") {
		l.fault("portal.url", "write https:// and a host, without a path, e.g. https://my.example.com; http:// is for loopback addresses only")
	}
	return out
}
