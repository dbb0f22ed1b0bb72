package entities

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

// maxEntities bounds the entities, which are always read together.
const maxEntities = 200

type byID struct {
	ID string `json:"-" path:"id"`
}

// EntityDetails is what a person enters about a legal entity. See Entity.
type EntityDetails struct {
	Name           string        `doc:"The registered name." json:"name" maxLength:"200"`
	TradingName    string        `doc:"A brand, or the name in a second language." json:"trading_name,omitempty" maxLength:"200"`
	TaxID          string        `doc:"VAT number with its country prefix, INN or TRN." json:"tax_id,omitempty" maxLength:"40"`
	TaxBranchCode  string        `doc:"The Russian KPP." json:"tax_branch_code,omitempty" maxLength:"40"`
	RegistrationID string        `json:"registration_id,omitempty" maxLength:"60"`
	Address        EntityAddress `json:"address,omitzero" required:"false"`
	Phone          string        `json:"phone,omitempty" maxLength:"40"`
	Email          string        `json:"email,omitempty" maxLength:"200"`
	Website        string        `json:"website,omitempty" maxLength:"200"`
	Bank           EntityBank    `json:"bank,omitzero" required:"false"`
	Footer         string        `doc:"Printed at the foot of each document." json:"footer,omitempty" maxLength:"500"`
	Regions        []string      `doc:"The regions whose accounts it bills by default." json:"regions,omitempty" maxItems:"1000"`
}

type newEntity struct {
	ID string `doc:"1 to 16 of a-z, 0-9 and hyphen. It begins the entity's document numbers." json:"id"`
	EntityDetails
}

type changedEntity struct {
	ID string `json:"-" path:"id"`
	EntityDetails
}

// entity validates the details against the other entities and the regions.
func (d EntityDetails) entity(ctx context.Context, tx store.Tx, id string) (Entity, error) {
	e := Entity{ID: id, Name: d.Name, TradingName: d.TradingName, TaxID: d.TaxID, TaxBranchCode: d.TaxBranchCode,
		RegistrationID: d.RegistrationID, Address: d.Address,
		Phone: d.Phone, Email: d.Email, Website: d.Website, Bank: d.Bank, Footer: d.Footer, Regions: slices.Compact(slices.Sorted(slices.Values(d.Regions)))}
	all, err := All(ctx, tx)
	if err != nil {
		return e, err
	}
	known, err := db.Values[string](ctx, tx, "list regions", `SELECT name FROM published.regions`)
	if err != nil {
		return e, err
	}
	var c fault.Collector
	_, exists := all.Find(id)
	c.Need(idForm.MatchString(id), "id", id, "not a valid id", "use 1 to 16 small letters, digits and hyphens")
	c.Need(exists || len(all) < maxEntities, "id", id, fmt.Sprintf("there are %d legal entities already", maxEntities), "change one of them instead")
	c.Add(e.normalise())
	for _, region := range e.Regions {
		other := all.ForRegion(region)
		c.Need(slices.Contains(known, region), "regions", region, "there is no such region", "")
		c.Need(other.ID == id || !slices.Contains(other.Regions, region), "regions", region,
			"another legal entity serves this region", "remove the region there first")
	}
	return e, c.Err()
}

func save(ctx context.Context, tx store.Tx, e Entity) error {
	_, err := db.Exec(ctx, tx, "save a legal entity", `UPDATE legal_entities SET details = $2 WHERE id = $1`, e.ID, e)
	return err
}

func (s service) list(ctx context.Context, tx store.Tx, _ *api.Call, in api.Page) (api.List[Entity], error) {
	all, err := db.Values[Entity](ctx, tx, "list legal entities", `SELECT details FROM legal_entities WHERE id > $1 ORDER BY id LIMIT $2`, in.After, in.Limit+1)
	return api.ListOf(all, in.Limit, func(e Entity) string { return e.ID }), err
}

func (s service) get(ctx context.Context, tx store.Tx, _ *api.Call, in byID) (Entity, error) {
	return Get(ctx, tx, in.ID)
}

func (s service) create(ctx context.Context, tx store.Tx, c *api.Call, in newEntity) (Entity, error) {
	e, err := in.entity(ctx, tx, in.ID)
	if err != nil {
		return e, err
	}
	c.Object = "entity/" + e.ID
	return e, create(ctx, tx, e)
}

func (s service) change(ctx context.Context, tx store.Tx, c *api.Call, in changedEntity) (Entity, error) {
	before, err := Get(ctx, tx, in.ID)
	if err != nil {
		return before, err
	}
	e, err := in.entity(ctx, tx, in.ID)
	if err != nil {
		return e, err
	}
	e.Logo, c.Object, c.Before = before.Logo, "entity/"+e.ID, before
	return e, save(ctx, tx, e)
}
