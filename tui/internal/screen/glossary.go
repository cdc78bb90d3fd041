package screen

import (
	"cmp"
	"regexp"
	"strings"
	"sync"
)

// The help begins with the meanings of the terms that are on the screen at that moment. This file
// has the terms, and finds them in the screen's text.

// term is a symbol or a word that the screen uses without explaining it.
type term struct {
	// sample is the term as the screen has it. It is literal text that matches only whole words,
	// except that:
	//
	//	LSN|lsn        has two alternatives;
	//	T<n>           has one of the placeholders below, and matches "T4";
	//	{ASK} T<n>?    matches "ASK T4?", of which the help shows only the part in braces.
	sample  string
	meaning string // $n stands for what <n> has matched, and likewise $digits and $key
}

// placeholders pairs each placeholder of a sample with its regular expression.
var placeholders = []string{
	// This number ends its word.
	"<n>", `(?P<n>\d+)\b`,
	"<digits>", `(?P<digits>\d+)`,
	"<key>", `(?P<key>\w+)`,
	"<letter>", `[A-Z]\b`,
	"<text>", `\S+`,
	// A time is "0" or "1.5ms".
	"<time>", `\d\S*`,
	// This tells the range r1 from the read r1(X).
	"<no bracket>", `[^(]`,
	// One of these symbols precedes a log record.
	"<record>", `[●○]`,
	// The commit point is on a lifeline. The mark of its record follows a border, or precedes a record.
	"<commit point>", `(?:^| )◆[^●\d]`,
	"<border>", `[│║┊╱]`,
	// This is the start of "END" or "COMMITTED".
	"<record type>", `[A-Z]{3}`,
	"<arrowhead>", `[─╌]▸|◂[─╌]`,
	// The ellipses of "1…5" and "… 5 more" do not match.
	"<ellipsis>", `[^\d\s]…|\d…\D| …\s\D`,
	// A card's title has a key range: "n1 keys < j", "[n2] j–r" or "n2 j ≤".
	// The keys follow a default name, or any name in the corner of a card.
	"<key range>", `(\bn\d+|[╭╔┌][─═╌][ \[][^ \]]+)\]? +(leads |led )?(keys )?(< |≥ |>= |\S+–|\S+ ≤|\S+ <=)`,
	// What follows is in the first row.
	"<header>", `\A.*`,
	"<below header>", `\n.*`,
	// The margin is the left edge of the screen or of a card.
	"<margin>", `(?m:^|[│║┊])`,
	// What follows is a step, and not a key such as a1.
	"<schedule>", `\b(PLAY|SCHEDULE|order)\b.*?\b`,
	"<crash point>", `[a-z]+(\.[a-z]+)+`,
	// What follows is in the prompt, such as "kv[T1*]> ".
	"<prompt>", `kv.*?`,
}

// legends has, for some samples, what the help shows in place of the text that they match.
var legends = map[string]string{
	"<key range>": "< – ≥", "<arrowhead>": "◂─ ─▸", "<ellipsis>": "…", "▴": "┬ ▴",
	"<commit point>": "◆ ···",
}

