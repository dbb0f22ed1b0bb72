// Package profile lets customers manage their own data in self-care: contacts, notification channels, consents, the
// referral link and the download of their data. See docs/office/self-care-services.md.
//
// It concerns only the customer who is signed in, never a company's branches.
package profile

import (
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/throttle"
	"meridian/central/office/sales/dealers"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/web"
)

const (
	contactsRoute      = "/my/api/contacts"
	consentsRoute      = "/my/api/consents"
	notificationsRoute = "/my/api/notifications"
	telegramRoute      = "/my/api/telegram"
	referralRoute      = "/my/api/referral"
	dataRoute          = "/my/api/data"
)

type service struct {
	*feature.Env
	people    *records.Service
	guard     *throttle.Guard
	exporting chan struct{} // one download is gathered at a time
}

// Register adds the routes and pages.
func Register(env *feature.Env, p *portal.Portal, people *records.Service, guard *throttle.Guard) {
	s := &service{env, people, guard, make(chan struct{}, 1)}
	op := func(path, id, summary string, need portal.Capability) portal.Op {
		return portal.Op{Path: path, ID: id, Summary: summary, Tag: "Profile", Capability: need}
	}
	change := op(contactsRoute, "change-contact", "Replace the main phone number or e-mail address", portal.Contacts)
	download := op(dataRoute, "download-data", "Download the customer's data", portal.DataDownload)
	change.Code, download.Private = portal.ForContacts, true

	portal.Get(p, op(contactsRoute, "get-contacts", "Get the phone numbers and e-mail addresses", portal.Contacts), s.getContacts)
	portal.Write(p, change, s.changeContact)
	portal.Get(p, op(consentsRoute, "list-consents", "List the consents", portal.Consents), s.getConsents)
	portal.Write(p, op(consentsRoute, "set-consents", "Give or withdraw consents", portal.Consents), s.setConsents)
	portal.Get(p, op(notificationsRoute, "get-notifications", "Get the channels and the language of messages", portal.Notifications), s.getNotifications)
	portal.Post(p, op(notificationsRoute, "set-notifications", "Choose the channels and the language of messages", portal.Notifications), s.setNotifications)
	portal.Post(p, op(telegramRoute+"/link", "link-telegram", "Make a link that connects Telegram", portal.Notifications), linkTelegram)
	portal.Post(p, op(telegramRoute+"/unlink", "unlink-telegram", "Disconnect Telegram", portal.Notifications), s.unlinkTelegram)
	portal.Get(p, op(referralRoute, "get-referral", "Get the referral code and link", portal.Referrals), getReferral)
	portal.GetFile(p, download, "application/json", s.download)
	registerPages(p)
}

// record is masked for an agent who looks on.
func (s *service) record(ctx context.Context, tx store.Tx, c *portal.Call) (records.Record, error) {
	found, err := s.people.Unmasked(ctx, tx, []string{c.Customer})
	if err != nil {
		return records.Record{}, err
	}
	if r := found[c.Customer]; r != nil && !c.Viewing {
		return *r, nil
	}
	return s.people.Masked(ctx, tx, c.Customer)
}

func (s *service) read(ctx context.Context, c *portal.Call) (records.Record, error) {
	return store.Read(ctx, s.DB, "profile.read", func(ctx context.Context, tx store.Tx) (records.Record, error) { return s.record(ctx, tx, c) })
}

func (s *service) change(ctx context.Context, tx store.Tx, c *portal.Call, f records.Fields) (records.Record, error) {
	c.Object = "customer/" + c.Customer
	return s.people.Change(ctx, tx, &api.Call{User: c.User, Key: c.Key}, records.Change{Customer: c.Customer, Fields: f})
}

// OwnContacts is how a customer is reached. The first of each list is the main one.
type OwnContacts struct {
	Phones []string `json:"phones,omitempty"`
	Emails []string `json:"emails,omitempty"`
}

