package config

import (
	"time"

	"meridian/central"
)

// DefaultCertificateValidity is how long the certificates that the centre issues last.
const DefaultCertificateValidity = 365 * 24 * time.Hour

// Enrolment is the part of the centre's configuration that lets nodes join by invitation.
type Enrolment struct {
	Listen       string        `yaml:"listen" doc:"address where nodes join and renew their certificates, over TLS; empty turns enrolment off" is:"host:port"`
	Host         string        `yaml:"host" doc:"name or address by which nodes reach this server; empty means the addresses of listen and link"`
	CADir        string        `yaml:"ca_dir" doc:"directory with ca.crt and ca.key, which sign the nodes' certificates"`
	RegionKeyDir string        `yaml:"region_key_dir" doc:"directory where the centre creates and keeps the key files of new regions"`
	Validity     time.Duration `yaml:"certificate_validity" doc:"how long an issued certificate lasts; a region cannot be cut off for longer" min:"1m" max:"87600h"`
}

func (l *loader) enrolment(e Enrolment) central.EnrolmentConfig {
	return central.EnrolmentConfig{Listen: e.Listen, Host: e.Host, CADir: l.path(e.CADir), RegionKeyDir: l.path(e.RegionKeyDir), Validity: e.Validity}
}