// glossary lists the terms roughly from the top of the screen to the bottom. At 80 columns, a
// meaning of up to 25 cells takes one row of the help, whose first page has two columns of 20 rows.
var glossary = []term{
	// The header.
	{"2PC", "two-phase commit"},
	{"3PC", "three-phase commit"},
	{"<header>· {snapshot}", "the isolation level"},
	{"<header>{seed <n>}", "fixes all random choices"},
	{"<header> {t <time>}", "the simulated time"},
	{"<header>{‖}", "waits for a key"},
	{"<header>{▷}", "waits for a statement"},
	{"<header>{▶}", "moves on by itself"},
	{"<header>{■}", "the script has ended"},
	{"<header>{◼}", "BREAK has stopped the run"},

	// The table of nodes.
	{"<key range>", "the keys the node serves"},
	{"+<n> range|+<n> ranges", "it serves other keys too"},
	{"T<n>", "a transaction"},
	{"txn T<n>", "an ID, not the session"},
	{"not known here", "never told, or forgotten"},
	{"on disk:", "its last durable record"},
	{"jumped to", "a message moved its clock"},
	{"≤ t ≤|<= t <=", "TrueTime's interval"},
	{"{r<n>}<no bracket>", "a range of keys"},
	{"r<n>(<key>)", "T$n reads $key"},
	{"w<n>(<key>)", "T$n writes $key"},
	{"<schedule>{c<n>}", "T$n commits"},
	{"<schedule>{a<n>}", "T$n aborts"},
	{"in doubt|In doubt|IN DOUBT", "voted yes, no outcome yet"},
	{"blocked", "no node it can ask knows"},
	{"at {<crash point>}|AT {<crash point>}", "a protocol step"},
	{"PARTIAL COMMIT", "not all nodes committed"},
	{"LOST COMMIT", "no site kept its writes"},
	{"SPLIT DECISION", "nodes disagree on outcome"},
	{"heuristic|Heuristic|HEURISTIC", "decided by an operator"},
	{"ISOLATED", "a partition cuts it off"},
	{"side <letter>", "its side of a partition"},
	{"╱", "a network partition"},
	{"<margin>{▸}", "changed in this step"},
	{"<below header>{▶}", "listed by the statement"},
	{"@<digits>", "a timestamp"},
	{"={<text> @<digits>}", "committed at timestamp $digits"},
	{"{snapshot} @<digits>|{as of} @<digits>", "it reads the data as of @$digits"},
	{"(read)", "this step has read it"},
	{"{, …,} ", "versions left out"},
	{"{…}<key>=", "unchanged columns"},
	{"{… <n> lock}|{… <n> locks}", "no room to list them"},
	{"buffered", "not sent until COMMIT"},
	{"intent", "a prepared write"},
	{"held by", "a prepared write's lock"},
	{"read-locked", "a prepared read's lock"},
	{" {+<n>} held| {+<n>} <text>-locked|by <text> {+<n>}", "and $n more"},
	{"S-locked| {(S)}|S(<text>)", "a shared lock"},
	{"X-locked| {(X)}|X(<text>)", "an exclusive lock"},
	{"WAL", "the write-ahead log"},
	{"+<n> older", "records before these"},
	{"<n> newer", "records after these"},
	{"<n> between", "records among these"},
	{"LSN|lsn", "a log record's number"},
	{"●", "a log record on disk"},
	{"<border>{◆}|{◆}<record>", "decides the shown commit"},
	{"○", "a record not on disk yet"},
	{" {·} <record type>|│{·} <record type>|▸{·} <record type>", "an unforced log record"},
	{"unforced", "no wait for the disk"},
	{"PREPARED", "record: ready to commit"},
	{"<record> {COMMIT}|◆ {COMMIT}", "record: the decision"},
	{"COMMITTED", "record: writes committed"},
	{"ABORTED", "record: writes dropped"},
	{"END", "record: all have sent ACK"},
	{"START", "record: node restarted"},
	{"PREPARING", "record: the participants"},
	{"PROMISED", "record: a client decides"},
	{"PRECOMMITTED", "record: all voted yes"},
	{"primary", "its commit decides all"},
	{"PREWRITE", "Percolator's PREPARED"},
	{"DAMAGED", "a torn or corrupt record"},
	{"MEMBERS", "a range's new replicas"},
	{"<record> {RANGE}", "record: took over a range"},
	{"<record> {SNAPSHOT}", "record: a Raft snapshot"},
	{"<record> {EMPTY}", "a new leader's no-op"},
	{"ENTRY", "not committed by Raft yet"},
	{"<record> {overwritten}", "a new leader replaced it"},
	{"incarnation", "counts a node's starts"},
	{"checkpoint", "replaces older records"},
	{"epoch", "counts a range's splits"},
	{"LEADER", "leads a range's replicas"},
	{"follower", "copies the leader's log"},
	{"quorum", "a majority of replicas"},
	{"TERM", "record: Raft term, vote"},
	{"term <n>", "counts Raft's elections"},
	{"#<digits>", "a position in Raft's log"},
	{"#<digits>{+<n>}", "$n uncommitted in Raft"},
	{"{◂ #}<digits>", "the log ends earlier"},
	{"[{snapshot} <digits>", "replaces older entries"},
	{"─ {idle}", "it cannot reach a quorum"},
	{"cut off", "a partition separates it"},
	{"ORACLE", "it hands out timestamps"},
	{"DIRECTORY", "it knows where ranges are"},
	{"last_ts", "its latest timestamp"},
	{"━", "a timer runs down"},
	{"inquiry", "asks for the outcome"},

	// The picture.
	{"start_ts", "timestamp of its BEGIN"},
	{"commit_ts", "timestamp of its writes"},
	{"<arrowhead>", "a message, or a conflict"},
	{"╌", "down, in flight, or ended"},
	{"↺", "a message to itself"},
	{"▾", "one of several receivers"},
	{"┴", "one of several senders"},
	{"║", "the node is in doubt"},
	{"<commit point>", "the decision is on disk"},
	{"✗", "crashed, lost or wrong"},
	{"↻", "the node restarts"},
	{"✓", "committed, done or right"},
	{"m<n>", "a message in flight"},
	{"ACK", "confirms the decision"},
	{"acks", "the ACKs received"},
	{"one-phase", "a range decides, no votes"},
	{"WITHDRAW", "cancel a one-phase commit"},
	{"{ASK} T<n>?", "asks another participant"},
	{"AppendEntries", "replicates the log"},
	{"DECIDE", "asks to log the decision"},
	{"DECIDED", "the answer to DECIDE"},
	{"PRECOMMIT", "3PC: all have voted yes"},
	{"PREACK", "confirms PRECOMMIT"},
	{"POLL", "asks for a node's state"},
	{"STATE", "the answer to POLL"},
	{"GRANTED", "it has got the lock"},
	{"PAIRS", "the answer to a scan"},
	{"VALIDATE", "are its locks still held?"},
	{"GET_TS", "asks for a timestamp"},
	{"WOUND", "abort for an older one"},
	{"VALUE", "the answer to a read"},
	{"WAITING", "the request has to wait"},
	{"CHASE", "searches for a deadlock"},
	{"PROBE", "asks whom it waits for"},
	{"victim", "aborted to end a deadlock"},
	{"▴", "an arrow from ┬ to ▴"},
	{"×<digits>", "$digits such messages"},
	{"▲", "when a statement ran"},
	{"rw", "a read without that write"},
	{"… <n> more", "events left out"},
	{"<n> in TRACE|+<n> minor", "events only TRACE lists"},
	{"<ellipsis>", "shortened to fit"},
	{"{↑} |{↑}<digits>", "there is more above"},
	{"{↓} <digits>|{↓}<digits>", "there is more below"},

	// The results, the fault buttons and the footer.
	{"main", "the first client session"},
	{"→", "the result; from, to"},
	{"NIL", "the key has no value"},
	{"[{DROP} ", "loses the message"},
	{"[{DUP} ", "duplicates the message"},
	{"<prompt>{[T<n>*]}", "open, and has written"},
	{"<prompt>{(<n>/<n>)}", "the nodes that are up"},
	{"single keys", "letters are shortcuts"},
}

