package portal

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/kit/throttle"
	"meridian/central/office/support/notify"
	"meridian/internal/send/mail"
	"meridian/internal/web"
)

// Limits of sending codes, beside those in Settings.
const (
	maxWanted       = 256 // sign-in codes that wait on one server; further requests are refused
	codeSenders     = 4
	sendTimeout     = 20 * time.Second
	codesPerNetwork = 60 // requests for a sign-in code in an hour; many subscribers may share an address
	hoursADay       = 4  // a number's daily cap is this many hourly caps
	// phoneTail is how many last digits identify a number, whatever its country code or trunk prefix.
	phoneTail = 9
)

const (
	tooManyCodes     = "too many codes were requested"
	onlyKnownDevices = "for now, we send codes only for a device on which you have signed in before"
)

// contact is a phone number or an e-mail address. The zero value is neither.
type contact struct {
	channel notify.Channel
	address string
}

func contactOf(text string) contact {
	if email, ok := normal.Email(text); ok {
		return contact{notify.Email, email}
	}
	if phone, ok := normal.Phone(text); ok {
		return contact{notify.SMS, phone}
	}
	return contact{}
}

func (c contact) masked() string {
	if c.channel == notify.Email {
		return normal.MaskEmail(c.address)
	}
	return normal.MaskPhone(c.address)
}

func (c contact) is(typed string) bool {
	digits, _ := normal.Digits(typed)
	return strings.EqualFold(c.address, typed) || c.channel == notify.SMS && normal.SamePhone(c.address, digits)
}

// counted returns the name under which quotas count a contact or login: a keyed hash that ignores its notation.
func (p *Portal) counted(text string) (string, error) {
	if digits, ok := normal.Digits(text); ok {
		text = digits[max(len(digits)-phoneTail, 0):]
	}
	sum, err := p.env.DataKey.Sum("portal quota", []byte(strings.ToLower(text)))
	return fmt.Sprintf("%x", sum), err
}

func hourly(limit int64, name ...string) throttle.Quota {
	return throttle.Quota{Name: "portal " + strings.Join(name, " "), Limit: limit, Window: time.Hour}
}

// reachable returns those of a customer's contacts whose channel is on, phones first.
func (p *Portal) reachable(ctx context.Context, tx store.Tx, customer string) (out []contact, language string, err error) {
	records, err := p.people.Unmasked(ctx, tx, []string{customer})
	r := records[customer]
	if err != nil || r == nil {
		return nil, "", err
	}
	enabled, err := p.notify.Enabled(ctx, tx)
	for _, text := range slices.Concat(r.Phones, r.Emails) {
		if c := contactOf(text); slices.Contains(enabled, c.channel) {
			out = append(out, c)
		}
	}
	return out, r.Language, err
}

// wantedCode is a request for a code.
type wantedCode struct {
	settings Settings
	purpose  Purpose
	customer string // empty for sign-in
	typed    string // the login, the new contact, or the preferred one of the customer's contacts
	language string // of the page; the customer's own comes first
	// anonymous is true for a sign-in code that neither the customer's session nor a known device asks for.
	anonymous bool
}

// address finds the contact that a code goes to, and completes w.
func (p *Portal) address(ctx context.Context, tx store.Tx, w *wantedCode) (to contact, err error) {
	if w.purpose == forSignIn {
		if w.customer, err = p.people.Identify(ctx, tx, w.typed); err != nil {
			return to, err
		}
	}
	known, language, err := p.reachable(ctx, tx, w.customer)
	if web.IsLanguage(language) {
		w.language = language
	}
	switch {
	case err != nil:
		return to, err
	case len(known) == 0:
		return to, fault.New(fault.Conflict, "", "", "we have no phone or e-mail address to which we can send you a code", "contact support")
	case w.purpose != ForNewContact:
		return known[max(slices.IndexFunc(known, func(c contact) bool { return c.is(w.typed) }), 0)], nil
	}
	if to = contactOf(w.typed); to.address == "" {
		return to, fault.Bad("contact", "", "this is not a phone number or an e-mail address", "write it like +49 151 1234567 or name@example.com")
	}
	enabled, err := p.notify.Enabled(ctx, tx)
	if err == nil && !slices.Contains(enabled, to.channel) {
		err = fault.New(fault.Conflict, "contact", "", "we cannot send a code to this kind of contact", "contact support")
	}
	return to, err
}

