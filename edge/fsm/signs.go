package fsm

import (
	"strings"

	"meridian/edge/command"
)

// signsRecord is followed by a NAS and a source address. Its value says which logins that device signs.
const (
	signsRecord = "signs/"

	signsAll             = "all"
	signsWithoutPassword = "without-password"
)

// Signs reports whether a device of a NAS has signed some logins, and whether one of those had a password.
func (s *State) Signs(nas, source string) (some, all bool) {
	value := s.records[signsRecord+nas+"/"+source]
	return value != "", value == signsAll
}

func (s *State) applySigns(c *command.Signs) command.Result {
	if s.Level < command.LevelClosed {
		return command.Result{Code: command.NotConfigured}
	}
	some, all := s.Signs(c.NAS, c.Source)
	if all || some && !c.All {
		return command.Result{Code: command.Repeated}
	}
	value := signsWithoutPassword
	if c.All {
		value = signsAll
	}
	s.putRecord(signsRecord+c.NAS+"/"+c.Source, value)
	return command.Result{}
}

// forgetSigns drops what is known of the devices of a NAS that is removed.
func (s *State) forgetSigns(nas string) {
	for key := range s.records {
		if strings.HasPrefix(key, signsRecord+nas+"/") {
			s.dropRecord(key)
		}
	}
}