// glossaryPatterns returns a regular expression for each sample. Its group "shown" is the part in
// braces.
var glossaryPatterns = sync.OnceValue(func() (patterns []*regexp.Regexp) {
	braces := []string{`\{`, `(?P<shown>`, `\}`, `)`}
	syntax := strings.NewReplacer(append(braces, placeholders...)...)
	startsWithWord, endsWithWord := regexp.MustCompile(`^\{?\w`), regexp.MustCompile(`\w\}?$`)
	for _, t := range glossary {
		var alternatives []string
		for sample := range strings.SplitSeq(t.sample, "|") {
			pattern := syntax.Replace(regexp.QuoteMeta(sample))
			if startsWithWord.MatchString(sample) {
				pattern = `\b` + pattern
			}
			if endsWithWord.MatchString(sample) {
				pattern += `\b`
			}
			alternatives = append(alternatives, pattern)
		}
		patterns = append(patterns, regexp.MustCompile(strings.Join(alternatives, "|")))
	}
	return patterns
})

// TermsOf returns the terms that occur in the text of a screen, with their meanings.
func TermsOf(text string) (terms []Hint) {
	for i, pattern := range glossaryPatterns() {
		sample := glossary[i].sample
		// A search for a literal is much quicker than its pattern.
		isLiteral := !strings.ContainsAny(sample, "|<{")
		if isLiteral && !strings.Contains(text, sample) {
			continue
		}
		match := pattern.FindStringSubmatchIndex(text)
		if match == nil {
			continue
		}
		expand := func(template string) string {
			return string(pattern.ExpandString(nil, template, text, match))
		}
		name := cmp.Or(legends[sample], expand("$shown"), expand("$0"))
		terms = append(terms, Hint{Key: name, Words: expand(glossary[i].meaning)})
	}
	return terms
}