// sendCode issues a code within the caps and sends it. The code itself is never stored.
func (p *Portal) sendCode(ctx context.Context, w wantedCode) (to contact, err error) {
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	code, err := store.Run(ctx, p.env.DB, "portal.code", func(ctx context.Context, tx store.Tx) (_ string, err error) {
		if to, err = p.address(ctx, tx, &w); err != nil {
			return "", err
		}
		if err := p.checkBudget(ctx, tx, &w); err != nil {
			return "", err
		}
		number, err := p.counted(to.address)
		if err != nil {
			return "", err
		}
		number += " " + string(w.purpose) // others can have sign-in and new-contact codes sent to any number
		if w.purpose == forSignIn && !w.anonymous {
			number += " known"
		}
		x, limit := proof{purpose: w.purpose}, w.settings.CodesPerNumber
		quotas := []throttle.Quota{
			w.settings.budget(w.anonymous), hourly(limit, "codes to", number),
			{Name: "portal daily codes to " + number, Limit: hoursADay * limit, Window: 24 * time.Hour},
		}
		if w.purpose == ForNewContact { // the customer chooses the number, so the caps above would not bound them
			x.contact = to.address
			quotas = append(quotas, throttle.Quota{Name: "portal new contacts of " + w.customer, Limit: limit, Window: 24 * time.Hour})
		}
		if err := p.guard.Take(ctx, tx, tooManyCodes, quotas...); err != nil {
			return "", err
		}
		return p.issueCode(ctx, tx, w.customer, x)
	})
	if err != nil {
		return to, err
	}
	ctx = web.WithLocale(ctx, web.Locale{Language: w.language, Context: textContext})
	from := w.settings.name(ctx) + ": "
	if err := p.notify.SendSecret(ctx, to.channel, to.address, from+web.T(ctx, "Your code"), from+web.Plain(codeText(ctx, w.purpose, code)), code); err != nil {
		p.env.Log.Warn("a self-care code was not sent", slog.String("channel", string(to.channel)), slog.Any("error", err))
		if errors.Is(err, mail.ErrBadAddress) {
			return to, fault.New(fault.Conflict, "", "",
				web.Mark("our e-mail to this address could not be delivered"), "contact support")
		}
		return to, fault.New(fault.Unavailable, "", "", "the code could not be sent", "try again in a minute")
	}
	return to, nil
}

func codeText(ctx context.Context, purpose Purpose, code string) string {
	switch purpose {
	case ForTransfer:
		return web.T(ctx, "{code} confirms a transfer of your money. Tell it to nobody.", code)
	case ForContacts:
		return web.T(ctx, "{code} allows a change of your contacts. Tell it to nobody.", code)
	case ForNewContact:
		return web.T(ctx, "{code} confirms your new contact.", code)
	default:
		return web.T(ctx, "{code} is your sign-in code. Tell it to nobody.", code)
	}
}

// sendWanted sends sign-in codes after the response, whose content and timing then say nothing about the login.
func (p *Portal) sendWanted(ctx context.Context) {
	for {
		var w wantedCode
		select {
		case <-ctx.Done():
			return
		case w = <-p.wanted:
		case w = <-p.wantedKnown:
		}
		if _, err := p.sendCode(ctx, w); err != nil && len(fault.List(err)) == 0 && ctx.Err() == nil {
			p.env.Log.Warn("a sign-in code was not issued", slog.Any("error", err))
		}
	}
}

type loginRequest struct {
	Login  string `doc:"A phone number, e-mail address, account number or service login." json:"login" maxLength:"254" minLength:"1"`
	Device string `doc:"From an earlier sign-in. A known device gets a code when anonymous requests have used up their share." json:"device,omitempty" maxLength:"40"`
}

func (p *Portal) wantSignInCode(ctx context.Context, c *Call, in loginRequest) (out struct{}, err error) {
	w := wantedCode{settings: c.visit.settings, purpose: forSignIn, typed: strings.TrimSpace(in.Login), language: web.LocaleOf(ctx).Language}
	login, err := p.counted(w.typed)
	if err != nil {
		return out, err
	}
	err = p.env.DB.Do(ctx, "portal.want", func(ctx context.Context, tx store.Tx) error {
		if can, err := p.canSend(ctx, tx); err != nil {
			return err
		} else if !can {
			return fault.New(fault.Conflict, "", "", "we cannot send codes at present", "use your password, or ask support for an access code")
		}
		known, err := p.knows(ctx, tx, c.visit, w.typed, in.Device)
		if err != nil {
			return err
		}
		w.anonymous = !known
		if err := p.checkBudget(ctx, tx, &w); err != nil {
			return err
		}
		if known {
			return p.guard.Take(ctx, tx, tooManyCodes, hourly(w.settings.CodesPerNumber, "known codes for", login))
		}
		return p.guard.Take(ctx, tx, tooManyCodes, hourly(w.settings.CodesPerNumber, "codes for", login),
			hourly(codesPerNetwork, "codes from", throttle.Network(c.From)))
	})
	if err != nil {
		return out, err
	}
	queue := p.wantedKnown
	if w.anonymous {
		queue = p.wanted
	}
	select {
	case queue <- w:
		return out, nil
	default:
		return out, errBusy()
	}
}

type codeRequest struct {
	Purpose Purpose `enum:"transfer,contacts,new_contact" json:"purpose"`
	Contact string  `doc:"For new_contact, that contact. Otherwise one of the customer's; the default is the main one." json:"contact,omitempty" maxLength:"254"`
}

type sentCode struct {
	To string `doc:"Where the code went, masked." json:"to"`
}

func (p *Portal) sendFreshCode(ctx context.Context, c *Call, in codeRequest) (sentCode, error) {
	wantsCode := func(r Route) bool { return r.Code == in.Purpose && c.On(r.Capability) }
	if !slices.ContainsFunc(p.Routes(), wantsCode) && (in.Purpose != ForNewContact || !c.On(Contacts)) {
		return sentCode{}, fault.New(fault.Forbidden, "purpose", string(in.Purpose), "this is not available in self-care", "contact support")
	}
	to, err := p.sendCode(ctx, wantedCode{
		settings: c.visit.settings, purpose: in.Purpose, customer: c.Customer, typed: in.Contact, language: web.LocaleOf(ctx).Language,
	})
	if err != nil {
		return sentCode{}, err
	}
	return sentCode{to.masked()}, nil
}
