package config

import "meridian/edge"

// SelfCare is a node's page for subscribers.
type SelfCare struct {
	HTTP         string `yaml:"http" doc:"listen address that serves only this page; empty turns it off" is:"host:port"`
	HTTPCertFile string `yaml:"http_cert_file" doc:"TLS certificate of that listener, in PEM, reloaded when the file changes; required unless it is a loopback address" is:"file"`
	HTTPKeyFile  string `yaml:"http_key_file" doc:"private key of that certificate, in PEM" is:"secret file"`
	ByAddress    bool   `yaml:"by_address" doc:"recognise a subscriber in the walled garden by the session's IPv4 address; only if no NAT or proxy lies in between"`
}

func (l *loader) selfCare(s SelfCare) edge.SelfCare {
	l.listener("self_care.", s.HTTP, s.HTTPCertFile, s.HTTPKeyFile)
	return edge.SelfCare{HTTP: s.HTTP, HTTPCertFile: l.path(s.HTTPCertFile), HTTPKeyFile: l.path(s.HTTPKeyFile), ByAddress: s.ByAddress}
}
