package msg

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	_ "conclave/engine/enginetest/steady" // fixes the seed of rapid
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/protocol"
	"conclave/util/testutil/fuzzseed"
)

// Every type in the package that has a Kind method must have an encoding.
func TestEveryMessageHasAnEncoding(t *testing.T) {
	var encodings []string
	for k := range kindLimit {
		m := newMessage(k)
		if m == nil {
			if k != 0 {
				t.Errorf("kind %d has no message", k)
			}
			continue
		}
		if m.kind() != k {
			t.Errorf("%s is decoded from kind %d and encoded as %d", m.Kind(), k, m.kind())
		}
		encodings = append(encodings, reflect.TypeOf(m).Elem().Name())
	}
	if newMessage(kindLimit) != nil {
		t.Errorf("kindLimit (%d) has a message", kindLimit)
	}
	slices.Sort(encodings)
	if messages := typesWithKind(t); !slices.Equal(messages, encodings) {
		t.Errorf("the source defines the messages\n%v, but encodings exist for\n%v", messages, encodings)
	}
}

// typesWithKind parses the package's source and returns the types that have a Kind method.
func typesWithKind(t *testing.T) (names []string) {
	entries, err := os.ReadDir(".")
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if !strings.HasSuffix(e.Name(), ".go") || strings.HasSuffix(e.Name(), "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), e.Name(), nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, decl := range file.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok && fn.Recv != nil && fn.Name.Name == "Kind" {
				star := fn.Recv.List[0].Type.(*ast.StarExpr)
				names = append(names, star.X.(*ast.Ident).Name)
			}
		}
	}
	slices.Sort(names)
	return names
}

// The generator fills every field, so this also finds a field that the encoding omits.
func TestRoundTrip(t *testing.T) {
	for k := kind(1); k < kindLimit; k++ {
		t.Run(newMessage(k).Kind(), func(t *testing.T) {
			rapid.Check(t, func(t *rapid.T) {
				m := drawMessage(t, k)
				b := Append(nil, m)
				d := codec.NewDecoder(b)
				got := Decode(d)
				if err := d.Done(); err != nil {
					t.Fatalf("%v of %+v", err, m)
				}
				if !reflect.DeepEqual(got, m) {
					t.Fatalf("%+v, want %+v", got, m)
				}
			})
		})
	}
}

func TestRejectsTruncatedMessages(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		b := Append(nil, drawMessage(t, drawKind(t)))
		n := rapid.IntRange(0, len(b)-1).Draw(t, "cut")
		d := codec.NewDecoder(b[:n])
		if Decode(d); d.Err() == nil {
			t.Fatalf("a prefix of %d of %d bytes was accepted", n, len(b))
		}
	})
}

func TestRejectsOutOfRangeValues(t *testing.T) {
	head := func(k kind) []byte { return []byte{byte(k), 1, 1, 1, 1} }
	for name, b := range map[string][]byte{
		"no kind":          {0, 1, 1, 1, 1},
		"an unknown kind":  {byte(kindLimit), 1, 1, 1, 1},
		"nothing":          {},
		"an unknown code":  append(head(kindVote), 0, byte(RolledBack)+1, 0, 0, 0, 0, 0),
		"an unknown state": append(head(kindOutcome), 1, 1, byte(NoRecord)+1, 0, 0, 0, 0),
		"a huge limit":     codec.AppendUint(append(head(kindScan), 1, 0, 0, 1), 1<<63),
	} {
		d := codec.NewDecoder(b)
		if m := Decode(d); d.Err() == nil {
			t.Errorf("%s was decoded as %v", name, m)
		}
	}
}

func FuzzDecode(tf *testing.F) {
	f := fuzzseed.New(tf)
	for k := kind(1); k < kindLimit; k++ {
		messages := rapid.Custom(func(t *rapid.T) Message { return drawMessage(t, k) })
		f.Add(Append(nil, messages.Example(int(k))))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		d := codec.NewDecoder(b)
		m := Decode(d)
		if d.Done() != nil {
			return
		}
		_ = Text(m, "")
		if again := Append(nil, m); !bytes.Equal(again, b) {
			t.Fatalf("%x decodes to %+v, which encodes to %x", b, m, again)
		}
	})
}

func drawKind(t *rapid.T) kind {
	return kind(rapid.IntRange(1, int(kindLimit)-1).Draw(t, "kind"))
}

// drawMessage generates a message of kind k with random values in all fields.
func drawMessage(t *rapid.T, k kind) Message {
	m := newMessage(k)
	fill(t, reflect.ValueOf(m.Head()).Elem())
	v := reflect.ValueOf(m).Elem()
	for i := range v.NumField() {
		if v.Type().Field(i).IsExported() {
			fill(t, v.Field(i))
		}
	}
	return m
}

// fill sets v to a random valid value of its type. Empty lists are nil.
func fill(t *rapid.T, v reflect.Value) {
	switch p := v.Addr().Interface().(type) {
	case *Code:
		*p = Code(rapid.IntRange(0, int(RolledBack)).Draw(t, "code"))
		return
	case *Purpose:
		*p = Purpose(rapid.IntRange(0, int(ForCommit)).Draw(t, "purpose"))
		return
	case *Status:
		*p = Status(rapid.IntRange(0, int(NoRecord)).Draw(t, "status"))
		return
	case *base.Protocol:
		*p = base.Protocol(rapid.IntRange(0, int(protocol.Count)-1).Draw(t, "protocol"))
		return
	case *base.Priority:
		*p = base.Priority(rapid.IntRange(-1, 1).Draw(t, "priority"))
		return
	case *base.DeadlockPolicy:
		*p = base.DeadlockPolicy(rapid.IntRange(0, int(base.WoundWait)).Draw(t, "policy"))
		return
	case *base.Value:
		if p.Tombstone = rapid.Bool().Draw(t, "tombstone"); !p.Tombstone {
			p.Data = rapid.String().Draw(t, "data")
		}
		return
	case *base.Read:
		fill(t, v.FieldByName("Span"))
		if p.Point = rapid.Bool().Draw(t, "point"); p.Point {
			p.Span.Hi = ""
		} else {
			fill(t, v.FieldByName("ScanTS"))
		}
		return
	}
	switch v.Kind() {
	case reflect.Bool:
		v.SetBool(rapid.Bool().Draw(t, "bool"))
	case reflect.Int:
		v.SetInt(int64(rapid.IntRange(0, 1<<40).Draw(t, "int")))
	case reflect.Uint32:
		v.SetUint(uint64(rapid.Uint32().Draw(t, "uint32")))
	case reflect.Uint64:
		v.SetUint(rapid.Uint64().Draw(t, "uint64"))
	case reflect.String:
		v.SetString(rapid.String().Draw(t, "string"))
	case reflect.Struct:
		for _, field := range v.Fields() {
			fill(t, field)
		}
	case reflect.Slice:
		for range rapid.IntRange(0, 3).Draw(t, "length") {
			item := reflect.New(v.Type().Elem()).Elem()
			fill(t, item)
			v.Set(reflect.Append(v, item))
		}
	default:
		t.Fatalf("cannot generate a %v", v.Type())
	}
}

func TestDecodeCodeAcceptsOnlyKnownCodes(t *testing.T) {
	for code := range numCodes + 1 {
		d := codec.NewDecoder([]byte{byte(code)})
		DecodeCode(d)
		if (d.Err() == nil) != (code < numCodes) {
			t.Errorf("code %d: error %v", code, d.Err())
		}
	}
}
