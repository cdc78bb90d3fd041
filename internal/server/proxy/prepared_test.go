package proxy

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/frame"
	"conclave/internal/server/statement"
)

// nameModel is the prepared statements of PostgreSQL, and its answers that the proxy has yet to read.
type nameModel struct {
	texts      map[string]string
	isSkipping bool
	answers    []pgproto3.Message
}

// handle takes a Parse, a Close or a Sync.
func (m *nameModel) handle(kind byte, name, text string, fails bool) {
	var answer pgproto3.Message
	switch {
	case kind == 'S':
		m.isSkipping, answer = false, &pgproto3.ReadyForQuery{TxStatus: 'I'}
	case m.isSkipping:
		return
	case kind == 'C':
		delete(m.texts, name)
		answer = &pgproto3.CloseComplete{}
	case fails || m.texts[name] != "":
		m.isSkipping, answer = true, &pgproto3.ErrorResponse{}
	default:
		m.texts[name], answer = text, &pgproto3.ParseComplete{}
	}
	m.answers = append(m.answers, answer)
}

// However far a pipeline runs ahead of its answers, the proxy ends with the upstream's statements.
func TestPreparedNamesAgreeWithModel(t *testing.T) {
	discard := newMemorySocket(func([]byte) {})
	c := newConn(New(nil, newInjector(t)), discard)
	c.attach(discard)
	model, random := nameModel{texts: map[string]string{}}, rand.New(rand.NewPCG(1, 1))
	var steps []string
	for i := range 20_000 {
		kind, name, text := "PPCCS"[random.IntN(5)], string("aab"[random.IntN(3)]), fmt.Sprint("SELECT ", i)
		model.handle(kind, name, text, random.IntN(4) == 0)
		switch kind {
		case 'P':
			c.handleParse(encode("P " + name + " " + text))
		case 'C':
			c.handleDescribeOrClose(encode("C " + name))
		default:
			c.handleSync(syncMessage)
		}
		steps = append(steps, fmt.Sprintf("%c %s", kind, name))
		for ; len(model.answers) > 0 && random.IntN(2) == 0; model.answers = model.answers[1:] {
			answer := frame.Encode(model.answers[0])
			c.handleReply(answer)
			steps = append(steps, fmt.Sprintf("<%c>", answer.Type()))
		}
		if len(model.answers) > 0 {
			continue
		}
		isSame := func(p *prepared, text string) bool { return p.Text == text && p.isConfirmed }
		if !c.queue.isEmpty() || !maps.EqualFunc(c.statements, model.texts, isSame) {
			t.Fatalf("%q: got %v, want %v", steps, c.statements, model.texts)
		}
		steps = []string{fmt.Sprint(model.texts)}
	}
}

// The columns of a command are of type text, with neither a size nor a modifier.
func TestDescriptionOfACommand(t *testing.T) {
	cmd, _ := parseCommand(&statement.Split("FAULTS", false)[0])
	var got pgproto3.RowDescription
	_ = got.Decode(describeCommand(cmd).Body())
	if !slices.EqualFunc(got.Fields, cmd.Columns(), func(f pgproto3.FieldDescription, name string) bool {
		return string(f.Name) == name && f.DataTypeOID == 25 && f.DataTypeSize == -1 && f.TypeModifier == -1
	}) {
		t.Errorf("got %+v", got)
	}
}
