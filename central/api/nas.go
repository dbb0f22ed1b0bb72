package api

import (
	"context"
	"net/http"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
)

func (a *API) registerNAS(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in registerNASRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	if err := checkVendor(in.Vendor); err != nil {
		return outcome{}, err
	}
	n, err := a.Accounts.RegisterNASTx(ctx, tx, accounts.NewNAS{ID: in.ID, Region: in.Region, Address: in.Address, Vendor: in.Vendor, Secret: in.Secret, CoA: in.CoA, Service: in.Service, Calls: in.Calls})
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "nas/" + n.ID, after: nasOf(n)}, nil
}

func (a *API) setNASServices(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in setNASServicesRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	before, after, err := a.Accounts.SetNASServicesTx(ctx, tx, accounts.NASServices{NAS: in.NAS, Service: in.Service, Calls: in.Calls})
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "nas/" + after.ID, before: nasOf(before), after: nasOf(after)}, nil
}

// changeNAS changes how a NAS is reached and known: what the body leaves out stays.
func (a *API) changeNAS(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in changeNASRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	if err := a.checkVendorChange(ctx, tx, in.NAS, in.Vendor); err != nil {
		return outcome{}, err
	}
	before, after, err := a.Accounts.ChangeNASTx(ctx, tx, accounts.NASChange(in))
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "nas/" + after.ID, before: nasOf(before), after: nasOf(after)}, nil
}

func (a *API) removeNAS(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in removeNASRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	before, after, err := a.Accounts.RemoveNASTx(ctx, tx, in.NAS)
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "nas/" + after.ID, before: nasOf(before), after: nasOf(after)}, nil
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
func (a *API) getNAS(r *http.Request) (any, error) {
	q := r.URL.Query()
	limit, err := limitOf(q.Get("limit"))
	if err != nil {
		return nil, err
	}
	list, err := a.listNAS(r.Context(), q.Get("region"), q.Get("after"), limit)
	if err != nil {
		return nil, err
	}
	out := make([]nasBody, len(list))
	for i, n := range list {
		out[i] = nasOf(n)
	}
	return map[string]any{"nas": out}, nil
}
