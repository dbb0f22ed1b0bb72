package mail

import (
	"time"

	gomail "github.com/wneessen/go-mail"
)

// timeLimit ends one Send. It is a middleware because the library calls that between the reply to DATA and the text,
// which is where Config.DataTimeout begins.
type timeLimit struct {
	timer *time.Timer
	conn  *connection
}

func (l *timeLimit) Type() gomail.MiddlewareType { return "time limit" }

func (l *timeLimit) Handle(msg *gomail.Msg) *gomail.Msg {
	if wait := l.conn.config.DataTimeout; wait > 0 {
		l.timer.Reset(wait)
		_ = l.conn.smtp.UpdateDeadline(wait) // it fails on a closed connection, and then so does the text
	}
	return msg
}
