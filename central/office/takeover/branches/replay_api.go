package branches

// Replay holds what a parallel run has found beyond its classes of accounts.
type Replay struct {
	From   string        `doc:"The first day that was replayed." format:"date" json:"from"`
	Months int64         `doc:"The months that were compared, summed over the accounts." json:"months"`
	Causes []ReplayCause `doc:"The differences by cause, the gravest first." json:"causes,omitempty"`
	Ways   []WayProposal `doc:"Plans that another way of charging fits better." json:"ways,omitempty"`
}

// ReplayCause is a group of accounts that differ for one cause.
type ReplayCause struct {
	Cause     string `doc:"Also the key that accepts the group." json:"cause"`
	Title     string `json:"title"`
	Fix       string `json:"fix"`
	Explained bool   `doc:"It needs no decision." json:"explained"`
	Accounts  int64  `json:"accounts"`
	Accepted  int64  `doc:"Of the accounts, those that staff have accepted." json:"accepted"`
}

// WayProposal is another way of charging an old plan.
type WayProposal struct {
	Plan     string `doc:"The plan's key." json:"plan"`
	Name     string `json:"name"`
	Present  string `doc:"How its offering charges." json:"present"`
	Way      string `doc:"Give it with the plan's key to the route that grandfathers plans." json:"way"`
	Accounts int64  `doc:"That differ now, and would not." json:"accounts"`
}

// Replayed is what a parallel run adds to an account's line.
type Replayed struct {
	Key      string       `doc:"Accepts this account's difference." json:"key,omitempty"`
	Cause    string       `json:"cause,omitempty"`
	Months   int          `doc:"How many months were compared." json:"months,omitempty"`
	Gap      string       `doc:"The months' differences, added without their signs." json:"gap,omitempty"`
	CutOff   int          `doc:"Days with sessions on which Meridian would have stopped service." json:"days_cut_off,omitempty"`
	Served   int          `doc:"Days on which only Meridian would have served." json:"days_served,omitempty"`
	ByMonth  []DayAmounts `doc:"The charges of each month, if the account differs." json:"by_month,omitempty"`
	Balances []DayAmounts `doc:"At the end of each day. Only the first account of a cause has them." json:"balances,omitempty"`
	Waiver   *Waiver      `json:"waiver,omitempty"`
}

// DayAmounts is an amount in both systems, for a day or for the month that begins then.
type DayAmounts struct {
	Day string `format:"date" json:"day"`
	Old string `json:"old"`
	New string `json:"new"`
}
