package edge

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/region/pool"
	"meridian/internal/setting/simtraffic"
)

const (
	causeUserRequest = 1 // RFC 2866 section 5.10
	causeLostCarrier = 2
	uploadShare      = 8 // one in so many invented bytes is uploaded
)

// answerSimulated responds to simtraffic.Query.
func (n *Node) answerSimulated(subject string) []byte {
	var sessions []simtraffic.Session
	if n.cfg.Sandbox == nil || json.Unmarshal([]byte(subject), &sessions) != nil || len(sessions) > simtraffic.MaxSessions {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), settleFor)
	defer cancel()
	var out simtraffic.Result
	if err := n.runSessions(ctx, sessions); err != nil {
		out.Problem = err.Error()
	}
	n.store.View(func(s *fsm.State) { out.Epoch, out.Seq = s.Epoch, s.Seq })
	body, _ := json.Marshal(out) // numbers and strings always encode
	return body
}

// runSessions proposes a login and then a Stop for each session. It may be repeated after any failure: a session that
// the region knows is left out, and a login that is repeated gets its first result.
func (n *Node) runSessions(ctx context.Context, sessions []simtraffic.Session) error {
	logins, stops, err := n.admitSessions(sessions)
	if err != nil {
		return err
	}
	granted, err := n.proposeAll(ctx, logins)
	if err != nil {
		return err
	}
	var accepted []command.Command
	for i, result := range granted {
		if result.Code != command.Refused {
			keepToGrant(stops[i], result)
			accepted = append(accepted, stops[i])
		}
	}
	if _, err := n.proposeAll(ctx, accepted); err != nil {
		return err
	}
	return n.followSandbox(ctx)
}

// admitSessions returns the commands of the sessions that are new, and that the replica would let in.
func (n *Node) admitSessions(sessions []simtraffic.Session) (logins []command.Command, stops []*command.Accounting, err error) {
	meta := n.meta()
	n.store.View(func(s *fsm.State) {
		for i := range sessions {
			x := &sessions[i]
			login := s.FindLogin(x.Login, cmp.Or(x.Router, simtraffic.NAS), "")
			if login.Reason != command.ReasonNone || login.Profile == nil {
				continue
			}
			if login.Changed > x.End-x.Seconds { // the new plan would limit it, and the old one would price it
				continue
			}
			stop := stopOf(meta, x, &login)
			switch s.CheckImport(stop, s.Policy.TombstoneLife) {
			case fsm.ImportWait:
				err = errors.New("it has no room for more sessions")
			case fsm.ImportOK:
				stops = append(stops, stop)
				logins = append(logins, &command.Reserve{
					Meta: meta, NAS: stop.NAS, NASPort: stop.NASPort, Key: fsm.ReserveKey(stop.NAS, x.ID, "", "", x.Login),
					SessionID: x.ID, Login: x.Login, CallingStation: x.Station, Details: command.Details{Present: true},
				})
			default:
			}
		}
	})
	return logins, stops, err
}

// stopOf returns a session's Stop, with no more bytes than the line carries. It has no details, or the region would
// take its early start for the wrong clock of a NAS.
func stopOf(meta command.Meta, x *simtraffic.Session, login *fsm.Login) *command.Accounting {
	carried := func(bytes, bps int64) uint64 {
		if bps > 0 {
			bytes = min(bytes, bps/8*x.Seconds)
		}
		return uint64(max(bytes, 0))
	}
	up := x.Bytes / uploadShare
	stop := &command.Accounting{
		Meta: meta, NAS: simtraffic.NAS, SessionID: x.ID, Login: x.Login, Status: command.Stop, Cause: causeUserRequest,
		Event: x.End, Seconds: x.Seconds, Giga: true, CallingStation: x.Station, FramedIP: cmp.Or(login.Address, x.Address),
		In: carried(up, login.Profile.UpBps), Out: carried(x.Bytes-up, login.Profile.DownBps),
	}
	if x.Router != "" {
		stop.NAS, stop.NASPort = x.Router, simtraffic.Port(x.Login)
	}
	if x.Dropped {
		stop.Cause = causeLostCarrier
	}
	return stop
}

// keepToGrant does what a NAS does with an Access-Accept: it uses the address, and ends the session at the limit.
func keepToGrant(stop *command.Accounting, grant command.Result) {
	if given := pool.ParseAddresses(grant.Addresses)[pool.IPv4]; given.IsValid() {
		stop.FramedIP = given.Addr().String()
	}
	switch limit := uint64(max(grant.LimitUnits, 0)); {
	case limit == 0:
	case grant.Seconds:
		stop.Seconds = min(stop.Seconds, grant.LimitUnits)
	case stop.In+stop.Out > limit:
		stop.In = min(stop.In, limit/uploadShare)
		stop.Out = min(stop.Out, limit-stop.In)
	}
}

// proposeAll proposes commands together, and returns their results in the same order.
func (n *Node) proposeAll(ctx context.Context, commands []command.Command) ([]command.Result, error) {
	results, done := make([]command.Result, len(commands)), make(chan error, len(commands))
	for i, c := range commands {
		n.store.Propose(c, func(r command.Result, err error) {
			if results[i] = r; err == nil && (r.Code == command.Overloaded || r.Code == command.NotConfigured) {
				err = errors.New("it takes no commands at the moment")
			}
			done <- err
		})
	}
	for range commands {
		select {
		case err := <-done:
			if err != nil {
				return nil, err
			}
		case <-ctx.Done():
			return nil, fmt.Errorf("its log is slow: %w", ctx.Err())
		}
	}
	return results, nil
}
