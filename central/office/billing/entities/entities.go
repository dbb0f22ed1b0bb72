// Package entities owns the legal entities that issue documents: their details, logos and number series. It also holds
// the check that keeps documents out of closed periods. See docs/office/legal-entities.md.
package entities

import (
	"context"
	"errors"
	"slices"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/format/taxdoc"
)

// DefaultID is the entity that every installation has. It serves the regions that no other entity serves.
const DefaultID = "default"

// placeholderName is the name of the default entity until a person enters the company's.
const placeholderName = "Service provider"

// Entity is a company that issues documents. An issued document keeps a copy of it.
type Entity struct {
	ID             string        `json:"id"`
	Name           string        `doc:"The registered name." json:"name"`
	TradingName    string        `doc:"A brand, or the name in a second language." json:"trading_name,omitempty"`
	TaxID          string        `doc:"VAT number, INN or TRN." json:"tax_id,omitempty"`
	TaxBranchCode  string        `doc:"The Russian KPP." json:"tax_branch_code,omitempty"`
	RegistrationID string        `doc:"Number in the company register, such as an OGRN or a commercial registration." json:"registration_id,omitempty"`
	Address        EntityAddress `json:"address,omitzero"`
	Phone          string        `json:"phone,omitempty"`
	Email          string        `json:"email,omitempty"`
	Website        string        `json:"website,omitempty"`
	Bank           EntityBank    `json:"bank,omitzero"`
	Footer         string        `doc:"Printed at the foot of each document." json:"footer,omitempty"`
	Logo           string        `doc:"The id of the logo." json:"logo,omitempty"`
	Regions        []string      `doc:"The regions whose accounts it bills by default." json:"regions,omitempty"`
}

// Unnamed reports whether nobody has entered the company's name yet.
func (e Entity) Unnamed() bool { return e.Name == placeholderName }

// Party returns the entity as the seller on a tax document.
func (e Entity) Party() taxdoc.Party {
	a := e.Address
	p := taxdoc.Party{Company: true, TaxID: e.TaxID, BranchCode: e.TaxBranchCode, Country: a.Country,
		Address: taxdoc.Address{Street: a.Street, District: a.District, City: a.City, Province: a.Province, Postcode: a.Postcode}.Line(a.Country)}
	if !e.Unnamed() {
		p.Name = e.Name
	}
	return p
}

// Details returns the request that would store the entity as it is.
func (e Entity) Details() EntityDetails {
	return EntityDetails{Name: e.Name, TradingName: e.TradingName, TaxID: e.TaxID, TaxBranchCode: e.TaxBranchCode,
		RegistrationID: e.RegistrationID, Address: e.Address,
		Phone: e.Phone, Email: e.Email, Website: e.Website, Bank: e.Bank, Footer: e.Footer, Regions: e.Regions}
}

// EntityAddress is an entity's registered address.
type EntityAddress struct {
	Street   string `json:"street,omitempty" maxLength:"200"`
	District string `json:"district,omitempty" maxLength:"200"`
	City     string `json:"city,omitempty" maxLength:"200"`
	Postcode string `json:"postcode,omitempty" maxLength:"20"`
	Province string `json:"province,omitempty" maxLength:"200"`
	Country  string `doc:"ISO 3166-1 alpha-2, such as DE." json:"country,omitempty" maxLength:"20"`
}

// EntityBank is the account that customers pay into: an IBAN, or an account number. A Russian account has a BIK.
type EntityBank struct {
	Name                 string `doc:"The bank's name." json:"name,omitempty" maxLength:"200"`
	IBAN                 string `json:"iban,omitempty" maxLength:"50"`
	BIC                  string `json:"bic,omitempty" maxLength:"20"`
	Account              string `doc:"The account number, where there is no IBAN." json:"account,omitempty" maxLength:"50"`
	BIK                  string `json:"bik,omitempty" maxLength:"20"`
	CorrespondentAccount string `json:"correspondent_account,omitempty" maxLength:"50"`
}

// Directory is all entities, by id.
type Directory []Entity

// All returns every entity. There are few, so a batch should load them once.
func All(ctx context.Context, tx store.Tx) (Directory, error) {
	return db.Values[Entity](ctx, tx, "list legal entities", `SELECT details FROM legal_entities ORDER BY id`)
}

// Find returns the entity with an id.
func (d Directory) Find(id string) (Entity, bool) {
	if i := slices.IndexFunc(d, func(e Entity) bool { return e.ID == id }); i >= 0 {
		return d[i], true
	}
	return Entity{}, false
}

// ForRegion returns the entity that serves a region, or the default one.
func (d Directory) ForRegion(region string) Entity {
	if i := slices.IndexFunc(d, func(e Entity) bool { return slices.Contains(e.Regions, region) }); i >= 0 {
		return d[i]
	}
	e, _ := d.Find(DefaultID)
	return e
}

// Get returns an entity, or a fault.NotFound about the field "entity".
func Get(ctx context.Context, tx store.Tx, id string) (Entity, error) {
	e, err := db.Value[Entity](ctx, tx, "read a legal entity", `SELECT details FROM legal_entities WHERE id = $1`, id)
	if errors.Is(err, store.ErrNotFound) {
		return e, fault.Missing("entity", id, "this legal entity", "choose one from the list of legal entities")
	}
	return e, err
}

// Default returns the default entity.
func Default(ctx context.Context, tx store.Tx) (Entity, error) { return Get(ctx, tx, DefaultID) }

// SetCountry sets the default entity's country. A fault is about the field "country".
func SetCountry(ctx context.Context, tx store.Tx, country string) error {
	e, err := Default(ctx, tx)
	if err != nil {
		return err
	}
	if e.Address.Country = compact(country); !isCountry(e.Address.Country) {
		return fault.Bad("country", country, "not a country code", "use two letters of ISO 3166, such as DE")
	}
	return save(ctx, tx, e)
}

// Logo is a checked image. A PNG has 8 bits a channel and is not interlaced; a JPEG is baseline.
type Logo struct {
	ContentType string // image/png or image/jpeg
	Data        []byte
}

// LoadLogo returns the image that Entity.Logo names, also after the entity has replaced it. An empty id gives a Logo
// without data.
func LoadLogo(ctx context.Context, tx store.Tx, id string) (Logo, error) {
	if id == "" {
		return Logo{}, nil
	}
	return db.Row[Logo](ctx, tx, "read a logo", `SELECT content_type, data FROM entity_logos WHERE id = $1`, id)
}

// ensureDefault creates the default entity and its series, unless they exist. country may be empty.
func ensureDefault(ctx context.Context, tx store.Tx, country string) error {
	if _, err := Default(ctx, tx); !fault.Is(err, fault.NotFound) {
		return err
	}
	return create(ctx, tx, Entity{ID: DefaultID, Name: placeholderName, Address: EntityAddress{Country: country}})
}

// create stores a new entity with a series of each kind.
func create(ctx context.Context, tx store.Tx, e Entity) error {
	n, err := db.Exec(ctx, tx, "create a legal entity", `INSERT INTO legal_entities (id, details) VALUES ($1, $2) ON CONFLICT (id) DO NOTHING`, e.ID, e)
	if err != nil {
		return err
	}
	if n == 0 {
		return fault.New(fault.Exists, "id", e.ID, "a legal entity has this id already", "choose another id")
	}
	current, err := history(ctx, tx)
	if err != nil {
		return err
	}
	for _, s := range initialSeries(e.ID) {
		s.History = current
		if err := saveSeries(ctx, tx, s); err != nil {
			return err
		}
	}
	return nil
}
