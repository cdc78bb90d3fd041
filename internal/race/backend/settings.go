package backend

import (
	"context"
	"fmt"

	"conclave/explain/verdict"
	"conclave/internal/server/proxy"
)

// uncopiedSettingsQuery returns the names of the settings that database $1 has, for all roles or for one,
// and that the current database does not have with the same value.
const uncopiedSettingsQuery = `
WITH settings AS (SELECT datname, setrole, unnest(setconfig) AS setting
  FROM pg_catalog.pg_db_role_setting JOIN pg_catalog.pg_database d ON d.oid = setdatabase)
SELECT DISTINCT split_part(setting, '=', 1) FROM settings named WHERE datname = $1 AND NOT EXISTS (
  SELECT FROM settings WHERE datname = current_database() AND setting = named.setting AND setrole IN (0, named.setrole))
ORDER BY 1`

// SettingLimits names the settings of the URL's database that the scratch database lacks now. The embedded
// cluster has no such limit.
func (b *Backend) SettingLimits(ctx context.Context) ([]verdict.Limit, error) {
	u, isUpstream := b.server.(*upstream)
	if !isUpstream {
		return nil, nil
	}
	limit := verdict.UncopiedSettings{Database: u.address.Endpoint().Database}
	result := b.admin.ExecParams(ctx, uncopiedSettingsQuery, [][]byte{[]byte(limit.Database)}, nil, nil, nil).Read()
	if result.Err != nil {
		return nil, fmt.Errorf("cannot read the settings of database %s: %w", limit.Database, proxy.Explain(result.Err))
	}
	if len(result.Rows) == 0 {
		return nil, nil
	}
	for _, row := range result.Rows {
		limit.Settings = append(limit.Settings, string(row[0]))
	}
	return []verdict.Limit{limit}, nil
}
