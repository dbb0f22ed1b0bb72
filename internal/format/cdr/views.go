package cdr

import "time"

// MaxUpload is the largest file that a node's API takes, in bytes. A watched folder has no limit.
const MaxUpload = 16 << 20

// Upload is the request of POST /v1/cdr/files.
type Upload struct {
	NAS     string `json:"nas"`
	Name    string `json:"name"`
	Content []byte `json:"content"`

	Encoding string `json:"encoding,omitempty"` // in place of the source's
}

// Counts are rows by outcome.
type Counts struct {
	Charged  int `json:"charged"`
	Repeated int `json:"repeated"` // charged before
	Skipped  int `json:"skipped"`  // unanswered, filtered out or discarded
	TooOld   int `json:"too_old"`  // not charged, because the region can no longer tell whether they were
	Errors   int `json:"errors"`   // in the error queue
}

// Add adds other to c.
func (c *Counts) Add(other Counts) {
	c.Charged += other.Charged
	c.Repeated += other.Repeated
	c.Skipped += other.Skipped
	c.TooOld += other.TooOld
	c.Errors += other.Errors
}

// File is what became of one file.
type File struct {
	NAS  string    `json:"nas"`
	Name string    `json:"name"`
	By   string    `json:"by,omitempty"` // who uploaded it; empty for a watched folder
	At   time.Time `json:"at"`
	Counts
	Problem string `json:"problem,omitempty"` // why it was not read to its end
}

// Intake is the state of one source at one node.
type Intake struct {
	NAS      string    `json:"nas"`
	Node     string    `json:"node"`
	Folder   string    `json:"folder"`
	LastFile time.Time `json:"last_file,omitzero"`
	Errors   int       `doc:"Rows in the node's error queue." json:"errors"`
}

// Status is the response of GET /v1/cdr.
type Status struct {
	Sources []Intake `json:"sources"`
	Files   []File   `json:"files"` // the newest first
	Problem string   `json:"problem,omitempty"`
}

// BadRow is a row in the error queue.
type BadRow struct {
	ID   string    `json:"id"`
	NAS  string    `json:"nas"`
	File string    `json:"file"`
	At   time.Time `json:"at"`
	Row
	Problem Problem `json:"problem"`
}

// BadRows is the response of GET /v1/cdr/errors.
type BadRows struct {
	Items []BadRow `json:"items"`
	Total int      `json:"total"`
}

// Selection picks rows of the error queue. Empty fields match every row.
type Selection struct {
	ID   string `json:"id,omitempty"`
	NAS  string `json:"nas,omitempty"`
	Code string `json:"code,omitempty"`
}

// Replay is the request of POST /v1/cdr/errors/replay.
type Replay struct {
	Selection
	Values map[string]string `json:"values,omitempty"` // corrections of the one row that ID names
}

// Discard is the request of POST /v1/cdr/errors/discard.
type Discard struct {
	Selection
	All bool `json:"all,omitempty"` // needed without an ID
}

// Replayed is the outcome of a Replay.
type Replayed struct {
	Counts
	Problem *Problem `json:"problem,omitempty"` // of the last row that stays in the queue
}
