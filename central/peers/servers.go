package peers

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"os"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/regions/enrolment"
	"meridian/central/database/corerows"
	"meridian/internal/format/bounded"
)

const (
	announceEvery = time.Hour
	announceRetry = 10 * time.Second
	// forgetAfter is how long nodes still try a server that has stopped.
	forgetAfter = 7 * 24 * time.Hour
)

// Server is this server among the others.
type Server struct {
	Own   enrolment.Server
	CADir string
	DB    store.Runner
	Log   *slog.Logger
}

// Announce keeps this server's addresses in the database until ctx ends.
func (s *Server) Announce(ctx context.Context) {
	for {
		pause := announceEvery
		err := s.DB.Do(ctx, "peers.announce", func(ctx context.Context, tx store.Tx) error {
			now := time.Now() //meridian:wallclock
			return corerows.NoteServer(ctx, tx, s.Own, now, now.Add(-forgetAfter))
		})
		if err != nil { // the database has its own alarms
			pause = announceRetry
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

// Handler adds the servers' routes to those of the enrolment listener.
func (s *Server) Handler(others http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", others)
	mux.HandleFunc("POST "+enrolment.ServersPath, s.list)
	mux.HandleFunc("POST "+enrolment.JoinCentrePath, s.handOver)
	return mux
}

func respond(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // the caller has gone
}

func (s *Server) list(w http.ResponseWriter, r *http.Request) {
	if r.TLS == nil || len(r.TLS.VerifiedChains) == 0 {
		respond(w, http.StatusUnauthorized, fault.New(fault.Unauthenticated, "", "", "the request has no node certificate", ""))
		return
	}
	servers, err := store.Read(r.Context(), s.DB, "peers.list", corerows.Servers)
	if err != nil {
		respond(w, http.StatusServiceUnavailable, fault.New(fault.Unavailable, "", "", "the database is not available", ""))
		return
	}
	respond(w, http.StatusOK, servers)
}

// handOver gives a new server the file that meridian invite has left for it, once.
func (s *Server) handOver(w http.ResponseWriter, r *http.Request) {
	var in enrolment.JoinRequest
	const maxBody = 1 << 10
	if bounded.ReadJSON(r.Body, maxBody, &in) != nil {
		respond(w, http.StatusBadRequest, fault.Bad("body", "", "the request is not valid", "use meridian join"))
		return
	}
	files, err := redeem(enrolment.CentreInvitation(s.CADir, in.Secret))
	if err != nil {
		respond(w, http.StatusUnauthorized, fault.New(fault.Unauthenticated, "", "", "the invitation is unknown, used or expired",
			"get a new one with meridian invite"))
		return
	}
	s.Log.WarnContext(r.Context(), "a new centre server has fetched the keys", slog.String("from", r.RemoteAddr))
	respond(w, http.StatusOK, json.RawMessage(files))
}

// redeem reads an invitation and deletes it. Of two simultaneous callers, only one can do both.
func redeem(path string) ([]byte, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	files, err := os.ReadFile(path) //nolint:gosec // its name is a hash
	if err := errors.Join(err, os.Remove(path)); err != nil {
		return nil, err
	}
	if time.Since(info.ModTime()) > enrolment.InvitationTTL { //meridian:wallclock
		return nil, errors.New("the invitation has expired")
	}
	return files, nil
}
