-- Working days and hours, by the name of their use. body is a calendar.Calendar as JSON.
CREATE TABLE IF NOT EXISTS calendars (
	name TEXT NOT NULL PRIMARY KEY,
	body TEXT NOT NULL
)
