package ctl

import (
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"meridian/central/office/customers/records"
	"meridian/cmd/meridian/cli"
	"meridian/cmd/meridian/cli/exitcode"
)

// consentFlag collects --consent purpose and --consent purpose=false.
type consentFlag map[string]bool

func (consentFlag) String() string { return "" }
func (consentFlag) Type() string   { return "string" }

func (c consentFlag) Set(text string) (err error) {
	purpose, value, explicit := strings.Cut(text, "=")
	if c[purpose] = true; explicit {
		if c[purpose], err = strconv.ParseBool(value); err != nil {
			return fmt.Errorf("write %s or %[1]s=false", purpose)
		}
	}
	return nil
}

// detailFlags adds the flags of a customer's profile. fields returns those that were given.
func detailFlags(f *pflag.FlagSet) (fields func() records.Fields) {
	phones := f.StringArray("phone", nil, "a phone `number`; repeat the flag for several")
	emails := f.StringArray("email", nil, "an e-mail `address`; repeat the flag for several")
	tags := f.StringArray("tag", nil, "a `tag`; repeat the flag for several")
	var address records.Address
	f.StringVar(&address.Street, "street", "", "postal address: street, house and `flat`")
	f.StringVar(&address.City, "city", "", "postal address: the `city`")
	f.StringVar(&address.Postcode, "postcode", "", "postal address: the `postcode`")
	f.StringVar(&address.Country, "country", "", "postal address: the `country`")
	var document records.Document
	f.StringVar(&document.Number, "document", "", "the `number` of the identity document")
	f.StringVar(&document.Kind, "document-kind", "passport", "`kind` of that document: "+strings.Join(records.DocumentKinds(), ", "))
	taxNumber := f.String("tax-number", "", "the tax `number`")
	taxBranchCode := f.String("tax-branch-code", "", "the Russian `KPP`")
	language := f.String("language", "", "the customer's language, as a `code` such as en")
	creditClass := f.String("credit-class", "", "your `label` for the customer's creditworthiness")
	parent := f.String("parent", "", "the `id` of the company or branch that this customer is a unit of")
	unit := f.String("unit", "", "`kind` of unit: branch (the default with --parent) or department")
	own := f.StringToString("field", nil, "an own field, as `key=value`; repeat the flag for several")
	consents := consentFlag{}
	f.Var(consents, "consent", "a `purpose` that the customer agrees to, or purpose=false: "+strings.Join(records.Purposes(), ", "))
	return func() records.Fields {
		return records.Fields{
			Phones: ifGiven(f, phones, "phone"), Emails: ifGiven(f, emails, "email"), Tags: ifGiven(f, tags, "tag"),
			Addresses: ifGiven(f, &[]records.Address{address}, "street", "city", "postcode", "country"), Document: ifGiven(f, &document, "document"),
			TaxNumber: ifGiven(f, taxNumber, "tax-number"), Language: ifGiven(f, language, "language"), CreditClass: ifGiven(f, creditClass, "credit-class"),
			Parent: ifGiven(f, parent, "parent"), Unit: ifGiven(f, unit, "unit"), Consents: consents,
			TaxBranchCode: ifGiven(f, taxBranchCode, "tax-branch-code"),
			Own:           *own,
		}
	}
}

func ifGiven[T any](f *pflag.FlagSet, value *T, flags ...string) *T {
	for _, name := range flags {
		if f.Changed(name) {
			return value
		}
	}
	return nil
}

// customerFilters adds the filters of the list of customers.
func customerFilters(cmd *cobra.Command) (query func(words []string) url.Values) {
	filters := queryFlags(cmd, map[string]string{
		"search":   "only customers whose name contains this `text`, in any letter case",
		"region":   "only those with a subscription in this `region`",
		"offering": "only those with a subscription of the offering with this `id`",
		"status":   "only those with a subscription in this `status`: active, unpaid, barred or terminated",
		"state":    "only those with a subscription in this `state`: a status, suspended or paused",
		"branch":   "only those from the acquired branch with this `id`",
		"balance":  "only those with an account whose balance has this `sign`: negative, zero or positive",
		"tag":      "only those with this `tag`",
		"sort":     "sort by this `key`: id, name or created; a leading - reverses",
	})
	return func(words []string) url.Values {
		q := filters()
		if len(words) > 0 {
			q.Set("q", strings.Join(words, " "))
		}
		return q
	}
}

const customerColumns = "id kind name segment phones regions statuses tags matched_by"

func (c *ctl) searchCustomers() *cobra.Command {
	cmd := &cobra.Command{
		Use: "search TEXT...", Aliases: []string{"find"}, Args: cobra.MinimumNArgs(1),
		Short: "Find customers by name, address, phone, e-mail, login, account number, IP or MAC address",
		Long: "Finds names by the beginnings of their words, in any order, and then names in another script or " +
			"with one typing\nerror. Finds addresses by street, house and flat, and phone numbers in any notation " +
			"or by their last four or more digits.",
		Example: cli.Examples("ctl customer search --dir .demo user000001"),
	}
	query := customerFilters(cmd)
	c.list(cmd, "/v1/customers", func() url.Values { return query(cmd.Flags().Args()) })
	return withColumns(cmd, customerColumns)
}

func (c *ctl) eraseCustomer() *cobra.Command {
	cmd := &cobra.Command{
		Use: "erase ID", Short: "Erase a customer's personal data for good", Args: cobra.ExactArgs(1),
		Long: "Destroys the customer's key and replaces the name. The accounts stay in the books. " +
			"All services must be terminated.\nUnlinked leads and tickets with the same phone or e-mail address are " +
			"erased too. The result lists likely duplicates.",
		Example: cli.Examples("ctl customer create --dir .demo --id gone --name 'Bo Berg'", "ctl customer erase gone --dir .demo --yes"),
	}
	key := cmd.Flags().String("key", "", keyUsage)
	keep := cmd.Flags().StringArray("keep", []string{}, "a duplicate that is somebody else's, such as lead/ID; repeat for more")
	yes := cmd.Flags().Bool("yes", false, "confirm the erasure, which cannot be undone")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if !*yes {
			return exitcode.Misuse("an erasure cannot be undone: add --yes to confirm it")
		}
		return c.send(cmd, "/v1/customers/"+url.PathEscape(args[0])+"/erase", newKey(*key), records.EraseRequest{Keep: *keep})
	}
	return cmd
}
