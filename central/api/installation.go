package api

import (
	"context"
	"errors"
	"fmt"

	"meridian/internal/pure/money"
	"meridian/internal/pure/zones"
)

// Installation holds the settings that apply to a whole installation. The zero value sets no
// default and waives nothing.
type Installation struct {
	// Currency applies to accounts and payments that name none.
	Currency money.Currency `json:"currency"`
	// Zone is the IANA time zone of offerings that name none. Empty means UTC.
	Zone string `json:"zone"`
	// SingleAdmin waives dual approval until a second admin has been created.
	SingleAdmin bool `json:"-"`
}

// Validate reports every invalid field.
func (i Installation) Validate() error {
	var errs []error
	if i.Currency != "" && i.Currency.Validate() != nil {
		errs = append(errs, fmt.Errorf("default_currency is %q: use a three-letter ISO 4217 code in capitals, such as EUR", i.Currency))
	}
	if i.Zone != "" {
		if _, err := zones.Load(zones.Latest, i.Zone); err != nil {
			errs = append(errs, fmt.Errorf("default_zone is %q: use an IANA time zone name, such as Europe/Berlin", i.Zone))
		}
	}
	return errors.Join(errs...)
}

func (a *API) getInstallation(context.Context, *Call, struct{}) (Installation, error) {
	return a.Installation, nil
}
