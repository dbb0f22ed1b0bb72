package edge

import (
	"encoding/json"
	"net/http"
	"net/url"

	"meridian/internal/setting/reply"
)

func (n *Node) getRADIUSSettings(w http.ResponseWriter, _ *http.Request) {
	n.answer(w, n.aaa.InForce())
}

func (n *Node) getTestLogin(w http.ResponseWriter, r *http.Request) {
	out, err := n.aaa.TestLogin(reply.ReadTestLogin(r.URL.Query()))
	if err != nil {
		n.refuse(w, http.StatusBadRequest, httpError{"invalid", err.Error(), "give the id of a NAS and the values that it would send"})
		return
	}
	n.answer(w, out)
}

// answerTestLogin responds to reply.TestQuery.
func (n *Node) answerTestLogin(subject string) []byte {
	q, err := url.ParseQuery(subject)
	if err != nil {
		return nil
	}
	out, err := n.aaa.TestLogin(reply.ReadTestLogin(q))
	if err != nil {
		out = reply.LoginOutcome{Result: reply.Dropped, Reason: "bad_packet", Message: err.Error(), Node: n.cfg.Node}
	}
	body, _ := json.Marshal(out) // it holds only strings
	return body
}
