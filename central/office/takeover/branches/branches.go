// Package branches takes over an acquired branch: it keeps the branch's migration packages, maps and checks them,
// loads them in waves, and rolls a wave back. See docs/admin/migration.md.
//
// Each step is a Run, which is a job over the newest package. A run's totals are its Result, and its details are
// sealed lines. What people decide (plans, duplicates, waivers) is stored by a stable key and outlives a package.
package branches

import (
	"time"

	"meridian/central/office/kit/jobs"
	"meridian/internal/pure/money"
	"meridian/internal/takeover/acquisition"
	"meridian/internal/takeover/pack"
)

// Limits of a package.
const (
	MaxPart    = 8 << 20 // bytes in one upload request
	MaxPackage = 8 << 30
)

// Kinds of runs.
const (
	KindMap      = "map"
	KindCheck    = "check"
	KindDryRun   = "dry-run"
	KindParallel = "parallel"
	KindWave     = "wave"
	KindRollBack = "roll-back" // has the number of its wave
)

// States of a run, and of a package.
const (
	Running    = "running"
	Done       = "done"
	Failed     = "failed"
	RolledBack = "rolled_back" // of a wave
	Uploading  = "uploading"   // of a package, as are the next two
	Ready      = "ready"
	Deleted    = "deleted"
)

// Branch is an acquired branch.
type Branch struct {
	ID        string    `json:"id"`
	Name      string    `json:"name"`
	Region    string    `doc:"The region that serves its subscribers." json:"region"`
	Settings  Settings  `json:"settings"`
	CreatedAt time.Time `json:"created_at"`
	Revision  int64     `json:"-"` // counts changes of the mapping

	Package  *Package `db:"-" doc:"The newest package." json:"package,omitempty"`
	Runs     []Run    `db:"-" doc:"The latest run of each of map, check, dry-run, parallel and statement, and any roll-back that has not finished." json:"runs" nullable:"false"`
	Waves    []Run    `db:"-" doc:"All waves, the first first." json:"waves" nullable:"false"`
	Moved    int64    `db:"-" doc:"Accounts that waves have moved." json:"moved_accounts"`
	Unmapped bool     `db:"-" doc:"The last upload has tables that wait for their mapping." json:"unmapped,omitempty"`

	all []Run // by kind and number
}

// Settings are the roll-back window and the go/no-go thresholds.
type Settings struct {
	RollBackHours int `doc:"How long after its end a wave can be rolled back." json:"roll_back_hours" maximum:"2160" minimum:"1"`
	// The thresholds are decimals.
	MaxUnexplainedAccounts string `doc:"The percentage of accounts that may have an unexplained difference." form:"decimal" json:"max_unexplained_accounts_percent"`
	MaxUnexplainedMoney    string `doc:"The most that unexplained differences may add up to, as a percentage of the old system's charges." form:"decimal" json:"max_unexplained_money_percent"`
}

// NewBranch is the request of POST /v1/branches.
type NewBranch struct {
	ID       string    `doc:"A short name. It ends the logins that have to be made unique." json:"id" pattern:"^[a-z0-9][a-z0-9-]{0,19}$" patternDescription:"up to 20 lower-case letters, digits and hyphens"`
	Name     string    `json:"name" maxLength:"100" minLength:"1"`
	Region   string    `json:"region"`
	Settings *Settings `doc:"The default is 72 hours, 1 percent of accounts and 0.5 percent of money." json:"settings,omitempty"`
}

// Ref names a branch in a path.
type Ref struct {
	Branch string `json:"-" path:"id"`
}

// SettingsRequest is the request of POST /v1/branches/{id}/settings.
type SettingsRequest struct {
	Ref
	Settings
}

// Package is an uploaded migration package.
type Package struct {
	Number      int64          `json:"number"`
	Name        string         `json:"name"`
	State       string         `enum:"uploading,unmapped,ready,deleted" json:"state"`
	Size        int64          `doc:"In bytes." json:"size"`
	System      string         `json:"system,omitempty"`
	Currency    money.Currency `json:"currency,omitempty"`
	ExtractedAt *time.Time     `json:"extracted_at,omitempty"`
	HistoryFrom *time.Time     `json:"history_from,omitempty"`
	CreatedAt   time.Time      `json:"created_at"`
	CreatedBy   string         `json:"created_by"`
}

