package reply

import (
	"net/url"

	"meridian/radius/dictionary"
)

const (
	// TestPath is the route of a test login, at the centre and at a node.
	TestPath = "/v1/radius/test-login"
	// TestQuery asks a region for a LoginOutcome. Its subject is TestLogin.Encode.
	TestQuery = "test-login"
)

// Types of test logins.
const (
	TypePPP     = "ppp"     // with a password and Framed-Protocol
	TypeHotspot = "hotspot" // with a password
	TypeIPoE    = "ipoe"    // without a password
)

// TestLogin describes an Access-Request. Its password is taken to be right.
type TestLogin struct {
	NAS     string `doc:"The id of the NAS." json:"-" maxLength:"128" query:"nas" required:"true"`
	Login   string `doc:"User-Name." json:"-" maxLength:"253" query:"login"`
	Type    string `doc:"ppp by default. ipoe has no password." enum:"ppp,hotspot,ipoe" json:"-" query:"type"`
	MAC     string `doc:"Calling-Station-Id." json:"-" maxLength:"253" query:"mac"`
	Port    string `doc:"NAS-Port-Id." json:"-" maxLength:"253" query:"port"`
	Circuit string `doc:"The circuit id of DHCP option 82." json:"-" maxLength:"247" query:"circuit"`
	Remote  string `doc:"The remote id of DHCP option 82." json:"-" maxLength:"247" query:"remote"`
	IMSI    string `doc:"3GPP-IMSI." json:"-" maxLength:"247" query:"imsi"`
	Called  string `doc:"Called-Station-Id." json:"-" maxLength:"253" query:"called"`
}

func (t *TestLogin) fields() map[string]*string {
	return map[string]*string{"nas": &t.NAS, "login": &t.Login, "type": &t.Type, "mac": &t.MAC, "port": &t.Port,
		"circuit": &t.Circuit, "remote": &t.Remote, "imsi": &t.IMSI, "called": &t.Called}
}

// ReadTestLogin reads the parameters of TestPath.
func ReadTestLogin(q url.Values) (t TestLogin) {
	for name, field := range t.fields() {
		*field = q.Get(name)
	}
	return t
}

// Encode writes the parameters of TestPath.
func (t *TestLogin) Encode() string {
	q := url.Values{}
	for name, field := range t.fields() {
		if *field != "" {
			q.Set(name, *field)
		}
	}
	return q.Encode()
}

// Results of a test login.
const (
	Accepted = "accepted"
	InGarden = "garden"
	Rejected = "rejected"
	Proxied  = "proxied"
	Dropped  = "dropped"
)

// LoginOutcome is what a login would get.
type LoginOutcome struct {
	Result       string            `enum:"accepted,garden,rejected,proxied,dropped" json:"result"`
	Reason       string            `doc:"The check that failed, as the login log names it." json:"reason,omitempty"`
	Message      string            `json:"message"`
	Login        string            `doc:"The subscription's own login." json:"login,omitempty"`
	Subscription string            `json:"subscription,omitempty"`
	Offering     string            `json:"offering,omitempty"`
	Profile      string            `doc:"The vendor profile of the NAS." json:"profile,omitempty"`
	Route        string            `doc:"The proxy route that takes the login." json:"route,omitempty"`
	Node         string            `json:"node"`
	Attributes   []dictionary.Pair `doc:"Of the reply." json:"attributes,omitempty"`
}
