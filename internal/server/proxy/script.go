package proxy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"conclave/internal/server/statement"
)

// RunScript runs a .sql file, as statement.Script reads it. If ctx ends, it closes its connection.
func RunScript(ctx context.Context, config *pgconn.Config, name, text string) error {
	conn, err := pgconn.ConnectConfig(ctx, config)
	if err != nil {
		return fmt.Errorf("%s: %w", name, Explain(err))
	}
	defer conn.Close(ctx)
	defer context.AfterFunc(ctx, func() { conn.Conn().Close() })()
	err = statement.NewScript(name, text).Run(scriptSession{conn})
	return cmp.Or(ctx.Err(), err)
}

// scriptSession is the statement.Session of a connection.
type scriptSession struct{ conn *pgconn.PgConn }

func (s scriptSession) InBlock() bool { return s.conn.TxStatus() != 'I' }

func (s scriptSession) HasEscapes() bool {
	return s.conn.ParameterStatus("standard_conforming_strings") == "off"
}

func (s scriptSession) Exec(st statement.Statement, data string) error {
	if st.Kind != statement.CopyIn {
		return Explain(s.conn.Exec(context.Background(), st.Text).Close())
	}
	_, err := s.conn.CopyFrom(context.Background(), strings.NewReader(data), st.Text)
	return Explain(err)
}

// Explain shortens an error of the upstream to its message and SQLSTATE.
func Explain(err error) error {
	if failure, ok := errors.AsType[*pgconn.PgError](err); ok {
		return fmt.Errorf("%s (SQLSTATE %s)", failure.Message, failure.Code)
	}
	return err
}
