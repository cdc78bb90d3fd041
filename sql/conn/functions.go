package conn

import (
	"maps"
	"strings"

	"conclave/sql/builtin"
	"conclave/sql/pgcatalog"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// Body implements a SQL function.
type Body = func(*builtin.Context, []types.Value) (types.Value, *sqlerr.Error)

// Define adds a volatile function.
func (all Functions) Define(name string, result types.Kind, call Body, args ...types.Kind) {
	f := &builtin.Func{Result: types.Of(result), Volatile: true, Call: call}
	for _, kind := range args {
		f.Args = append(f.Args, types.Of(kind))
	}
	all[name] = append(all[name], f)
}

// functions returns the functions of the catalog, those that read or change the connection, and own.
func (c *Conn) functions(pg *pgcatalog.Catalog, own Functions) Functions {
	all := Functions(pg.Functions())
	all.Define("current_setting", types.Text, c.currentSetting, types.Text)
	all.Define("current_setting", types.Text, c.currentSetting, types.Text, types.Bool)
	all.Define("set_config", types.Text, c.setConfig, types.Text, types.Text, types.Bool)
	all["set_config"][0].CalledOnNull = true
	all.Define("pg_backend_pid", types.Int4, c.backendPID)
	maps.Copy(all, own)
	return all
}

func (c *Conn) currentSetting(ctx *builtin.Context, v []types.Value) (types.Value, *sqlerr.Error) {
	// The autocommit statement of a script has a level that only the executor knows.
	if c.backend == nil && strings.EqualFold(v[0].S, "transaction_isolation") {
		return types.OfText(ctx.Isolation), nil
	}
	value, err := c.lookUp(v[0].S)
	return builtin.SettingResult(value, err, v)
}

func (c *Conn) setConfig(ctx *builtin.Context, v []types.Value) (types.Value, *sqlerr.Error) {
	var err *sqlerr.Error
	switch {
	case v[0].IsNull():
		err = sqlerr.New("22004", "SET requires parameter name") // null_value_not_allowed
	case v[1].IsNull() && v[0].S != "":
		err = c.reset(v[0].S, v[2].IsTrue())
	default:
		err = c.Set(v[0].S, v[1].S, v[2].IsTrue())
	}
	if err != nil {
		return types.Value{}, err
	}
	return c.currentSetting(ctx, v[:1])
}

func (c *Conn) backendPID(*builtin.Context, []types.Value) (types.Value, *sqlerr.Error) {
	return types.OfInt(int64(c.ID)), nil
}
