package config

import (
	"math"
	"regexp"

	"meridian/edge"
	"meridian/internal/setting/diameter/peer"
)

// Diameter says how Diameter peers reach a node.
type Diameter struct {
	Port    int    `yaml:"port" doc:"TCP port; 0 means 3868" min:"0" max:"65535"`
	TLSPort int    `yaml:"tls_port" doc:"TLS port, open only if the region has a server certificate; 0 means 5868" min:"0" max:"65535"`
	Realm   string `yaml:"realm" doc:"Origin-Realm; empty means REGION.meridian"`
	Host    string `yaml:"host" doc:"Origin-Host; empty means NODE.REALM"`
}

var diameterName = regexp.MustCompile(`^[A-Za-z0-9.-]{0,190}$`)

func (l *loader) diameter(d Diameter) edge.Diameter {
	port := func(key string, value, standard int) uint16 {
		if value < 0 || value > math.MaxUint16 {
			l.fault("diameter."+key, "%d is no port: use 1 to 65535, or 0 for %d", value, standard)
			return 0
		}
		return uint16(value)
	}
	name := func(key, value string) string {
		if !diameterName.MatchString(value) {
			l.fault("diameter."+key, "%q is no domain name: use at most 190 letters, digits, dots and hyphens", value)
		}
		return value
	}
	return edge.Diameter{
		Port: port("port", d.Port, peer.Port), TLSPort: port("tls_port", d.TLSPort, peer.TLSPort),
		Realm: name("realm", d.Realm), Host: name("host", d.Host),
	}
}
