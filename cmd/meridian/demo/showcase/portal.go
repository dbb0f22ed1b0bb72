package showcase

import (
	"crypto/rand"
	"encoding/json"
	"fmt"

	"meridian/cmd/meridian/client/apiclient"
)

// PortalLogins lists a person and a company who sign in to self-care with Password.
func PortalLogins() []string {
	return []string{individual(0).login, "accounts@" + companies()[0].id + ".example"}
}

func (b *builder) addPortal() {
	b.post("admin", "/v1/portal", "branding", object{"name": "Meridian Demo", "colour": "#0b7a75", "support": "Support: +44 7700 900000"})
	for i, customer := range []string{individual(0).id, companies()[0].id} {
		if b.err == nil {
			b.err = b.setPortalPassword(customer, PortalLogins()[i])
		}
	}
}

// setPortalPassword goes the way of a customer whom an agent helps. Its keys are new, because a replay has no code.
func (b *builder) setPortalPassword(customer, login string) error {
	var got struct{ Code, Token string }
	send := func(token, path string, body object) error {
		client := apiclient.New(b.plant.CentreHTTP(), token)
		defer client.Close()
		text, err := client.Send(b.ctx, path, rand.Text(), body)
		if err != nil {
			return fmt.Errorf("%s for %s: %w", path, customer, err)
		}
		return json.Unmarshal([]byte(text), &got)
	}
	if err := send(tokenOf(b.plant, "agent"), "/v1/customers/"+customer+"/portal/access-code", object{}); err != nil {
		return err
	}
	if err := send("", "/my/api/sign-in", object{"login": login, "code": got.Code}); err != nil {
		return err
	}
	return send(got.Token, "/my/api/password", object{"password": Password})
}
