package feed

import (
	"fmt"
	"strconv"
	"strings"
)

// StandbySetting is the kind of region setting whose value is a Standby. Its key is a subscription.
const StandbySetting SettingKind = "scheduled-order"

// StandbyTrust is how many seconds before a copy's time an outage may begin. A region that has been offline for longer
// leaves the order to the centre, because it may have been withdrawn. The centre refuses a later withdrawal that it
// cannot deliver.
const StandbyTrust = 7 * 24 * 3600

// Standby is a region's copy of a scheduled termination or plan change. The centre checks the order on its date, and
// sends it under the same id. A region that is offline then carries out the copy, from feature level 10 on.
//
// It is a setting, so the centre can replace or withdraw it, and it outlasts a snapshot and a new epoch.
type Standby struct {
	ID        string `json:"id"`
	At        int64  `json:"at"`                 // Unix seconds
	Offering  string `json:"offering,omitempty"` // the new plan; empty for a termination
	Promotion string `json:"promotion,omitempty"`
	Bucket    string `json:"bucket,omitempty"` // as in Order
	Cause     string `json:"cause,omitempty"`  // for the centre
}

// Order returns the order that the copy stands for.
func (c *Standby) Order(subscription string) Order {
	o := Order{ID: c.ID, Subscription: subscription, Action: ActionTerminate}
	if c.Offering != "" {
		o.Action, o.Offering, o.To, o.Bucket = ActionChange, c.Offering, c.Promotion, c.Bucket
	}
	return o
}

const standbyPrefix = "scheduled."

// StandbyID returns the id of the command and the copy of a sales order that is scheduled for an instant.
func StandbyID(salesOrder string, at int64) string {
	return fmt.Sprintf("%s%d.%s", standbyPrefix, at, salesOrder)
}

// ParseStandbyID reverses StandbyID. For any other command it returns "" and 0.
func ParseStandbyID(command string) (salesOrder string, at int64) {
	rest, ok := strings.CutPrefix(command, standbyPrefix)
	seconds, salesOrder, _ := strings.Cut(rest, ".")
	at, err := strconv.ParseInt(seconds, 10, 64)
	if !ok || err != nil {
		return "", 0
	}
	return salesOrder, at
}

const (
	standbyMark   = "; as scheduled"
	standbyFields = ", plan %q, promotion %q, cause %q"
)

// Result appends the copy to the result of its order, because the centre may not know that order.
func (c *Standby) Result(result string) string {
	return result + standbyMark + fmt.Sprintf(standbyFields, c.Offering, c.Promotion, c.Cause)
}

// CutStandby reverses Result. The copy has no time, and is nil if the result is that of any other order.
func CutStandby(order, result string) (string, *Standby) {
	plain, fields, ok := strings.Cut(result, standbyMark)
	if !ok {
		return result, nil
	}
	c := &Standby{ID: order}
	if _, err := fmt.Sscanf(fields, standbyFields, &c.Offering, &c.Promotion, &c.Cause); err != nil {
		return result, nil
	}
	return plain, c
}
