package api

import (
	"meridian/central/access"
	"meridian/central/fault"
)

// permit checks what can be decided without reading the request.
func (a *API) permit(route *Route, user access.Principal) error {
	if !user.Can(route.Permission) {
		return fault.New(fault.Forbidden, "Authorization", string(user.Role), "your role does not allow this", "ask an admin for a role with the permission "+string(route.Permission))
	}
	return nil
}
