package simtraffic

// SamplesQuery asks a region to record the invented samples of a burstable line. The subject is a LineDay and the
// response a Result, as for Query.
const SamplesQuery = "simulated-samples"

// LineDay is a burstable line's traffic of one day.
type LineDay struct {
	Subscription string     `json:"subscription"`
	Day          uint64     `json:"day"`   // from 1970; the region records each day once
	From         int64      `json:"from"`  // the start of the first five minutes, Unix seconds
	Bytes        [][2]int64 `json:"bytes"` // down and up, in each five minutes
}
