package edge

import (
	"net/http"

	"meridian/edge/fsm"
)

// audit logs who changed what, from where and with what outcome: one line for each call
// that may change something, refused ones too.
func (n *Node) audit(r *http.Request, err error, details ...any) {
	o, _ := callerOf(r) // guard has let an operator in
	outcome := "done"
	if err != nil {
		outcome = err.Error()
	}
	n.logger.InfoContext(r.Context(), "operator call", append([]any{"operator", o.Login, "operator_id", o.User, "role", o.Role, "from", r.RemoteAddr,
		"call", r.Method + " " + r.URL.Path, "outcome", outcome, "by", o.Kind}, details...)...)
}

// standing is who belongs to the region and who leads, before a change.
func (n *Node) standing() (out struct {
	Leader  string
	Members []string
	Level   uint64
}) {
	out.Leader, _ = n.store.Raft().Leader()
	if members, err := n.store.Raft().Servers(); err == nil { // else raft is stopping: it knows of none
		for _, m := range members {
			kind := " (voter)"
			if !m.Voter {
				kind = " (catching up)"
			}
			out.Members = append(out.Members, m.ID+kind)
		}
	}
	n.store.View(func(s *fsm.State) { out.Level = s.Level })
	return out
}