// Upload is the request of POST /v1/branches/{id}/packages.
type Upload struct {
	Ref
	Name    string `doc:"The file's name." json:"name,omitempty" maxLength:"200"`
	Content string `doc:"At most 8 MiB of the ZIP file, in base64." json:"content"`
	More    bool   `doc:"Another part follows." json:"more,omitempty"`
	Package int64  `doc:"For a later part: the number in the first part's response." json:"package,omitempty"`
	Offset  int64  `doc:"For a later part: how many bytes were sent before it." json:"offset,omitempty"`

	Encoding string `doc:"Of the text files, unless branch.csv or the mapping names one. The default is the branch's last one, or UTF-8." json:"encoding,omitempty" maxLength:"40"`

	// The rest is for the tables of a system that has no reader, and is read from the last part.
	Mapping    string    `doc:"The text of a mapping file. The default is the branch's last one." json:"mapping,omitempty"`
	ExportedAt time.Time `doc:"When the tables were exported. The default is now." json:"exported_at,omitzero"`
	Review     bool      `doc:"Leave the package unmapped even if the mapping has every answer." json:"review,omitempty"`
}

// Run is one execution of a step.
type Run struct {
	Branch     string     `json:"branch"`
	Kind       string     `enum:"map,check,dry-run,parallel,wave,roll-back,statement" json:"kind"`
	Number     int64      `doc:"Counts the branch's runs of this kind." json:"number"`
	Package    int64      `json:"package"`
	State      string     `enum:"running,done,failed,rolled_back" json:"state"`
	Error      string     `doc:"Why it failed, and what to do." json:"error,omitempty"`
	Stale      bool       `db:"-" doc:"The package or the mapping has changed since." json:"stale,omitempty"`
	Request    Request    `json:"request"`
	Result     Result     `json:"result"`
	Job        *jobs.Job  `db:"-" doc:"While it runs." json:"job,omitempty"`
	CreatedAt  time.Time  `json:"created_at"`
	CreatedBy  string     `json:"created_by"`
	FinishedAt *time.Time `json:"finished_at,omitempty"`
	// RollBackUntil is set on a wave that can be rolled back.
	RollBackUntil *time.Time `db:"-" json:"roll_back_until,omitempty"`

	Revision int64  `json:"-"`
	JobID    string `json:"-"`

	nextAccount, nextLine int64 // where it continues
}

// Request is what a run was started with.
type Request struct {
	Wave       *WaveRequest                  `json:"wave,omitempty"`
	Parallel   *ParallelRequest              `json:"parallel,omitempty"`
	Thresholds *Settings                     `doc:"As they were when a parallel run started." json:"thresholds,omitempty"`
	Reason     string                        `doc:"Of a roll-back." json:"reason,omitempty"`
	Statement  *acquisition.StatementRequest `json:"statement,omitempty"`
}

// WaveRequest is the request of POST /v1/branches/{id}/waves. The filters narrow each other.
type WaveRequest struct {
	Ref
	Name     string   `json:"name,omitempty" maxLength:"100"`
	Groups   []string `doc:"Accounts with one of these groups." json:"groups,omitempty"`
	Plans    []string `doc:"Accounts with a subscription on one of these old plans." json:"plans,omitempty"`
	Accounts []string `doc:"Old account ids or contract numbers." json:"accounts,omitempty" maxItems:"5000"`
	Count    int      `doc:"At most this many accounts." json:"count,omitempty" minimum:"0"`
	Rest     bool     `doc:"All accounts that have not moved. The first wave is a pilot, and needs a filter instead." json:"rest,omitempty"`
	HoldBack bool     `doc:"Leave out and list the accounts that have an error, or a critical finding or an access difference without a waiver, instead of failing." json:"hold_back,omitempty"`
	Override string   `doc:"The reason to cut over although no parallel run gave a go, or the region is offline." json:"override,omitempty" maxLength:"500"`
	Letters  bool     `doc:"Send each customer the new account number, how to pay, and the next bill." json:"letters,omitempty"`
}

