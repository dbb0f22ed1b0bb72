package suite_test

import (
	"strings"
	"sync"
	"time"

	"meridian/central/office/selfcare/portal"
)

func freshCodes(w portalWorld, recipient string) {
	s := w.Subscriber("Karim", "karim", "north", "40.00")
	me, route := w.site.SignIn(s.Customer), "/my/api/accounts/"+s.Account+"/transfers"
	with := func(code, amount string) object { return object{"to": recipient, "amount": amount, "code": code} }
	refused := func(what, code string) {
		w.T.Helper()
		w.Equal(what, me.Refused(400, post, route, with(code, "1.00")).Field, "code")
	}
	refused("no code", "")
	refused("a code for another purpose", me.Code(portal.ForContacts))
	_, other := w.person("Lena")
	refused("another customer's code", other.Code(portal.ForTransfer))

	code := me.Code(portal.ForTransfer)
	for range 5 {
		refused("a wrong code", "1")
	}
	refused("the right code after five wrong ones", code)
	code = me.Code(portal.ForTransfer)
	w.Pass(11 * time.Minute)
	refused("an old code", code)

	code = me.Code(portal.ForTransfer)
	w.Equal("too much", me.Refused(400, post, route, with(code, "45.00")).Field, "amount")
	first := me.Do(post, route, "once", with(code, "1.00"))
	w.Equal("the code after a refusal", first.Status, 201)
	w.Equal("a repeat", me.Do(post, route, "once", with(code, "1.00")), first)
	refused("a used code", code)

	code = me.Code(portal.ForTransfer)
	var wg sync.WaitGroup
	for _, key := range []string{"a", "a", "b", "b"} {
		wg.Go(func() { me.Do(post, route, key, with(code, "1.00")) })
	}
	wg.Wait()
	w.Equal("transfers with two codes", w.sql(`SELECT count(*)::TEXT FROM orders WHERE account = $1 AND action = 'transfer'`, s.Account), "2")

	const proved = "+4917055555555"
	change := object{"code": me.Code(portal.ForContacts), "contact_code": me.ContactCode(proved), "contact": "+4917066666666"}
	w.Equal("another contact than the proved one", me.Refused(400, post, "/my/api/contacts", change).Field, "contact_code")
	change["contact"] = proved
	w.Contains(me.Do(post, "/my/api/contacts", "", change).Body, proved)
	stored := w.sql(`SELECT encode(body, 'escape') FROM idempotency WHERE operator = $1`, "customer "+s.Customer)
	w.Equal("the contact is stored in clear", strings.Contains(stored+w.auditLog(), proved), false)
}
