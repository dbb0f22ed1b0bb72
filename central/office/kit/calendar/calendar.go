// Package calendar says when the company works: its weekend, its holidays and its hours. A feature keeps a calendar
// under a name of its own, and offers the routes to edit it.
package calendar

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/kit/settings"
)

// MaxHolidays is the most holidays in one calendar.
const MaxHolidays = 200

const yearly = "01-02"

// Calendar is a week of working days and hours, less holidays.
type Calendar struct {
	Weekend   []string `doc:"Days of the week without work, such as saturday." json:"weekend" maxItems:"7" nullable:"false"`
	Holidays  []string `doc:"Dates such as 2027-03-08, or 03-08 for every year." json:"holidays" maxItems:"200" nullable:"false"`
	FromHour  int      `doc:"The hour at which a working day starts." json:"from_hour,omitempty" maximum:"23" minimum:"0"`
	UntilHour int      `doc:"The hour at which it ends. The default is 24." json:"until_hour,omitempty" maximum:"24" minimum:"0"`
}

// Default has Saturday and Sunday off, and no holidays.
func Default() Calendar {
	return Calendar{Weekend: []string{"saturday", "sunday"}, Holidays: []string{}, UntilHour: 24}
}

// Weekdays lists the values of Weekend, from Monday on.
func Weekdays() []string {
	return []string{"monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"}
}

// Checked returns the calendar in its stored form, or all its errors.
func (c Calendar) Checked() (Calendar, error) {
	var faults fault.Collector
	if c.UntilHour == 0 {
		c.UntilHour = 24
	}
	for _, day := range c.Weekend {
		faults.Need(slices.Contains(Weekdays(), day), "weekend", day, "this is not a day of the week", "write it as saturday")
	}
	c.Weekend = slices.DeleteFunc(Weekdays(), func(day string) bool { return !slices.Contains(c.Weekend, day) })
	faults.Need(len(c.Weekend) < 7, "weekend", "", "the week has no working day", "leave at least one day out")
	faults.Need(len(c.Holidays) <= MaxHolidays, "holidays", "", "there are too many holidays", fmt.Sprintf("give at most %d", MaxHolidays))
	for _, day := range c.Holidays {
		_, once := time.Parse(time.DateOnly, day)
		_, every := time.Parse(yearly, day)
		faults.Need(once == nil || every == nil, "holidays", day, "this is not a date", "write 2027-03-08, or 03-08 for every year")
	}
	c.Holidays = append([]string{}, slices.Compact(slices.Sorted(slices.Values(c.Holidays)))...)
	faults.Need(0 <= c.FromHour && c.FromHour < c.UntilHour && c.UntilHour <= 24, "until_hour", fmt.Sprint(c.UntilHour),
		"the working day must end after it starts", "give hours from 0 to 24")
	return c, faults.Err()
}

// WorkingDay reports whether the day of t, in its location, is neither a weekend nor a holiday.
func (c Calendar) WorkingDay(t time.Time) bool {
	return !slices.Contains(c.Weekend, strings.ToLower(t.Weekday().String())) &&
		!slices.Contains(c.Holidays, t.Format(time.DateOnly)) && !slices.Contains(c.Holidays, t.Format(yearly))
}

// Open reports whether t is working time, by the clock of its location.
func (c Calendar) Open(t time.Time) bool {
	return c.WorkingDay(t) && t.Hour() >= c.FromHour && t.Hour() < c.UntilHour
}

// Next returns the first working instant that is not before t. The calendar must have passed Checked.
func (c Calendar) Next(t time.Time) time.Time {
	if c.Open(t) {
		return t
	}
	// Whole hours are added, because a date's first hour may not exist when the clocks change.
	t = t.Add(-time.Duration(t.Minute())*time.Minute - time.Duration(t.Second())*time.Second - time.Duration(t.Nanosecond()))
	for t = t.Add(time.Hour); !c.Open(t); {
		t = t.Add(time.Hour)
	}
	return t
}

func row(name string) settings.Row {
	return settings.Row{Table: "calendars", Column: "body", Key: settings.Key{"name": name}}
}

// Load reads a stored calendar, or returns Default.
func Load(ctx context.Context, tx store.Tx, name string) (Calendar, error) {
	return settings.Load(ctx, tx, row(name), Default())
}

// Save checks and stores a calendar, and returns it as stored.
func Save(ctx context.Context, tx store.Tx, name string, c Calendar) (Calendar, error) {
	c, err := c.Checked()
	if err != nil {
		return c, err
	}
	return c, settings.Save(ctx, tx, row(name), c)
}
