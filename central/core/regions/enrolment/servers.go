package enrolment

import (
	"context"
	"encoding/hex"
	"path/filepath"
)

// The paths of the enrolment listener that concern the centre's servers. Both take POST.
const (
	ServersPath    = "/v1/servers"
	JoinCentrePath = "/v1/join-centre"
)

// CentreServer stands in a Token's Region if it invites a server of the centre. No region can have this name.
const CentreServer = "_centre"

// Server is where nodes reach one server of the centre, each as host:port.
type Server struct {
	Link      string `json:"link"`
	Enrolment string `json:"enrolment"`
}

// CentreInvitation returns the file that holds what a new server gets for a secret. It lies beside the CA's key, so only
// someone who has the centre's keys can invite a server.
func CentreInvitation(caDir, secret string) string {
	return filepath.Join(caDir, "invitations", hex.EncodeToString(hashOf(secret)))
}

// JoinCentre redeems the token of a new server, and decodes its invitation's file into out.
func JoinCentre(ctx context.Context, t Token, out any) error {
	return Post(ctx, t.pinned(), "https://"+t.Address+JoinCentrePath, JoinRequest{Secret: t.Secret}, out)
}
