package calendar

import "time"

// Add returns the instant at which d of working time has passed since t, by the clock of t's location. Time that ends
// with a working day ends then, not on the next morning. The calendar must have passed Checked.
func (c Calendar) Add(t time.Time, d time.Duration) time.Time {
	for d > 0 {
		step := restOfHour(t)
		if c.Open(t) {
			step = min(step, d)
			d -= step
		}
		t = t.Add(step)
	}
	return t
}

// Between returns the working time from one instant to a later one, by the clock of from's location.
func (c Calendar) Between(from, to time.Time) (d time.Duration) {
	for from.Before(to) {
		step := min(restOfHour(from), to.Sub(from))
		if c.Open(from) {
			d += step
		}
		from = from.Add(step)
	}
	return d
}

// restOfHour is the time until the local clock next shows a full hour.
func restOfHour(t time.Time) time.Duration {
	return time.Hour - time.Duration(t.Minute())*time.Minute - time.Duration(t.Second())*time.Second - time.Duration(t.Nanosecond())
}
