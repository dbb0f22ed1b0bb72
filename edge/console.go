package edge

import (
	"crypto/sha256"
	"errors"
	"net/http"

	"meridian/edge/console"
	"meridian/internal/setting/grant"
)

// addConsole serves the NOC's console beside the API in mux.
func (n *Node) addConsole(mux *http.ServeMux) {
	mux.Handle("GET /{$}", http.RedirectHandler(grant.ConsolePath, http.StatusSeeOther))
	mux.Handle(grant.ConsolePath, console.New(console.Config{
		Region: n.cfg.Region, Node: n.cfg.Node, Logger: n.logger, SignIn: n.signIn, Grant: n.grantOf,
		API: func(w http.ResponseWriter, r *http.Request, user grant.Grant) { mux.ServeHTTP(w, calledBy(r, user)) },
	}))
}

// signIn admits a regional credential with its own login. An API token does not sign in: it never expires, and it
// should not be typed into browsers.
func (n *Node) signIn(r *http.Request, login string, secret [sha256.Size]byte) (grant.Grant, error) {
	user, err := n.authenticate(r, secret, func(g grant.Grant) error {
		if g.Kind != grant.Credential || g.Login != login {
			return errors.New("the secret is not a regional credential of this login")
		}
		return nil
	})
	if err == nil {
		n.logger.InfoContext(r.Context(), "console sign-in", "operator", user.Login, "operator_id", user.User, "role", user.Role, "from", r.RemoteAddr)
	}
	return user, err
}
