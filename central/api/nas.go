package api

import (
	"context"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
)

func (a *API) registerNAS(ctx context.Context, tx store.Tx, c *Call, in RegisterNASRequest) (nasBody, error) {
	if err := checkVendor(in.Vendor); err != nil {
		return nasBody{}, err
	}
	n, err := a.Accounts.RegisterNASTx(ctx, tx, accounts.NewNAS{ID: in.ID, Region: in.Region, Address: in.Address, Vendor: in.Vendor, Secret: in.Secret, CoA: in.CoA, Service: in.Service, Calls: in.Calls})
	if err != nil {
		return nasBody{}, err
	}
	c.Object = "nas/" + n.ID
	return nasOf(n), nil
}

func (a *API) setNASServices(ctx context.Context, tx store.Tx, c *Call, in SetNASServicesRequest) (nasBody, error) {
	before, after, err := a.Accounts.SetNASServicesTx(ctx, tx, accounts.NASServices{NAS: in.NAS, Service: in.Service, Calls: in.Calls})
	if err != nil {
		return nasBody{}, err
	}
	c.Object, c.Before = "nas/"+after.ID, nasOf(before)
	return nasOf(after), nil
}

// changeNAS changes how a NAS is reached and known: what the body leaves out stays.
func (a *API) changeNAS(ctx context.Context, tx store.Tx, c *Call, in ChangeNASRequest) (nasBody, error) {
	if err := a.checkVendorChange(ctx, tx, in.NAS, in.Vendor); err != nil {
		return nasBody{}, err
	}
	before, after, err := a.Accounts.ChangeNASTx(ctx, tx, accounts.NASChange(in))
	if err != nil {
		return nasBody{}, err
	}
	c.Object, c.Before = "nas/"+after.ID, nasOf(before)
	return nasOf(after), nil
}

func (a *API) removeNAS(ctx context.Context, tx store.Tx, c *Call, in RemoveNASRequest) (nasBody, error) {
	before, after, err := a.Accounts.RemoveNASTx(ctx, tx, in.NAS)
	if err != nil {
		return nasBody{}, err
	}
	c.Object, c.Before = "nas/"+after.ID, nasOf(before)
	return nasOf(after), nil
}

type nasBody struct {
	ID      string `json:"id"`
	Region  string `json:"region"`
	Address string `json:"address,omitempty"`
	Vendor  string `json:"vendor,omitempty"`
	CoA     string `json:"coa,omitempty"`
	Service string `json:"service,omitempty"`
	Calls   string `json:"calls,omitempty"`
	Removed bool   `json:"removed,omitempty"`
	Version uint64 `json:"version"` // tells of a new secret without telling it
}

func nasOf(n accounts.NAS) nasBody {
	return nasBody{ID: n.ID, Region: n.Region, Address: n.Address, Vendor: n.Vendor, CoA: n.CoA, Service: n.Service, Calls: n.Calls, Removed: n.Removed, Version: n.Version}
}

// getNAS lists the registry, by id.
func (a *API) getNAS(ctx context.Context, _ *Call, in nasQuery) (nasResponse, error) {
	limit, err := in.size()
	if err != nil {
		return nasResponse{}, err
	}
	list, err := a.listNAS(ctx, in.Region, in.After, limit)
	if err != nil {
		return nasResponse{}, err
	}
	out := make([]nasBody, len(list))
	for i, n := range list {
		out[i] = nasOf(n)
	}
	return nasResponse{NAS: out}, nil
}
