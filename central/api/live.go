package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/regions"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// liveBody is what a subscription's home knows of it at this moment.
type liveBody struct {
	Subscription string        `json:"subscription"`
	Region       string        `json:"region"`
	At           string        `json:"at"`
	Sessions     []sessionBody `json:"sessions"`
	Balances     []balanceBody `json:"balances" needs:"money:read"`
	Refusals     []refusalBody `json:"refusals"`                // the last refused logins, newest first
	MissingNodes []string      `json:"missing_nodes,omitempty"` // nodes whose refusals are not included
}

type refusalBody struct {
	At             string `json:"at"`
	Count          uint64 `json:"count"`
	Login          string `json:"login" needs:"personal:read"`
	NAS            string `json:"nas,omitempty"`
	Source         string `json:"source"`
	CallingStation string `json:"calling_station,omitempty" needs:"personal:read"`
	Reason         string `json:"reason"`
	Message        string `json:"message" needs:"personal:read"`
}

type sessionBody struct {
	NAS     string `json:"nas"`
	ID      string `json:"id"`
	Login   string `json:"login" needs:"personal:read"`
	Service string `json:"service,omitempty"`
	Address string `json:"address,omitempty" needs:"personal:read"`
	Called  string `json:"called,omitempty" needs:"personal:read"`
	Since   string `json:"since"`
	Seen    string `json:"seen"`
	Seconds int64  `json:"seconds"`
	In      uint64 `json:"in"`
	Out     uint64 `json:"out"`

	IPv6Address    string   `json:"ipv6_address,omitempty" needs:"personal:read"`
	IPv6Prefixes   []string `json:"ipv6_prefixes,omitempty" needs:"personal:read"` // of the link, then delegated
	CallingStation string   `json:"calling_station,omitempty" needs:"personal:read"`
}

// balanceBody has amounts of money in the major unit, others in the bucket's.
type balanceBody struct {
	Bucket    string `json:"bucket"`
	Allowance string `json:"allowance,omitempty"`
	Unit      string `json:"unit"`
	Free      string `json:"free"`
	Held      string `json:"held"`
	Lent      string `json:"lent,omitempty"`
	Expires   string `json:"expires,omitempty"`
}

// getLive asks a subscription's home who is online and what is left.
func (a *API) getLive(ctx context.Context, _ *Call, in idPath) (liveBody, error) {
	s, err := store.Read(ctx, a.Runner, "GET live", func(ctx context.Context, tx store.Tx) (accounts.Subscription, error) {
		return a.Accounts.Subscription(ctx, tx, "id", in.ID)
	})
	if err != nil {
		return liveBody{}, err
	}
	body, err := a.Regions.Ask(ctx, s.Home, feed.QueryLive, s.ID)
	if errors.Is(err, regions.ErrNoAnswer) {
		return liveBody{}, fault.New(fault.Unavailable, "region", s.Home, err.Error(), "the region may be offline: ask one of its nodes with GET /v1/subscriptions/"+s.ID)
	}
	if err != nil {
		return liveBody{}, err
	}
	if len(body) == 0 {
		return liveBody{}, fault.Missing("subscription", s.ID, "the subscription in region "+s.Home, "it has not reached the region yet, or was closed: see GET /v1/subscriptions/"+s.ID)
	}
	var live feed.Live
	if err := json.Unmarshal(body, &live); err != nil {
		return liveBody{}, fmt.Errorf("response of region %s: %w", s.Home, err)
	}
	return liveOf(s, &live), nil
}

func liveOf(s accounts.Subscription, live *feed.Live) liveBody {
	out := liveBody{Subscription: s.ID, Region: s.Home, At: instant(live.At), Sessions: []sessionBody{}, Balances: []balanceBody{}}
	for _, x := range live.Sessions {
		out.Sessions = append(out.Sessions, sessionBody{NAS: x.NAS, ID: x.ID, Login: x.Login, Service: x.Service, Address: x.Address, Called: x.Called,
			IPv6Address: x.IPv6Address, IPv6Prefixes: strings.Fields(x.IPv6Prefixes), CallingStation: x.CallingStation,
			Since: instant(x.Start * 1_000_000), Seen: instant(x.Seen * 1_000_000), Seconds: x.Seconds, In: x.In, Out: x.Out})
	}
	out.Refusals, out.MissingNodes = []refusalBody{}, live.MissingNodes
	for _, x := range live.Refusals {
		out.Refusals = append(out.Refusals, refusalBody{At: instant(x.At * 1_000_000), Count: x.Count, Login: x.Login, NAS: x.NAS, Source: x.Source,
			CallingStation: x.CallingStation, Reason: x.Reason, Message: x.Message})
	}
	for _, b := range live.Balances {
		x := balanceBody{Bucket: b.Bucket, Allowance: b.Allowance, Unit: string(b.Unit), Free: inUnit(b.Unit, b.Free), Held: inUnit(b.Unit, b.Held), Expires: instant(b.Expires * 1_000_000)}
		if b.Lent != 0 {
			x.Lent = inUnit(b.Unit, b.Lent)
		}
		out.Balances = append(out.Balances, x)
	}
	return out
}

func inUnit(u journal.Unit, n int64) string {
	if u.IsMoney() {
		return money.Amount(n).String()
	}
	return strconv.FormatInt(n, 10)
}
