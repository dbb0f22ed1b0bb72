package changes

import (
	"cmp"
	"context"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/customers/care"
)

// ProvisioningRequest is a new service's credentials and address.
type ProvisioningRequest struct {
	Ref
	Login     string `json:"login" minLength:"1"`
	Password  string `doc:"Leave it out to keep the order's, or to have one generated." form:"raw" json:"password,omitempty"`
	IPAddress string `doc:"A fixed IPv4 address. Without one, a pool gives the address." json:"ip_address,omitempty"`
}

func (s *service) provision(ctx context.Context, tx store.Tx, _ *api.Call, o *record, in ProvisioningRequest) error {
	if err := s.reserve(ctx, tx, o, in); err != nil {
		return err
	}
	return s.pass(ctx, tx, o, "")
}

// reserve keeps a login and an address for the order.
func (s *service) reserve(ctx context.Context, tx store.Tx, o *record, in ProvisioningRequest) error {
	o.Login, o.Password, o.IPAddress = strings.TrimSpace(in.Login), cmp.Or(in.Password, o.Password, care.NewPassword()), in.IPAddress
	var faults fault.Collector
	// only the subscription is in question
	accounts.CheckSubscriber(&faults, accounts.NewCustomer{Kind: accounts.Individual, Name: o.Customer},
		o.newSubscription())
	o.settings.Steps[o.settings.index(Provisioning)].check(&faults, "ip_address", o.IPAddress != "")
	if err := faults.Err(); err != nil {
		return err
	}
	if err := s.checkFree(ctx, tx, o); err != nil {
		return err
	}
	if err := hold(ctx, tx, o.ID, heldLogin, o.Login); err != nil {
		return err
	}
	if err := hold(ctx, tx, o.ID, heldAddress, addressKey(o.Region, o.IPAddress)); err != nil {
		return err
	}
	return s.emit(ctx, tx, o, EventProvisioned)
}

func (o *record) newSubscription() accounts.NewSubscription {
	sub := accounts.NewSubscription{Account: o.Account, Home: o.Region, Login: o.Login, Password: o.Password,
		Offering: o.Offering, Channel: care.Channel, Address: o.IPAddress, Sale: o.ID}
	if o.takenOver != nil {
		sub.Continues, sub.PaidUntil = true, max(o.takenOver.paidUntil.Unix(), 0)
		sub.Barred = o.takenOver.sub.Barred
	}
	return sub
}

// checkFree reports now what the core would refuse at activation.
func (s *service) checkFree(ctx context.Context, tx store.Tx, o *record) error {
	taken, err := s.DB.Accounts(tx).LoginsTaken(ctx, []string{o.Login})
	if len(taken) > 0 {
		return fault.New(fault.Exists, "login", o.Login, "the login is taken", "choose another login")
	}
	if err != nil {
		return err
	}
	err = s.Core.Accounts.CheckAliasesTx(ctx, tx, "login", accounts.RegionLogin{Region: o.Region, Login: o.Login})
	if err != nil || o.IPAddress == "" {
		return err
	}
	if taken, err = s.DB.Accounts(tx).AddressesTaken(ctx, o.Region, []string{o.IPAddress}); err != nil {
		return err
	}
	if len(taken) > 0 {
		return fault.New(fault.Exists, "ip_address", o.IPAddress, "another service uses this address", "choose another address")
	}
	offering, err := s.Core.Catalog.Latest(ctx, tx, "offering", o.Offering)
	if err == nil && offering.Profile.SessionLimit != 1 {
		err = fault.Bad("ip_address", o.IPAddress, "the plan allows several sessions, which cannot share an address",
			"leave the address out, or choose another plan")
	}
	return err
}
