package command

import "meridian/internal/pure/canon"

// Signs records that a device puts a Message-Authenticator into its logins. It needs LevelClosed.
type Signs struct {
	Meta
	NAS    string
	Source string // the device's address
	All    bool   // also into those with a password
}

func (*Signs) kind() kind { return kindSigns }

func (c *Signs) append(w *canon.Writer) {
	c.Meta.append(w)
	w.String(c.NAS)
	w.String(c.Source)
	w.Bool(c.All)
}

func readSigns(r *canon.Reader) *Signs {
	return &Signs{Meta: readMeta(r), NAS: r.String(), Source: r.String(), All: r.Bool()}
}
