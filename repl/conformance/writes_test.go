package conformance

import (
	"math"
	"strconv"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/repl/explore"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/session"
)

func TestEveryWriteConforms(t *testing.T) {
	for _, row := range lang.Rows() {
		op, _ := session.OpOf(row.Stmt)
		isWrite := row.Does.Has(trait.Writes) || operation.Of(op.Kind).Writes()
		// SQL names no keys. It runs as the operations that have samples, and has its own tests.
		if !isWrite || row.Group == lang.GroupSQL {
			continue
		}
		t.Run(row.Word, func(t *testing.T) {
			s, hasSample := samples[row.Word]
			if !hasSample {
				t.Fatalf("add a sample of %s to repl/conformance/samples_test.go", row.Word)
			}
			for _, f := range features {
				if s.except[f.name] != "" {
					continue
				}
				passes := t.Run(f.name, func(t *testing.T) { f.run(t, s) })
				if !passes && f.isRequiredByRest {
					return
				}
			}
		})
	}
}

func TestEveryOperationHasAStatement(t *testing.T) {
	hasStatement := map[engine.OpKind]bool{}
	for _, row := range lang.Rows() {
		op, _ := session.OpOf(row.Stmt)
		hasStatement[op.Kind] = true
	}
	for kind := range engine.OpKind(math.MaxUint8) {
		if word := operation.Of(kind).Word; word != "" && !hasStatement[kind] {
			t.Errorf("%s needs a row in repl/lang/table_data.go, and a case in repl/session/internal/stmt/op.go", word)
		}
	}
}

// run checks one sample. It reports a panic as a failure, so that the file is still named.
func (f feature) run(t *testing.T, s sample) {
	defer func() {
		if p := recover(); p != nil {
			t.Errorf("panic: %v", p)
		}
		if t.Failed() {
			t.Errorf("the feature %q does not handle %s: see %s", f.name, s.on("bob"), f.files)
		}
	}()
	f.check(newFixture(t, s))
}

// on returns the sample's statement for a key.
func (s sample) on(key string) string { return strings.ReplaceAll(s.statement, "$key", key) }

func (s sample) reads() bool { return s.returns != "" }

// expand substitutes the sample in a script. $setup gives bob its value, $write is the statement on
// bob, and $before and $after are bob's values.
func (s sample) expand(script string) string {
	return strings.NewReplacer("$setup", store(s.before), "$write", s.on("bob"),
		"$before", literal(s.before), "$after", literal(s.after)).Replace(script)
}

// store returns the statement that gives bob a value, which may be NIL.
func store(value string) string {
	if value == "NIL" {
		return "DELETE bob"
	}
	return "PUT bob " + lang.Quote(value)
}

// literal returns a value, which may be NIL, as an expectation has it.
func literal(value string) string {
	if value == "NIL" {
		return value
	}
	return strconv.Quote(value)
}

// fixture is a prompt on a fresh cluster, whose files are in memory.
type fixture struct {
	*testing.T
	sample
	sess  *session.Sessions
	files map[string][]byte
}

func newFixture(t *testing.T, s sample) *fixture {
	f := &fixture{T: t, sample: s, files: map[string][]byte{}}
	var err error
	f.sess, err = session.New(session.Config{
		Policy:   session.Prompt,
		Explore:  explore.Statement,
		ReadFile: func(path string) ([]byte, error) { return f.files[path], nil },
		WriteFile: func(path string, text []byte) error {
			f.files[path] = text
			return nil
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func (f *fixture) parse(script string) []lang.Statement {
	f.Helper()
	stmts, errs := lang.ParseFile("-", []byte(f.expand(script)))
	if len(errs) > 0 {
		f.Fatalf("%.200s: %v", f.expand(script), errs[0])
	}
	return stmts
}

// node returns the sample's statement on bob.
func (f *fixture) node() lang.Stmt { return f.parse("$write")[0].Node }

// run runs a script, whose expectations must hold. It returns the result of the last other statement.
func (f *fixture) run(script string) (last session.Result) {
	f.Helper()
	for _, st := range f.parse(script) {
		result := f.sess.Execute(st, session.Place{File: "-"})[0]
		if _, isExpect := st.Node.(lang.Expect); !isExpect {
			last = result
		} else if result.Error != nil {
			f.Fatalf("after %.200s: %s", last.Statement, result.Error.Message)
		}
	}
	return last
}

// mustFail runs a script whose last statement must fail.
func (f *fixture) mustFail(script string) {
	f.Helper()
	if r := f.run(script); r.Error == nil {
		f.Fatalf("%s has not failed", r.Statement)
	}
}

func (f *fixture) assertContains(text, part string) {
	f.Helper()
	if !strings.Contains(strings.Join(strings.Fields(text), " "), part) {
		f.Errorf("%q is missing in:\n%s", part, text)
	}
}

func (f *fixture) assertWarns(r session.Result, code string) {
	f.Helper()
	for _, w := range r.Warnings {
		if w.Code == code {
			return
		}
	}
	f.Errorf("%s has no warning %s, but %v", r.Statement, code, r.Warnings)
}
