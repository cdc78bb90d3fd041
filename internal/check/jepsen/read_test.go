package jepsen

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/util/testutil/fuzzseed"
)

// validHistory returns a history without anomalies. Each transaction appends to a list or writes a
// register, as write (":append" or ":w") selects, and reads another key. Every 100 transactions use
// a new pair of keys, so that the lists stay short.
func validHistory(txns int, write string) []byte {
	var b bytes.Buffer
	lists := make([][]int, txns/50+2)
	for i := range txns {
		k, other := i%2+i/100*2, (i+1)%2+i/100*2
		lists[k] = append(lists[k], i)
		seen := "nil"
		if l := lists[other]; len(l) > 0 && write == ":append" {
			seen = strings.ReplaceAll(fmt.Sprint(l), ",", " ")
		} else if len(l) > 0 {
			seen = fmt.Sprint(l[len(l)-1])
		}
		op := func(kind string, process, read string) {
			fmt.Fprintf(&b, "{:type %s, :process %s, :f :txn, :value [[%s %d %d] [:r %d %s]]}\n",
				kind, process, write, k, i, other, read)
		}
		op(":invoke", fmt.Sprint(i%7), "nil")
		op(":ok", fmt.Sprint(i%7), seen)
	}
	return b.Bytes()
}

// BenchmarkCheck reads and checks histories of two sizes. The cost per transaction should not
// depend on the size.
func BenchmarkCheck(b *testing.B) {
	for _, write := range []string{":append", ":w"} {
		for _, size := range []int{10_000, 100_000} {
			text := validHistory(size, write)
			b.Run(fmt.Sprintf("%s/%d", write[1:], size), func(b *testing.B) {
				for b.Loop() {
					h, err := Read(bytes.NewReader(text))
					if err != nil {
						b.Fatal(err)
					}
					if v := h.Judge(StrictSerializable); len(v.Found) > 0 || v.Blind {
						b.Fatal(v)
					}
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*size), "ns/txn")
			})
		}
	}
}

// Errors for malformed input give the line and the problem.
func TestReadErrors(t *testing.T) {
	const begins = "{:type :invoke, :process 1, :value [[:r 1 nil]]}\n"
	for _, c := range [][2]string{
		{"", "the history has no transactions: expected lines like {:type :ok, "},
		{"\n5", "line 2: 5 is not a history entry: expected {:type :ok, "},
		{"{:type :ok, :value}", "line 1: the last key of the map has no value"},
		{"{:value [[:r 1]]}", "line 1: :type must be :invoke, :ok, :fail or :info"},
		{begins + begins,
			"line 2: process 1 invokes again before its operation of line 1 has completed"},
		{"{:type :ok :value 5}", `line 1: "5" is not a transaction operation`},
		{"{:type :ok :value [5]}", `line 1: "5" is not a transaction operation`},
		{"{:type :ok :value [[:cas 1 [2 3]]]}",
			`line 1: ":cas" is not a transaction operation: expected [:r key value]`},
		{"{:type :ok :value [[:r]]}", "line 1: an operation has no key: [:r key value]"},
		{"{:type :ok :value [[:r 1 2 3]]}", "line 1: an operation has more than a name, a key and a"},
		{"{:type :ok :value [[:w 1 2]",
			"line 1: unexpected end of file: the bracket on line 1 has no closing ]"},
		{begins + "{:value [[:w 1 2] [:r 1 [2]]] :type :ok :process 1}",
			"line 2: the history mixes rw-register"},
		{"{:type :ok :value [[:r 1 [2]]] :versions [5]}", "only an rw-register history can have"},
	} {
		text, want := c[0], c[1]
		if _, err := Read(strings.NewReader(text)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s\ngot %v, want\n%s", text, err, want)
		}
	}
}

// FuzzRead checks that any input is either rejected or checked at every level without a panic.
func FuzzRead(tf *testing.F) {
	f := fuzzseed.New(tf)
	f.Add([]byte("{:type :ok :process 0 :value [[:r 1 [1 2]] [:append 1 3]]}"), false)
	f.Add([]byte("{:type :fail :process 0 :value [[:r 1 nil] [:w 1 3]] :versions [0 1]}"), true)
	f.Fuzz(func(t *testing.T, text []byte, twice bool) {
		if twice {
			text = slices.Concat(text, []byte("\n"), text)
		}
		for level := ReadCommitted; level <= StrictSerializable; level++ {
			h, err := Read(bytes.NewReader(text))
			if err != nil {
				return
			}
			for _, a := range h.Judge(level).Found {
				if len(a.Txns) == 0 || len(a.Cycle) != len(a.Words) {
					t.Fatalf("%+v", a)
				}
			}
		}
	})
}
