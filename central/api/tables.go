package api

import (
	"context"
	"encoding/hex"

	"meridian/central/base/store"
	"meridian/central/core/catalog"
)

type tableBody struct {
	ID          string `json:"id"`
	Version     uint32 `json:"version"`
	Zones       int    `json:"zones"`
	Prefixes    int    `json:"prefixes"`
	Hash        string `json:"hash"`
	PublishedAt string `json:"published_at,omitempty"`
}

func tableOf(v catalog.Table) tableBody {
	b := tableBody{ID: v.Table.ID, Version: v.Table.Version, Zones: len(v.Table.Destinations), Hash: hex.EncodeToString(v.Hash[:]), PublishedAt: instant(v.PublishedAt)}
	for _, d := range v.Table.Destinations {
		b.Prefixes += len(d.Prefixes)
	}
	return b
}

// publishTable takes a table of destinations as CSV, under ?id=. It changes no price
// before an offering that names it is published.
func (a *API) publishTable(ctx context.Context, tx store.Tx, c *Call, in tableUpload) (tableBody, error) {
	destinations, err := catalog.ParseTable("request", in.File, in.Encoding)
	if err != nil {
		return tableBody{}, err
	}
	published, err := a.Catalog.PublishTableTx(ctx, tx, in.ID, destinations)
	if err != nil {
		return tableBody{}, err
	}
	b := tableOf(published)
	c.Object = "table/" + b.ID
	return b, nil
}

// getTables lists versions of tables by (id, version) after an id, at most 4: each may have twenty megabytes.
func (a *API) getTables(ctx context.Context, _ *Call, in tablesQuery) (tablesResponse, error) {
	list, err := a.Catalog.Tables(ctx, in.After, 1<<31-1, 4)
	if err != nil {
		return tablesResponse{}, err
	}
	out := make([]tableBody, len(list))
	for i, v := range list {
		out[i] = tableOf(v)
	}
	return tablesResponse{Tables: out}, nil
}
