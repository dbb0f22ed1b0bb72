package edge

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"
	"unicode/utf8"

	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/mschap"
	"meridian/internal/pure/region/local"
	"meridian/internal/pure/region/loginrule"
)

// RepairRequest is what the bodies of all repairs have.
type RepairRequest struct {
	Reason string `json:"reason"`
	Key    string `json:"key,omitempty"` // the same request with the same key has one effect within a day
}

// PasswordRepair is the body of POST /v1/repairs/password.
type PasswordRepair struct {
	RepairRequest
	Login    string `json:"login"`
	Password string `json:"password"`
}

// BindingRepair is the body of POST /v1/repairs/binding.
type BindingRepair struct {
	RepairRequest
	Login string `json:"login"`
	MAC   string `json:"mac,omitempty"` // the only address allowed from now on
}

// BarRepair is the body of POST /v1/repairs/bar.
type BarRepair struct {
	RepairRequest
	Login string `json:"login"`
	Hours *int64 `json:"hours,omitempty"` // the default is DefaultLiftHours
}

// DefaultLiftHours is how long a bar is lifted unless the request says otherwise.
const DefaultLiftHours = 24

// Repair is a repair in force, and the response to a request for one.
type Repair struct {
	Of    string    `json:"of"`   // nas, password, binding or lift
	Name  string    `json:"name"` // the NAS's id or the subscriber's login
	By    string    `json:"by"`
	At    time.Time `json:"at"`
	Until time.Time `json:"until,omitzero"` // of a lift
}

// RepairList is the response of GET /v1/repairs.
type RepairList struct {
	Repairs []Repair `json:"repairs"` // oldest first
}

func repairRefusals() refusalWords {
	return refusalWords{
		local.RepairConnected: {"the region is connected to the centre", "make this change at the centre"},
		local.TooManyRepairs:  {fmt.Sprintf("%d repairs are in force", local.MaxRepairs), "restore the link to the centre"},
		local.NASExists:       {"id: the region has a NAS with this id", "change that NAS, or choose another id"},
		local.NASUnknown:      {"id: the region has no such NAS", "check the id, or add the NAS"},
		local.AddressTaken:    {"address: another NAS of the region has it", "change that NAS instead"},
		local.NotBound:        {"the subscription is not bound to a device or line", "test the login to see why it is refused"},
		local.NotBarred:       {"the subscription is neither barred nor suspended for debt", "test the login to see why it is refused"},
		local.OnHoliday:       {"the subscription is on a holiday pause", "end the pause at the centre"},
	}
}

// badField refuses a request because of one field.
func (n *Node) badField(w http.ResponseWriter, field, problem, remedy string) {
	n.refuse(w, http.StatusBadRequest, httpError{"invalid_" + field, field + ": " + problem, remedy})
}

func (n *Node) repairs() RepairList {
	out := RepairList{Repairs: []Repair{}}
	n.store.View(func(s *fsm.State) {
		for _, r := range s.Repairs() {
			out.Repairs = append(out.Repairs, Repair{r.Of, r.Name, r.By, timeOrZero(r.At), timeOrZero(r.Until)})
		}
	})
	return out
}

func (n *Node) getRepairs(w http.ResponseWriter, _ *http.Request) { n.answer(w, n.repairs()) }

func (n *Node) postPasswordRepair(w http.ResponseWriter, r *http.Request) {
	var req PasswordRepair
	if !n.readBody(w, r, &req, `{"login":"ann","password":"…","reason":"ticket 17"}`) {
		return
	}
	const maxPassword = 128 // RFC 2865 section 5.2
	hash, err := mschap.NTHash(req.Password)
	if err != nil || req.Password == "" || len(req.Password) > maxPassword || !utf8.ValidString(req.Password) || strings.ContainsRune(req.Password, 0) {
		n.badField(w, "password", "it is empty, too long or has invalid characters", fmt.Sprintf("use 1 to %d bytes of UTF-8 without NUL", maxPassword))
		return
	}
	id, ok := n.subscriptionToRepair(w, req.Login)
	if !ok || !n.keepsSecret(w, req.Reason, req.Password) {
		return
	}
	change := local.Repair{After: local.Values{
		Secret: n.cfg.Ring.Seal(nil, []byte(req.Password), []byte(feed.PasswordAAD(id))),
		NTHash: n.cfg.Ring.Seal(nil, hash[:], []byte(feed.NTHashAAD(id))),
	}}
	n.repair(w, r, req, local.Action{Kind: local.PasswordReset, Subscription: id, Data: change.Data()}, Repair{Of: "password", Name: req.Login})
}

