package aaa

import (
	"cmp"
	"encoding/json"
	"slices"

	"meridian/edge/fsm"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/setting/realm"
	"meridian/radius"
	"meridian/radius/attr"
)

// owns reports whether a login is the region's: it has or had a subscription that no roll-back has handed back.
func (h *Handler) owns(req *radius.Request, name []byte) (ours bool) {
	v, why := h.identify(req, name)
	h.log.View(func(s *fsm.State) {
		if why == RejectUnknown {
			ours = isKept(s, cmp.Or(h.rules.of(req.Client.ID), &loginrule.Rules{}), text(name))
		} else {
			ours = !handedBack(s, v.found.Subscription)
		}
	})
	return ours
}

func handedBack(s *fsm.State, subscription string) bool {
	_, is := s.Setting(realm.KindHandedBack, realm.WaveOf(subscription))
	return is
}

func isKept(s *fsm.State, rules *loginrule.Rules, name string) bool {
	for _, form := range rules.Forms(nil, name) {
		var kept realm.Kept
		if value, has := s.Setting(realm.KindKept, realm.KeptKey(form)); !has || json.Unmarshal([]byte(value), &kept) != nil {
			continue
		}
		for spelling, subscription := range kept {
			if (rules.IgnoreCase || spelling == realm.Spelling(form)) && !handedBack(s, subscription) {
				return true
			}
		}
	}
	return false
}

// beganHere reports whether an accounting request is of a session from before its login was handed back.
func (h *Handler) beganHere(req *radius.Request, a *attr.Accounting) (here bool) {
	v, why := h.identify(req, a.UserName)
	if why != verified {
		return false
	}
	h.log.View(func(s *fsm.State) {
		here = slices.ContainsFunc(s.OnlineOf(v.found.Subscription), func(o fsm.OnlineSession) bool {
			return o.Key.ID == text(a.SessionID)
		})
	})
	return here
}
