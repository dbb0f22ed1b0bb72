package offerings

// Form holds what the catalog form shows, as typed. It describes an internet plan with at most one fee, allowance,
// usage price and promotion. An empty field is left out of the offering, or takes the default that its doc names.
type Form struct {
	ID        string `json:"id,omitempty"`
	Name      string `json:"name,omitempty"`
	Currency  string `json:"currency,omitempty"`
	Zone      string `json:"zone,omitempty"`
	ValidFrom string `doc:"A date, which means midnight in zone, or an RFC 3339 time." json:"valid_from,omitempty"`
	SoldUntil string `doc:"The end of sale, written like valid_from."                  json:"sold_until,omitempty"`
	Keep      bool   `doc:"Subscribers keep this version when a newer one starts."     json:"grandfathered,omitempty"`

	Fee       string `json:"fee,omitempty"`
	Every     string `doc:"The period of the fee and the allowance. Default: month." json:"every,omitempty"`
	Anchor    string `json:"anchor,omitempty"`
	Proration string `json:"proration,omitempty"`
	Cancel    string `json:"cancel,omitempty"`
	SetupFee  string `json:"setup_fee,omitempty"`
	Tax       string `doc:"The tax code of all prices." json:"tax,omitempty"`

	Down string `doc:"Mbit/s." json:"down,omitempty"`
	Up   string `doc:"Mbit/s." json:"up,omitempty"`

	Allowance  string `doc:"GB in each period."                              json:"allowance,omitempty"`
	SlowTo     string `doc:"Mbit/s in both directions after the allowance."  json:"slow_to,omitempty"`
	UsagePrice string `json:"usage_price,omitempty"`
	UsagePer   string `doc:"The quantity that usage_price is for. Default: 1GB." json:"usage_per,omitempty"`

	PromotionName    string `json:"promotion_name,omitempty"`
	PromotionPercent string `doc:"Without the % sign."                            json:"promotion_percent,omitempty"`
	PromotionAmount  string `json:"promotion_amount,omitempty"`
	PromotionOn      string `doc:"fee, usage, or empty for every charge."         json:"promotion_on,omitempty"`
	PromotionPeriods string `json:"promotion_periods,omitempty"`
	PromotionUntil   string `json:"promotion_until,omitempty"`
	PromotionBudget  string `json:"promotion_budget,omitempty"`

	Sessions      string `doc:"Default: 1."                       json:"sessions,omitempty"`
	Interim       string `doc:"Default: 5m."                      json:"interim,omitempty"`
	Pool          string `json:"pool,omitempty"`
	Quota         string `doc:"Default: 100MB if usage has a price." json:"quota,omitempty"`
	TTL           string `doc:"Default: 15m if usage has a price."   json:"ttl,omitempty"`
	Overrun       string `doc:"Default: owed."                    json:"overrun,omitempty"`
	OfflineCredit string `json:"offline_credit,omitempty"`

	// Running periods and balances are stored under these names, so a new version must keep them.
	FeeName       string `json:"fee_name,omitempty"`
	SetupName     string `json:"setup_name,omitempty"`
	UsageName     string `json:"usage_name,omitempty"`
	AllowanceName string `json:"allowance_name,omitempty"`
	PromotionID   string `json:"promotion_id,omitempty"`
}
