package loginrules

import (
	"context"
	"errors"
	"slices"
	"strconv"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts/imports"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/region/loginrule"
)

// shortestIMSI is in digits. A shorter one has probably lost its leading zeros in a spreadsheet.
const shortestIMSI = 14

// simBatch implements imports.SIMBatch.
type simBatch struct {
	env     *feature.Env
	tx      store.Tx
	holders map[loginrule.Identifier]string // stored or added
	added   []loginrule.Identifier
}

func (s service) newSIMBatch(tx store.Tx) imports.SIMBatch {
	return &simBatch{env: s.Env, tx: tx, holders: map[loginrule.Identifier]string{}}
}

// simNumbers returns the identifiers that are given. A malformed one has no value.
func simNumbers(imsi, msisdn string) (list []loginrule.Identifier) {
	if imsi != "" {
		list = append(list, loginrule.Identifier{Type: loginrule.IMSI, Value: loginrule.ParseNumber(imsi)})
	}
	if msisdn != "" {
		list = append(list, loginrule.Identifier{Type: loginrule.MSISDN, Value: loginrule.ParseNumber(msisdn)})
	}
	return list
}

// Check refuses a second SIM for a subscription that exists, so that a repeated import undoes no change of SIM.
func (b *simBatch) Check(ctx context.Context, c *fault.Collector, subscription, imsi, msisdn string) (err error) {
	var held []loginrule.Identifier
	if subscription != "" {
		if held, err = readIdentifiers(ctx, b.tx, subscription); err != nil {
			return err
		}
	}
	for _, id := range simNumbers(imsi, msisdn) {
		holder, err := b.holder(ctx, id)
		switch {
		case err != nil:
			return err
		case id.Type == loginrule.IMSI && len(id.Value) < shortestIMSI:
			c.Add(fault.Bad(id.Type, "", "an IMSI has 14 or 15 digits",
				"format the column as text, and restore leading zeros"))
		case id.Type == loginrule.MSISDN && (id.Value == "" || id.Value[0] == '0'):
			c.Add(fault.Bad(id.Type, "", "this is not an international number",
				"write 5 to 15 digits, beginning with the country's code"))
		case holder != "" && holder != subscription:
			c.Add(fault.Bad(id.Type, "", "it belongs to another subscription", "remove it there first"))
		case !slices.Contains(held, id) && slices.ContainsFunc(held, func(o loginrule.Identifier) bool {
			return o.Type == id.Type
		}):
			c.Add(fault.Bad(id.Type, "", "the subscription has another one", "change it on the service's page"))
		}
	}
	return nil
}

// holder returns the subscription that has an identifier and has not ended, or "".
func (b *simBatch) holder(ctx context.Context, id loginrule.Identifier) (string, error) {
	if holder := b.holders[id]; holder != "" {
		return holder, nil
	}
	stored, err := regionsettings.Get[string](ctx, b.tx, identifierRef(id))
	if err != nil || stored == nil {
		return "", err
	}
	sub, err := subscriptionOf(ctx, b.tx, *stored)
	if errors.Is(err, store.ErrNotFound) || sub.Terminated {
		return "", nil
	}
	b.holders[id] = sub.ID
	return sub.ID, err
}

// Add implements imports.SIMBatch.
func (b *simBatch) Add(subscription, imsi, msisdn string) {
	for _, id := range simNumbers(imsi, msisdn) {
		if b.holders[id] == "" {
			b.holders[id], b.added = subscription, append(b.added, id)
		}
	}
}

// Write implements imports.SIMBatch.
func (b *simBatch) Write(ctx context.Context) error {
	var subscriptions []string
	for _, id := range b.added {
		if err := regionsettings.Put(ctx, b.env, b.tx, identifierRef(id), b.holders[id]); err != nil {
			return err
		}
		subscriptions = append(subscriptions, b.holders[id])
	}
	return b.env.ServicesChanged(ctx, b.tx, subscriptions...)
}

// IMSIs returns the IMSIs of subscriptions, and for each subscription a number that changes with them.
func IMSIs(
	ctx context.Context, tx store.Tx, subscriptions []string,
) (imsis map[string][]string, versions map[string]int64, _ error) {
	rows, err := readSettings(ctx, tx, subscriptions...)
	imsis, versions = map[string][]string{}, map[string]int64{}
	for _, r := range rows {
		if id, _ := loginrule.ParseKey(r.Key); r.Kind == loginrule.KindIdentifier && id.Type == loginrule.IMSI {
			subscription, _ := strconv.Unquote(r.Value) // readSettings has quoted it
			imsis[subscription] = append(imsis[subscription], id.Value)
			versions[subscription] += r.Version
		}
	}
	return imsis, versions, err
}
