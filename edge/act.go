package edge

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"meridian/edge/command"
	"meridian/internal/pure/region/local"
)

// actTimeout is how long an action waits for the log.
const actTimeout = 10 * time.Second

// act has the region do an action, and returns nil if it is done, now or before. A refusal is a local.Refusal. After
// any other error the outcome is unknown.
func (n *Node) act(ctx context.Context, a local.Action) error {
	if a.ID == "" {
		a.ID = rand.Text()
	}
	if !a.Valid() {
		return local.Invalid
	}
	ctx, cancel := context.WithTimeout(ctx, actTimeout)
	defer cancel()
	switch res, err := n.store.Do(ctx, &command.Act{Meta: n.meta(), Action: a}); {
	case err != nil || res.Code == command.OK || res.Code == command.Repeated:
		return err
	case res.Refusal != "":
		return res.Refusal
	}
	return errors.New("the region is not serving: it waits for an epoch")
}

// refusalWords say what each refusal of a kind means to staff: the message and the remedy.
type refusalWords map[local.Refusal][2]string

// actAsStaff does an action for the caller of a route, and logs it. If it returns false, it has responded.
func (n *Node) actAsStaff(w http.ResponseWriter, r *http.Request, a local.Action, words refusalWords) bool {
	user, _ := callerOf(r) // guard has let the user in
	a.By, a.User, a.Login, a.Reason = local.Staff, user.User, user.Login, strings.TrimSpace(a.Reason)
	if a.Reason == "" || len(a.Reason) > local.MaxText {
		n.refuse(w, http.StatusBadRequest, httpError{
			"invalid", "reason is missing or too long",
			fmt.Sprintf("say why, in at most %d bytes: the centre reviews it", local.MaxText),
		})
		return false
	}
	err := n.act(r.Context(), a)
	n.audit(r, err, "action", a.Kind, "subscription", a.Subscription, "target", a.Target)
	var no local.Refusal
	if errors.As(err, &no) {
		text, ok := words[no]
		if !ok {
			text = commonRefusals()[no]
		}
		n.refuse(w, http.StatusConflict, httpError{string(no), text[0], text[1]})
	} else if err != nil {
		n.refuse(w, http.StatusServiceUnavailable, httpError{
			"unavailable", err.Error(), "check whether it was done, and try again when the region has a leader",
		})
	}
	return err == nil
}

func commonRefusals() refusalWords {
	return refusalWords{
		local.Invalid:     {"a value is too long or is not valid", "check the values"},
		local.NotServed:   {"the subscription has ended, is moving, or is not served by this region", "ask its home region"},
		local.BacklogFull: {"the region's backlog is full", "restore the link to the centre"},
	}
}