func (n *Node) postBindingRepair(w http.ResponseWriter, r *http.Request) {
	var req BindingRepair
	if !n.readBody(w, r, &req, `{"login":"ann","reason":"new router"}`) {
		return
	}
	change := local.Repair{After: local.Values{MAC: loginrule.ParseMAC(req.MAC)}}
	if req.MAC != "" && change.After.MAC == "" {
		n.badField(w, "mac", fmt.Sprintf("%q is not a MAC address", req.MAC), "write 12 hexadecimal digits, such as 02:00:5e:10:00:01")
	} else if id, ok := n.subscriptionToRepair(w, req.Login); ok {
		n.repair(w, r, req, local.Action{Kind: local.BindingReset, Subscription: id, Data: change.Data()}, Repair{Of: "binding", Name: req.Login})
	}
}

func (n *Node) postBarRepair(w http.ResponseWriter, r *http.Request) {
	var req BarRepair
	if !n.readBody(w, r, &req, `{"login":"ann","hours":24,"reason":"showed the receipt"}`) {
		return
	}
	hours := int64(DefaultLiftHours)
	if req.Hours != nil {
		hours = *req.Hours
	}
	if hours < 1 || hours > local.MaxLiftHours {
		n.badField(w, "hours", fmt.Sprintf("%d is out of range", hours), fmt.Sprintf("give 1 to %d", local.MaxLiftHours))
	} else if id, ok := n.subscriptionToRepair(w, req.Login); ok {
		a := local.Action{Kind: local.BarLifted, Subscription: id}
		n.store.View(func(s *fsm.State) { a.Until = s.Now/1_000_000 + hours*3600 })
		n.repair(w, r, req, a, Repair{Of: "lift", Name: req.Login, Until: timeOrZero(a.Until)})
	}
}

// subscriptionToRepair finds the subscription with a login or alias. If it returns false, it has responded.
func (n *Node) subscriptionToRepair(w http.ResponseWriter, login string) (id string, ok bool) {
	n.store.View(func(s *fsm.State) { id = s.Named(login).ID })
	if id == "" {
		n.refuse(w, http.StatusNotFound, httpError{"not_found", fmt.Sprintf("no subscription of region %s has the login %q", n.cfg.Region, login),
			"check the spelling, or ask the subscriber's home region"})
	}
	return id, id != ""
}

// keepsSecret refuses a reason that gives a secret away, because the ledger keeps reasons in clear.
func (n *Node) keepsSecret(w http.ResponseWriter, reason, secret string) bool {
	const byChance = 3 // a text of so few bytes is in many reasons
	if len(secret) > byChance && strings.Contains(reason, secret) {
		n.badField(w, "reason", "it contains the password or secret", "leave that out: the reason is kept in clear")
		return false
	}
	return true
}

// repairBody is the body of any repair.
type repairBody interface{ common() RepairRequest }

func (r RepairRequest) common() RepairRequest { return r }

// repairID is the same for the same user, key and body. It is keyed, because the body may hold a password.
func (n *Node) repairID(user string, body repairBody) string {
	if body.common().Key == "" {
		return rand.Text()
	}
	mac := hmac.New(sha256.New, n.cfg.GossipKey)
	_ = json.NewEncoder(mac).Encode([]any{"repair", user, body}) // a hash takes everything
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

// repair does a repair, and responds with done once this node works by it.
func (n *Node) repair(w http.ResponseWriter, r *http.Request, body repairBody, a local.Action, done Repair) {
	user, _ := callerOf(r) // guard has let the user in
	a.ID, a.Reason = n.repairID(user.User, body), body.common().Reason
	if !n.actAsStaff(w, r, a, repairRefusals()) {
		return
	}
	done.At, done.By = n.awaitAction(r.Context(), a.ID), user.Login
	n.aaa.Refresh()
	n.answer(w, done)
}

// awaitAction waits briefly until this node has applied an action, and returns the region's time.
func (n *Node) awaitAction(ctx context.Context, id string) (now time.Time) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	for {
		var applied bool
		n.store.View(func(s *fsm.State) { applied, now = s.Repaired(id), timeOrZero(s.Now/1_000_000) })
		if applied || ctx.Err() != nil {
			return now
		}
		n.pause(ctx, 10*time.Millisecond) // a follower applies a command after the leader has answered
	}
}
