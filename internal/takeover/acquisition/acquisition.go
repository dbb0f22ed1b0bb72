// Package acquisition works out what the buyer of a branch gets: the subscribers who qualify under a rule, the revenue,
// the debt, the churn and the liabilities. A statement has only sums, so a seller can hand it over.
//
// A package and the live branch both fill a Book, so one rule judges both. See docs/admin/acquisition.md.
package acquisition

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"meridian/internal/pure/money"
)

// Kind is the kind of a branch's run that makes a statement.
const Kind = "statement"

// QualifyingRule says who counts as a subscriber, and how revenue is measured. A zero field has its default.
type QualifyingRule struct {
	PaidDays    int    `doc:"The default is 90." json:"paid_days,omitempty" maximum:"730" minimum:"0"`
	OnlineDays  int    `doc:"The default is 60." json:"online_days,omitempty" maximum:"730" minimum:"0"`
	OverdueDays int    `doc:"The default is 90." json:"overdue_days,omitempty" maximum:"730" minimum:"0"`
	Months      int    `doc:"Whole months that are averaged. The default is 3." json:"months,omitempty" maximum:"12" minimum:"0"`
	TaxPercent  string `doc:"The tax in the prices of plans without a rate." form:"decimal" json:"tax_percent,omitempty" maxLength:"12"`
	Claimed     int64  `doc:"The seller's figure. The default is every service that is not closed." json:"claimed,omitempty" minimum:"0"`
}

// WithDefaults fills in the zero fields.
func (r QualifyingRule) WithDefaults() QualifyingRule {
	r.PaidDays, r.OnlineDays, r.OverdueDays = cmp.Or(r.PaidDays, 90), cmp.Or(r.OnlineDays, 60), cmp.Or(r.OverdueDays, 90)
	r.Months, r.TaxPercent = cmp.Or(r.Months, 3), cmp.Or(r.TaxPercent, "0")
	return r
}

// Validate reports the first value that is out of range.
func (r QualifyingRule) Validate() error {
	switch tax, err := money.Parse(cmp.Or(r.TaxPercent, "0")); {
	case err != nil, tax < 0, tax > 100*money.Micro:
		return fmt.Errorf("the tax is %q: give a percentage from 0 to 100", r.TaxPercent)
	case min(r.PaidDays, r.OnlineDays, r.OverdueDays) < 0, max(r.PaidDays, r.OnlineDays, r.OverdueDays) > 730:
		return errors.New("a number of days is out of range: give 1 to 730")
	case r.Months < 0, r.Months > 12:
		return fmt.Errorf("months is %d: give 1 to 12", r.Months)
	case r.Claimed < 0:
		return errors.New("claimed is negative: give the seller's number of subscribers")
	}
	return nil
}

// Figures are the statement of a package, or of the live branch.
type Figures struct {
	Branch   string            `json:"branch" maxLength:"200"`
	Currency money.Currency    `json:"currency"`
	Zone     string            `json:"time_zone"`
	At       time.Time         `json:"at"`
	Hash     string            `doc:"SHA-256 of the package. Absent for the live branch." json:"sha256,omitempty" maxLength:"64"`
	Mapping  string            `doc:"SHA-256 of the mapping of its tables." json:"mapping_sha256,omitempty" maxLength:"64"`
	Rule     QualifyingRule    `json:"rule"`
	Values   map[string]string `doc:"Decimals. A figure that the data cannot give is absent." json:"values"`
}

// StatementRequest asks the centre for a statement.
type StatementRequest struct {
	QualifyingRule
	Earlier *Figures `doc:"A statement to show in place of the current package's. Its rule applies." json:"earlier,omitempty"`
}
