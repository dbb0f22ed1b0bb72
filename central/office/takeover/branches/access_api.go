package branches

import "time"

// Access says how Meridian's answers to logins would differ from the old system's, as of the latest dry run.
type Access struct {
	Compared    int64            `doc:"Logins that have an old answer." json:"compared"`
	Uncompared  int64            `doc:"Logins that have none." json:"uncompared"`
	Unexplained int64            `doc:"Differences that hold their accounts back." json:"unexplained"`
	Causes      []Cause          `doc:"The differences by cause, the gravest first." json:"causes" nullable:"false"`
	Answers     map[string]int64 `doc:"Stored answers of the old server, by source: log, asked or shadow." json:"answers"`
	NewAnswers  int64            `doc:"Those that have arrived since the dry run. A wave compares them too." json:"new_answers"`
	Shadow      bool             `doc:"The region has a proxy route, whose answers are collected." json:"shadow"`
}

// Cause is a group of access differences.
type Cause struct {
	Cause       string `doc:"Also the key that waives the group." json:"cause"`
	Title       string `json:"title"`
	Fix         string `json:"fix"`
	Expected    bool   `doc:"It follows from how Meridian bills or from the mapping, and needs no waiver." json:"expected"`
	Logins      int64  `json:"logins"`
	Unexplained int64  `doc:"Of the logins, those without a waiver." json:"unexplained"`
}

// Difference is one way in which Meridian would answer a login otherwise than the old system.
type Difference struct {
	Key     string   `json:"key"`
	Cause   string   `json:"cause"`
	Login   string   `json:"login" needs:"personal:read"`
	Account string   `doc:"The old account id. Absent if the package lacks the login." json:"account,omitempty"`
	Old     string   `doc:"By cause: accept or reject; kbit/s as down/up, unlimited or unknown; an address; a time or never; attributes; a method; a number." json:"old" needs:"personal:read"`
	New     string   `json:"new" needs:"personal:read"`
	Reason  string   `doc:"The old system's own cause." json:"reason,omitempty" needs:"personal:read"`
	Sources []string `doc:"Where the old answer is from: rules, log, asked or shadow." json:"sources" nullable:"false"`
	NAS     []string `doc:"Some of the NAS whose reply differs so." json:"nas,omitempty"`
	Waiver  *Waiver  `json:"waiver,omitempty"`
}

// Answer is a reply that the old RADIUS server has given.
type Answer struct {
	Login    string    `json:"login" maxLength:"253" minLength:"1"`
	Answer   string    `enum:"accept,reject" json:"answer"`
	At       time.Time `json:"at"`
	DownKbps int64     `doc:"Without either speed, the speed is not compared." json:"down_kbps,omitempty" maximum:"1000000000" minimum:"0"`
	UpKbps   int64     `json:"up_kbps,omitempty" maximum:"1000000000" minimum:"0"`
	Address  string    `json:"ip_address,omitempty" maxLength:"45"`
	MAC      string    `doc:"The request's Calling-Station-Id." json:"mac,omitempty" maxLength:"253"`
	Reply    *string   `doc:"All attributes of the reply, each on a line as Name = value." json:"reply,omitempty" maxLength:"2000"`
}

// MaxAnswers is how many answers one request takes.
const MaxAnswers = 1000

// AnswersRequest is the request of POST /v1/branches/{id}/answers.
type AnswersRequest struct {
	Ref
	Source  string   `doc:"log for real logins; asked for requests with the package's passwords." enum:"log,asked" json:"source"`
	Answers []Answer `json:"answers" maxItems:"1000" minItems:"1"`
}
