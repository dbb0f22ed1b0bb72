package branches

import (
	"cmp"
	"context"
	"strings"

	"meridian/internal/format/passhash"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/takeover/pack"
)

// logsInByMAC reports whether the old system admitted a service by its MAC address alone. Its router sends that address
// in any notation, and perhaps no password, so the region needs a login rule.
func logsInByMAC(sub *pack.Subscription) bool {
	unchecked := sub.Password == "" || strings.EqualFold(sub.PasswordType, passhash.Any)
	return unchecked && loginrule.MACOfLogin(sub.Login) != ""
}

// admitsByMAC reports whether a NAS has that rule. rules are its region's, by key.
func admitsByMAC(rules map[string]*loginrule.Rules, nas string) bool {
	r := cmp.Or(rules[loginrule.RulesKey(nas)], rules[loginrule.RulesKey("")])
	return r != nil && r.NoPassword && r.Uses(loginrule.MAC)
}

// proposeMACRule names the rule in a map's notes, unless the branch's NAS have it. Staff set it themselves, because it
// admits anybody who copies an address.
func (w *worker) proposeMACRule(ctx context.Context) error {
	n, err := w.readNetwork(ctx)
	if err != nil || n.admitsByMAC {
		return err
	}
	w.run.Result.Notes = append(w.run.Result.Notes, "Some subscribers log in by their MAC address alone, which needs a login rule: "+
		"meridian ctl login-rules set --region "+w.branch.Region+" --identify-by mac --no-password")
	return nil
}