// ParallelRequest is the request of POST /v1/branches/{id}/parallel-runs.
type ParallelRequest struct {
	Ref
	From string `doc:"The first day. The default period is the last twelve whole months before the extract." format:"date" json:"from,omitempty"`
	To   string `doc:"The last day." format:"date" json:"to,omitempty"`
}

// RollBackRequest is the request of POST /v1/branches/{id}/waves/{number}/roll-back.
type RollBackRequest struct {
	Ref
	Number int64  `json:"-" path:"number"`
	Reason string `json:"reason" maxLength:"150" minLength:"1"`
}

// Result holds the totals of a run.
type Result struct {
	Currency money.Currency `json:"currency,omitempty"`
	// Counts has, for a map: accounts, subscriptions, plans, duplicates, collisions. For a check: findings by severity. For a dry run
	// or a wave: accounts by class, errors and warnings. For a parallel run: accounts by class. For a roll-back:
	// accounts, subscriptions, unconfirmed, unrefunded.
	Counts map[string]int64 `doc:"The run's lines by class, and other counts." json:"counts,omitempty"`
	Totals []Total          `doc:"The reconciliation; a check's rules; a parallel run's classes." json:"totals,omitempty"`
	Groups map[string]int64 `doc:"Of a map: accounts by group." json:"groups,omitempty"`
	Passed bool             `doc:"A dry run is clean, a wave is reconciled, a parallel run is a go, or a check has no critical finding." json:"passed"`
	Notes  []string         `doc:"Such as the reasons for a no-go." json:"notes,omitempty"`

	Bills      map[string]int64 `doc:"Of a dry run: accounts by how their next bills compare with their last one." json:"bills,omitempty"`
	OtherBills int64            `doc:"How many of them the old system would have billed otherwise." json:"other_bills,omitempty"`

	NoMoney    bool                  `doc:"Of a map: the source keeps no money, so a wave needs no parallel run." json:"no_money,omitempty"`
	Replay     *Replay               `doc:"Of a parallel run." json:"replay,omitempty"`
	Statements []acquisition.Figures `doc:"Of a statement: that of a package, then that of the live branch." json:"statements,omitempty"`
}

// Total compares the old system with Meridian, by count and by money.
type Total struct {
	Name      string `doc:"Such as accounts or payments." json:"name"`
	Old       int64  `json:"old"`
	New       int64  `json:"new"`
	OldAmount string `json:"old_amount,omitempty"`
	NewAmount string `json:"new_amount,omitempty"`
}

// Plan is an old plan, or a variant of it with a subscriber's own price or speed.
type Plan struct {
	Key           string `json:"key"`
	ID            string `doc:"The old plan's id." json:"id"`
	Name          string `json:"name"`
	Price         string `json:"price"`
	Period        string `json:"period"`
	DownKbps      int64  `json:"down_kbps"`
	UpKbps        int64  `json:"up_kbps"`
	IncludedMB    int64  `json:"included_mb"`
	PricePerMB    string `json:"price_per_mb"`
	Variant       bool   `doc:"The price or speed is not the plan's." json:"variant,omitempty"`
	Sessions      int64  `doc:"Simultaneous sessions, if more than one." json:"max_sessions,omitempty"`
	SpeedUnknown  bool   `doc:"The extract could not read the speed. The plan can be grandfathered only if its attributes set it." json:"speed_unknown,omitempty"`
	Shaped        bool   `doc:"Reply attributes set the unknown speed." json:"speed_by_attributes,omitempty"`
	Attributes    string `doc:"The reply attributes that a grandfathered offering gets, one on each line." json:"attributes,omitempty"`
	Subscriptions int64  `doc:"That have the plan or have ordered it, and are not closed." json:"subscriptions"`
	Offering      string `doc:"Absent until the plan is mapped." json:"offering,omitempty"`

	Service  string `doc:"The kind of service, unless it is internet." json:"service,omitempty"`
	AddOnOf  string `doc:"Of an add-on: the keys of the plans that it is held with, separated by spaces." json:"add_on_of,omitempty"`
	TaxRate  string `doc:"Per cent. Absent for the default tax." json:"tax_rate,omitempty"`
	NetPrice bool   `doc:"The prices are without tax." json:"net_price,omitempty"`
	Prepaid  bool   `doc:"A prepaid account has this net price, so a grandfathered offering includes the tax." json:"prepaid,omitempty"`
	Arrears  bool   `doc:"The fee is due at the end of its period." json:"in_arrears,omitempty"`
	Calendar bool   `doc:"Its periods begin on the 1st, also after a late payment." json:"calendar,omitempty"`

	Way  string `doc:"How it is charged, by the package or as it was grandfathered, such as calendar+debt." json:"way,omitempty"`
	Fits string `doc:"A way that fits its past better. Grandfathering takes it." json:"fits,omitempty"`

	terms pack.Plan // while its package is read
}

