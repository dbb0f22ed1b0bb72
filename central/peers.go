package central

import (
	"context"
	"net/http"
	"os"
	"strings"

	"meridian/central/core"
	"meridian/central/core/regions/enrolment"
	"meridian/central/peers"
	"meridian/internal/setting/fleet"
)

// mayHavePeers is false for a sandbox and for an embedded database, which have one server.
func (s *Server) mayHavePeers() bool {
	return s.keyDir != nil && s.cfg.StoreDir == "" && s.cfg.Sandbox == nil
}

// shareKeys exchanges the regions' keys with the database, and returns all rings that this server then has.
func (s *Server) shareKeys(ctx context.Context, rings core.Rings) (core.Rings, error) {
	if !s.mayHavePeers() || s.dataKey.Err() != nil {
		return rings, nil //nolint:nilerr // without the data key, each server has only its own files
	}
	s.sharedKeys = &peers.Keys{Dir: s.keyDir, DataKey: s.dataKey, DB: s.db, Reads: s.reports}
	if err := s.sharedKeys.Exchange(ctx); err != nil {
		s.log.Warn("the regions' keys were not exchanged with the database", "error", err)
	}
	return s.managed.all()
}

// fetchKeys gets the key files of a region that another server has created.
func (s *Server) fetchKeys(region string) error {
	if s.sharedKeys == nil {
		return nil
	}
	return s.sharedKeys.Fetch(region)
}

// meetPeers announces this server until Close, and returns the handler of its enrolment listener.
func (s *Server) meetPeers() http.Handler {
	if !s.mayHavePeers() {
		return s.api.EnrolmentHandler()
	}
	own := enrolment.Server{Link: s.enrolment.Link, Enrolment: s.enrolment.Address}
	server := &peers.Server{Own: own, CADir: s.cfg.Enrolment.CADir, DB: s.db, Log: s.log}
	ctx, cancel := context.WithCancel(context.Background()) //nolint:gosec // Close calls it
	s.undo = append(s.undo, cancel)
	s.wg.Go(func() { server.Announce(ctx) })
	return server.Handler(s.api.EnrolmentHandler())
}

// rosterName stays the same across a restart, so that a server which has crashed need not wait for its own old lease.
func (s *Server) rosterName() string {
	if s.cfg.StoreDir != "" || s.cfg.Sandbox != nil {
		return ""
	}
	host, err := os.Hostname()
	if err != nil || strings.HasSuffix(s.cfg.LinkListen, ":0") {
		return newID()
	}
	return host + "/" + s.cfg.LinkListen
}

// process describes this server for the list of servers and nodes.
func (s *Server) process() fleet.Process {
	host, _ := os.Hostname() // without it, the address still names the server
	return fleet.Process{
		Name: host + "/" + s.cfg.LinkListen, Responds: true, Version: s.cfg.Version, CertificateEnds: s.certificateEnds().UTC(),
	}
}
