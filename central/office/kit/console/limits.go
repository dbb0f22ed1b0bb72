package console

import (
	"meridian/central/core/access"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// Within reports whether the user can book an amount on an account today without a second person. It only chooses a
// page's words: the API decides.
func (r *Request) Within(need access.Permission, account string, amount money.Amount) bool {
	var limits struct{ Left map[access.Permission]string }
	if _, limited := r.User.Limits[need]; !limited || r.Get(web.Path("/v1/accounts", account, "limits"), &limits) != nil {
		return r.User.Within(need, amount)
	}
	left, err := money.Parse(limits.Left[need])
	return err != nil || amount <= left
}
