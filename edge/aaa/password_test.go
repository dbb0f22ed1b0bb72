package aaa

import (
	"errors"
	"testing"

	"meridian/internal/format/passhash"
	"meridian/internal/pure/feed"
	"meridian/radius/radtest"
	"meridian/radius/vendor"
)

func TestHashedPasswords(t *testing.T) {
	const password = "clientPass"
	n := newNode(t, vendor.Generic, flat("flat", 9))
	for kind, text := range map[string]string{
		passhash.NT: "44EBBA8D5312B8D611474411F56989AE", passhash.MD5: "be320d479031b89c0732dd009a62f7a8", passhash.Crypt: "SA9UCWVGiVRfk",
	} {
		hash, err := passhash.Parse(kind, text)
		if err != nil {
			t.Fatal(err)
		}
		sub := n.subscriberWith(kind, password, "flat")
		if sub.Password = n.seal(string(hash.Bytes()), feed.PasswordAAD(sub.ID)); hash.NT() == nil {
			sub.NTHash = nil
		}
		n.feed(sub)
		for method, works := range map[radtest.Method]bool{radtest.PAP: true, radtest.CHAP: false, radtest.MSCHAP2: kind == passhash.NT} {
			for _, given := range []string{password, text, string(hash.Bytes())} {
				_, err := n.login(radtest.Login{User: kind, Password: given, Method: method})
				var rejected *radtest.RejectError
				if want := works && given == password; want && err != nil || !want && !errors.As(err, &rejected) {
					t.Errorf("%s by %v with %q: %v", kind, method, given, err)
				}
			}
		}
	}

	open := n.subscriberWith("pin", password, "flat")
	everything, _ := passhash.Parse(passhash.Any, "")
	open.Password, open.NTHash = n.seal(string(everything.Bytes()), feed.PasswordAAD(open.ID)), nil
	n.feed(open)
	for _, method := range []radtest.Method{radtest.PAP, radtest.CHAP} {
		if _, err := n.login(radtest.Login{User: "pin", Password: "whatever", Method: method}); err != nil {
			t.Errorf("any password by %v: %v", method, err)
		}
	}

	for range maxSlowLogins {
		n.handler.credentials.slow.waiting <- struct{}{}
	}
	if _, err := n.login(radtest.Login{User: passhash.Crypt, Password: password}); !errors.Is(err, errUnanswered) {
		t.Errorf("a slow hash past the limit: %v", err)
	}
	if _, err := n.login(radtest.Login{User: passhash.MD5, Password: password}); err != nil {
		t.Errorf("a quick hash beside them: %v", err)
	}
}