// MapRequest is the request of POST /v1/branches/{id}/plans.
type MapRequest struct {
	Ref
	Plan     string `doc:"The plan's key." json:"plan"`
	Offering string `json:"offering"`
}

// GrandfatherRequest is the request of POST /v1/branches/{id}/plans/grandfather.
type GrandfatherRequest struct {
	Ref
	Plans []string `doc:"Keys. The default is every plan that has subscriptions and is not mapped." json:"plans,omitempty"`
	Way   string   `doc:"How to charge the named plans, such as calendar+debt. The default is the way that fits each best." json:"way,omitempty" maxLength:"100"`
}

// Decisions about a duplicate.
const (
	Same      = "same"
	Different = "different"
)

// Duplicate is a customer of the branch who may be another customer.
type Duplicate struct {
	Key       string `json:"key"`
	Customer  string `doc:"The old customer id." json:"customer"`
	Name      string `json:"name" needs:"personal:read"`
	Other     string `doc:"An old customer id, or with existing the id of a customer in Meridian." json:"other"`
	OtherName string `json:"other_name" needs:"personal:read"`
	Existing  bool   `json:"existing"`
	MatchedBy string `enum:"document,tax_id,phone,email,name_address" json:"matched_by"`
	Decision  string `doc:"same or different. Absent while it waits." json:"decision,omitempty"`
}

// DecideRequest is the request of POST /v1/branches/{id}/duplicates.
type DecideRequest struct {
	Ref
	Keys     []string `json:"keys" maxItems:"1000" minItems:"1"`
	Decision string   `enum:"same,different" json:"decision"`
}

// Collision is a login or a contract number of the branch that exists in Meridian, or in another branch's package.
type Collision struct {
	Subscription string `doc:"The old subscription id." json:"subscription"`
	Login        string `json:"login" needs:"personal:read"`
	NewLogin     string `doc:"The login in Meridian. The old one becomes its alias in the region." json:"new_login,omitempty" needs:"personal:read"`
	Number       string `doc:"In place of a login: a contract number that another account has too." json:"number,omitempty"`
	Blocked      bool   `doc:"The login is in use in the same region, where no alias can help. Or the number needs a waiver: it is an account's own, or the branch has it twice." json:"blocked"`
	Branch       string `doc:"The other branch whose package has it. The login changes only for the one that moves later." json:"other_branch,omitempty"`
}

// Finding is a result of the check.
type Finding struct {
	Key      string   `json:"key"`
	Rule     string   `json:"rule"`
	Severity string   `json:"severity"`
	Message  string   `json:"message" needs:"personal:read"`
	Accounts []string `doc:"Old account ids." json:"accounts,omitempty"`
	Rows     []string `doc:"File and line in the package." json:"rows,omitempty"`
	Amount   string   `doc:"The money effect." json:"amount"`
	Waiver   *Waiver  `json:"waiver,omitempty"`
}

// Waiver accepts a finding.
type Waiver struct {
	Reason string    `json:"reason"`
	By     string    `json:"by"`
	At     time.Time `json:"at"`
}

// WaiveRequest is the request of POST /v1/branches/{id}/waivers.
type WaiveRequest struct {
	Ref
	Keys     []string `doc:"Keys of findings; or keys or causes of access differences, or of a parallel run's." json:"keys" maxItems:"1000" minItems:"1"`
	Reason   string   `json:"reason,omitempty" maxLength:"500"`
	Withdraw bool     `doc:"Remove the waivers." json:"withdraw,omitempty"`
}

