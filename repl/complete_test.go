package repl

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/engine/protocol/nodename"
	"conclave/repl/lang"
	"conclave/sql/schema"
)

// fakeCatalog is a catalog with a few fixed names.
type fakeCatalog struct{ keys []string }

func (fakeCatalog) NodeNames() nodename.Table { return "" }

func (s fakeCatalog) Names(class lang.Offer, prefix string) (found []string) {
	for _, name := range map[lang.Offer][]string{
		lang.OfferKey:     s.keys,
		lang.OfferNode:    {"n1", "n2", "n3"},
		lang.OfferLive:    {"n1", "n3"},
		lang.OfferDead:    {"n2"},
		lang.OfferSession: {"main", "alice"},
		lang.OfferTxn:     {"T3", "T12"},
		lang.OfferLesson:  {"hello", "transfer"},
		lang.OfferFile:    {"a b.kv", "evil\x1b[2J.kv", "scripts/"},
	}[class] {
		if strings.HasPrefix(name, prefix) {
			found = append(found, name)
		}
	}
	return found
}

func (fakeCatalog) Tables() []*schema.Table { return nil }

func candidatesFor(cat catalog, before string) []string {
	_, words, _ := newCompleter(cat)(before, 78)
	return words
}

func TestCompletion(t *testing.T) {
	cat := fakeCatalog{keys: []string{
		"ann", "bob", "bob the builder", "it's", `back\slash`, "\x1b[2J",
	}}
	for _, c := range []struct{ before, want string }{
		{"pu", "put"},
		{"PU", "PUT"},
		{"Pu", "PuT"},
		{"alice: GE", "GET"},
		{"alice:GE", "GET"},
		{"PUT a 1; ROLL", "ROLLBACK"},
		{"ali", "alice:"},
		{"GET a", "ann"},
		{"get ", `ann|bob|"bob the builder"|"it's"|back\slash|"\x1b[2J"`},
		{"GET b", `bob|"bob the builder"|back\slash`},
		{"GET it", `"it's"`},
		{`GET "bob`, `"bob"|"bob the builder"`},
		{`GET 'bob`, `'bob'`},
		{`GET "back\\`, `"back\\slash"`},
		{"PUT bob ", ""},
		{"SCAN PREFIX bo", `bob|"bob the builder"`},
		{"scan pre", "prefix"},
		{"SET without forced-", "forced-prepare|forced-decision|forced-commit|forced-vote|forced-entry"},
		{"HELP all-v", "all-votes"},
		{"COMPARE f UNDER without-all", "without-all-votes|without-all-acks"},
		{"KILL ", "n1|n3|main|alice|LEADER|CLEAR|ALL|COORDINATOR"},
		{"kill n1 a", "at"},
		{"KILL n1 ", "n1|n3|AT"},
		{"KILL n1 AT decision.l", "decision.logged"},
		{"RECOVER ", "n2|ALL"},
		{"BEGIN ON ", "n1|n3"},
		{"begin ser", "serializable"},
		{"USE ", "main|alice"},
		{"use al ", "on"},
		{"CLUSTER SEED 1 ", "NODES|REPLICAS|RANGES|SEED|LATENCY|SITES|SPLIT"},
		{"STEP n2 inquiry ", "T3|T12"},
		{"GET bob => ERROR NO_SUCH_PO", "NO_SUCH_POINT"},
		{"USE al", "alice"},
		{"USE AL", ""},
		{"STATUS T", "T3|T12"},
		{"SET one", "one-phase"},
		{"SET prepare ", "parallel|ordered"},
		{"SHOW lat", "latency"},
		{"SOURCE ", `"a b.kv"|"evil\x1b[2J.kv"|scripts/`},
		{"SOURCE s", "scripts/"},
		{"IMPORT a", `"a b.kv"`},
		{"LESSON t", "transfer"},
		{"HELP poi", "poiNTS|poiNT"},
		{"GET bob => ER", "ERROR"},
		{"TIMING o", "on|off"},
		{"nonsense ", ""},
		{`GET "a; PU`, ""},
	} {
		got := strings.Join(candidatesFor(cat, c.before), "|")
		if got != c.want {
			t.Errorf("%q: %s, want %s", c.before, got, c.want)
		}
	}
}

func TestCompletionLimits(t *testing.T) {
	var cat fakeCatalog
	for i := range 1000 {
		cat.keys = append(cat.keys, fmt.Sprintf("k%03d", i))
	}
	cat.keys = append(cat.keys, "wide"+strings.Repeat("é", 77), "wide"+strings.Repeat("界", 38))
	if n := len(candidatesFor(cat, "GET k")); n != maxCandidates {
		t.Errorf("%d candidates", n)
	}
	if words := candidatesFor(cat, "GET w"); len(words) != 0 {
		t.Errorf("a candidate is wider than the screen: %q", words)
	}
}

func TestCompletedKeywordsParse(t *testing.T) {
	common := candidatesFor(fakeCatalog{}, "")
	if len(common) > 24 || !slices.IsSorted(common) || !slices.Contains(common, "HELP") {
		t.Errorf("an empty line offers %q", common)
	}
	if words := candidatesFor(fakeCatalog{}, "S"); !slices.IsSorted(words) || !slices.Contains(words, "SAGA") {
		t.Errorf("S offers %q", words)
	}
	for _, word := range common {
		_, errs := lang.ParseLine(word, 1)
		for _, e := range errs {
			if strings.Contains(e.Message, "unknown") {
				t.Errorf("%s: %v", word, e)
			}
		}
	}
}
