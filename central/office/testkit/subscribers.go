package testkit

import "cmp"

// Subscriber is a customer with one account and one subscription.
type Subscriber struct {
	Customer     string `json:"customer"`
	Account      string `json:"account"`
	Subscription string `json:"subscription"`
	Payment      string `json:"payment"`
}

// Sale describes a subscriber. Only Login is required.
type Sale struct {
	Login    string
	Name     string // the default is the login
	Password string // the default is "secret"
	Region   string // the default is north
	Offering string // the default is home
	Deposit  string
	PayFirst bool // the deposit precedes the subscription, so it brings no bonus and a live region never sees it unpaid
}

// Sell creates a customer, an account and a subscription, and takes the deposit.
func (c *Client) Sell(in Sale) (out Subscriber) {
	c.t.Helper()
	type fields = map[string]string
	create := func(path string, body fields) string {
		c.t.Helper()
		var made struct{ ID string }
		c.Post(path, body, &made)
		return made.ID
	}
	pay := func(now bool) {
		c.t.Helper()
		if now && in.Deposit != "" {
			out.Payment = create("/v1/deposits", fields{"account": out.Account, "amount": in.Deposit, "method": "import"})
		}
	}
	out.Customer = create("/v1/customers", fields{"kind": "individual", "name": cmp.Or(in.Name, in.Login)})
	out.Account = create("/v1/accounts", fields{"customer": out.Customer})
	pay(in.PayFirst)
	out.Subscription = create("/v1/subscriptions", fields{
		"account": out.Account, "login": in.Login, "password": cmp.Or(in.Password, "secret"),
		"home": cmp.Or(in.Region, "north"), "offering": cmp.Or(in.Offering, "home"),
	})
	pay(!in.PayFirst)
	return out
}

// Import imports rows that must all be new and valid.
func (c *Client) Import(rows ...map[string]any) []Subscriber {
	c.t.Helper()
	var result struct {
		Imported []Subscriber
		Errors   []any
	}
	c.Post("/v1/imports/subscribers", map[string]any{"rows": rows}, &result)
	if len(result.Imported) != len(rows) {
		c.t.Fatalf("%d of %d rows were imported: %v", len(result.Imported), len(rows), result.Errors)
	}
	return result.Imported
}

// Subscriber creates one on the plan home, with the password "secret". deposit may be empty.
func (c *Centre) Subscriber(name, login, region, deposit string) Subscriber {
	c.t.Helper()
	return c.Sell(Sale{Name: name, Login: login, Region: region, Deposit: deposit})
}