// Decided is the response to decisions and waivers.
type Decided struct {
	Count     int      `json:"count"`
	Proposals []string `doc:"Of grandfathered offerings that wait for a second person: those at price zero, or within the lead time." json:"proposals,omitempty"`
}

// Classes of the accounts in a dry run or a wave. A parallel run has equal, rounding, explained and unexplained.
const (
	Equal   = "equal"
	Differs = "differs"
	Blocked = "blocked" // not loaded; its problems say why
)

// AccountLine compares one account of the old system with Meridian.
type AccountLine struct {
	Source   string  `doc:"The old account id." json:"source"`
	Number   string  `doc:"The old contract number." json:"number,omitempty"`
	Customer string  `doc:"The old customer id." json:"customer,omitempty"`
	Account  string  `doc:"The account that a wave made." json:"account,omitempty"`
	Class    string  `json:"class"`
	Old      string  `doc:"The balance; in a parallel run, the charges." json:"old"`
	New      string  `json:"new"`
	Note     string  `doc:"What explains a difference." json:"note,omitempty"`
	Totals   []Total `doc:"What else differs." json:"totals,omitempty"`
	Replayed
}

// Severities of a problem.
const (
	Error   = "error"   // its account cannot be loaded; without an account, a wave needs hold_back
	Warning = "warning" // the row is left out or changed
)

// Problem is a row that cannot be carried over as it is.
type Problem struct {
	Severity string `enum:"error,warning" json:"severity"`
	Row      string `doc:"File and line in the package." json:"row"`
	Account  string `doc:"The old account id." json:"account,omitempty"`
	Message  string `json:"message"`
	Remedy   string `json:"remedy,omitempty"`
	Amount   string `json:"amount,omitempty"`
}

// Origin says where an account came from.
type Origin struct {
	Branch     string    `json:"branch"`
	BranchName string    `json:"branch_name"`
	Wave       int64     `json:"wave"`
	SourceID   string    `doc:"The old account id." json:"source_id"`
	Number     string    `doc:"The old contract number." json:"number"`
	LoadedAt   time.Time `json:"loaded_at"`
	RolledBack bool      `json:"rolled_back"`
	Note       string    `doc:"The old system's note on the customer." json:"note,omitempty" needs:"personal:read"`
}

// Entry is a payment, a charge, an invoice or a credit note of the old system.
type Entry struct {
	Side      string         `enum:"payment,charge,invoice,credit_note" json:"side"`
	ID        string         `doc:"In the old system." json:"id"`
	Source    string         `doc:"The row that it came from." json:"source"`
	At        time.Time      `json:"at"`
	Amount    string         `json:"amount"`
	Currency  money.Currency `json:"currency"`
	Kind      string         `doc:"A payment's method; or fee, usage or other." json:"kind"`
	Reference string         `json:"reference,omitempty" needs:"personal:read"`
	Employee  string         `json:"employee,omitempty"`
	Note      string         `json:"note,omitempty" needs:"personal:read"`
	Number    string         `doc:"Of an invoice or credit note." json:"number,omitempty"`
	Open      string         `doc:"What was unpaid of an invoice. It is part of the opening debt." json:"open,omitempty"`
	Due       *time.Time     `json:"due,omitempty"`
}

// Session is a network session of the old system.
type Session struct {
	Source    string     `json:"source"`
	Login     string     `json:"login" needs:"personal:read"`
	StartedAt time.Time  `json:"started_at"`
	StoppedAt *time.Time `json:"stopped_at,omitempty"`
	UpBytes   int64      `json:"up_bytes"`
	DownBytes int64      `json:"down_bytes"`
	NAS       string     `json:"nas,omitempty"`
	Address   string     `json:"ip_address,omitempty" needs:"personal:read"`
	MAC       string     `json:"mac,omitempty" needs:"personal:read"`
	Line      int64      `json:"-"`
}

// Imported is a page of an account's history from before its migration.
type Imported[T any] struct {
	Origin *Origin `doc:"Absent for an account that no wave has loaded." json:"origin,omitempty"`
	Items  []T     `json:"items" nullable:"false"`
	Next   string  `json:"next"`
}
