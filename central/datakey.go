package central

import (
	"context"

	"meridian/central/base/datakey"
)

// openDataKey loads the data key, if one is configured, and checks it against the database. A wrong
// key does not stop the server, because settlement does not need it: it raises data_key_wrong.
func (s *Server) openDataKey(ctx context.Context) (err error) {
	if s.dataKey, err = datakey.Load(s.cfg.DataKeyFile); err != nil {
		return err
	}
	s.db.UseArchiveKey(s.dataKey)
	return s.dataKey.Bind(ctx, s.db, s.db.DataKey)
}

func (s *Server) dataKeyWrong(context.Context) error {
	if s.dataKey == nil {
		return nil
	}
	return s.dataKey.Err()
}