func (s *service) getContacts(ctx context.Context, c *portal.Call, _ struct{}) (OwnContacts, error) {
	r, err := s.read(ctx, c)
	return OwnContacts{r.Phones, r.Emails}, err
}

// ContactChange has a new contact, the code that was sent to it, and the code that was sent to the present one.
type ContactChange struct {
	portal.Fresh
	portal.NewContact
}

func (s *service) changeContact(ctx context.Context, tx store.Tx, c *portal.Call, in ContactChange) (OwnContacts, error) {
	r, err := s.record(ctx, tx, c)
	if err != nil {
		return OwnContacts{}, err
	}
	replace := func(list []string) *[]string { return new(append([]string{in.Contact}, list[min(len(list), 1):]...)) }
	fields, changed := records.Fields{Phones: replace(r.Phones)}, "phones"
	if strings.Contains(in.Contact, "@") {
		fields, changed = records.Fields{Emails: replace(r.Emails)}, "emails"
	}
	if _, err := s.change(ctx, tx, c, fields); err != nil {
		return OwnContacts{}, err
	}
	c.After = map[string]string{"changed": changed}
	r, err = s.record(ctx, tx, c)
	return OwnContacts{r.Phones, r.Emails}, err
}

// OwnConsent is a customer's decision on one use of their data.
type OwnConsent struct {
	Purpose string    `enum:"marketing_email,marketing_sms,marketing_calls,data_sharing" json:"purpose"`
	Given   bool      `json:"given"`
	At      time.Time `doc:"Absent if they have never decided." json:"at,omitzero"`
}

func consentsOf(r *records.Record) api.List[OwnConsent] {
	return api.List[OwnConsent]{Items: db.Column(records.Purposes(), func(purpose string) OwnConsent {
		if i := slices.IndexFunc(r.Consents, func(c records.Consent) bool { return c.Purpose == purpose }); i >= 0 {
			return OwnConsent{purpose, r.Consents[i].Given, r.Consents[i].At}
		}
		return OwnConsent{Purpose: purpose}
	})}
}

func (s *service) getConsents(ctx context.Context, c *portal.Call, _ struct{}) (api.List[OwnConsent], error) {
	r, err := s.read(ctx, c)
	return consentsOf(&r), err
}

// ConsentsChange gives or withdraws consents.
type ConsentsChange struct {
	Consents map[string]bool `doc:"By purpose. One that is left out stays." json:"consents" maxProperties:"20"`
}

func (s *service) setConsents(ctx context.Context, tx store.Tx, c *portal.Call, in ConsentsChange) (api.List[OwnConsent], error) {
	r, err := s.change(ctx, tx, c, records.Fields{Consents: in.Consents})
	c.After = in
	return consentsOf(&r), err
}

// OwnReferral is what a customer passes on to friends.
type OwnReferral struct {
	Code     string `doc:"Absent without a service." json:"code,omitempty"`
	Link     string `doc:"Absent if the public application form is off." json:"link,omitempty"`
	Joined   int64  `doc:"How many have joined with it." json:"joined"`
	Rewarded bool   `doc:"The customer's plan gives a bonus for each." json:"rewarded"`
}

func getReferral(ctx context.Context, c *portal.Call, _ struct{}) (OwnReferral, error) {
	all, err := c.Subscriptions(ctx)
	all = slices.DeleteFunc(all, func(s records.Subscription) bool { return s.Customer != c.Customer || s.Terminated })
	if err != nil || len(all) == 0 {
		return OwnReferral{}, err
	}
	oldest := slices.MinFunc(all, func(a, b records.Subscription) int { return a.CreatedAt.Compare(b.CreatedAt) })
	var r dealers.Referral
	err = c.Get(ctx, web.Path("/v1/accounts", oldest.Account, "referral"), &r)
	return OwnReferral{r.Code, r.Link, r.Joined, r.Rewarded}, err
}
