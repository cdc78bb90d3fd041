package tui

import (
	"cmp"
	"fmt"
	"html"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"conclave/repl/diagram"
)

// lifeline is the position of a node or of the client, in cells or pixels.
type lifeline struct {
	name string
	x    int
}

func nearest(lifelines []lifeline, x int) lifeline {
	return slices.MinFunc(lifelines, func(a, b lifeline) int {
		return cmp.Compare(max(a.x-x, x-a.x), max(b.x-x, x-b.x))
	})
}

func number(digits string) int {
	n, _ := strconv.Atoi(strings.ReplaceAll(digits, ",", ""))
	return n
}

func column(line string, offset int) int { return utf8.RuneCountInString(line[:offset]) }

var (
	cardTitle    = regexp.MustCompile(`[╭╔┌╱][─═╌][ \[](n\d+)[ \]][^╮╗┐╱]*.`)
	otherPicture = regexp.MustCompile(`^─ \S|per second`)
	divider      = regexp.MustCompile(`^(──| [!✓] )`)
	scrollMark   = regexp.MustCompile(`^ \[?([↑↓] \d|… ?\d+\+)`)
	omissionMark = regexp.MustCompile(`^ \[?(?:… ?(\d+)|\+?(\d+) (?:in TRACE|minor))`)
	omissionNote = regexp.MustCompile(
		`(\d+) repeat(?:s|ed messages)|Not drawn(?::|#58;) ([\d,]+) (inquir)?`)
	namedEnds     = regexp.MustCompile(`(?:(n\d+) )?(to|from) (n\d+): (.*)`)
	messageNumber = regexp.MustCompile(`^.m\d`)
	selfOnRight   = regexp.MustCompile(`[│║┊] ?↺`)
	namedNote     = regexp.MustCompile(`(n\d+): (.*)`)
)

// eraseLines replaces the characters of lines and arrows with spaces.
func eraseLines(row string) string {
	return strings.Map(func(r rune) rune {
		if r >= utf8.RuneSelf && strings.ContainsRune("─╌▸◂▾├┤╟╢┼╫┴┘└│║┊✗↺·", r) {
			return ' '
		}
		return r
	}, row)
}

// sequenceRows returns the rows between the cards and the divider, if they are a sequence diagram.
func sequenceRows(screen string) (rows []string, lifelines []lifeline) {
	lines := strings.Split(screen, "\n")
	top := slices.IndexFunc(lines, cardTitle.MatchString)
	bottom := slices.IndexFunc(lines, bottomBorder.MatchString)
	if top < 0 || bottom < 0 || otherPicture.MatchString(lines[bottom+1]) {
		return nil, nil
	}
	titles := cardTitle.FindAllStringSubmatchIndex(lines[top], -1)
	margin, width := column(lines[top], titles[0][0]), column(lines[top], titles[len(titles)-1][1])
	for i, at := range titles {
		// A note may cover the joint. The lifelines are as evenly spaced as their cards allow.
		even := (width-margin)*i/len(titles) + width/len(titles)/2
		x := min(max(even, column(lines[top], at[0])+2), column(lines[top], at[1])-3)
		lifelines = append(lifelines, lifeline{lines[top][at[2]:at[3]], x})
	}
	for _, line := range lines[bottom+1:] {
		if divider.MatchString(line) {
			break
		}
		rows = append(rows, line)
	}
	return rows, lifelines
}

func readDashboard(screen string) (p reading, isSequence bool) {
	rows, lifelines := sequenceRows(screen)
	for _, line := range rows {
		p.isScrolled = p.isScrolled || scrollMark.MatchString(line)
		if m := omissionMark.FindStringSubmatch(line); m != nil {
			p.omitted = number(m[1] + m[2])
		}
		first := len(p.items)
		p.readRow(line, lifelines)
		for i := first; i < len(p.items); i++ {
			p.items[i].numBeside = i - first
		}
	}
	return p, lifelines != nil
}

var wrappedSelfMessage = regexp.MustCompile(`\(self\)[a-z, ]*|(in )?flight`)

func readText(text string) (p reading) {
	lines := strings.Split(strings.Split(text, "\n\n")[1], "\n")
	var lifelines []lifeline
	for _, at := range regexp.MustCompile(`\S+`).FindAllStringIndex(lines[0], -1) {
		lifelines = append(lifelines, lifeline{lines[0][at[0]:at[1]], (at[0] + at[1]) / 2})
	}
	var rows []string
	for _, line := range lines[1:] {
		if rest := wrappedSelfMessage.FindString(line); rest != "" &&
			!strings.ContainsAny(line, "├╟┤╢") {
			rows[len(rows)-1] += " " + rest
		} else {
			rows = append(rows, line)
		}
	}
	for _, row := range rows {
		p.readRow(row, lifelines)
	}
	p.readNotes(text)
	return p
}

// readNotes adds up what the notes of a diagram count. An inquiry includes its reply.
func (p *reading) readNotes(text string) {
	for line := range strings.Lines(text) {
		// The pattern is slow, so a substring test comes first.
		if !strings.Contains(line, " repeat") && !strings.Contains(line, "Not drawn") {
			continue
		}
		for _, m := range omissionNote.FindAllStringSubmatch(line, -1) {
			if p.omitted += number(m[1] + m[2]); m[3] != "" {
				p.omitted += number(m[2])
			}
		}
	}
}

func (p *reading) add(form form, from, to, label string) {
	if from == to && form == whole {
		form = self
	}
	if from != diagram.Client && to != diagram.Client {
		p.items = append(p.items,
			item{form: form, from: from, to: to, label: strings.TrimSpace(label)})
	}
}

// readMark reads a symbol on a lifeline with its text.
func (p *reading) readMark(node, symbol, text string) {
	switch text = strings.TrimSpace(text); {
	case strings.Contains(text, "commit point"):
		p.add(committed, "", "", text)
	case strings.HasPrefix(text, "crash"):
		p.add(crash, node, "", text)
	case strings.HasPrefix(text, "recovers"):
		p.add(recovery, node, "", text)
	case symbol == "●":
		p.add(synced, node, "", text)
	}
}

func hasOnlyLifelines(row string) bool { return strings.Trim(row, " │║┊") == "" }

// readRow reads one row of text. The words before the first lifeline are its margin.
func (p *reading) readRow(line string, lifelines []lifeline) {
	if hasOnlyLifelines(line) {
		return
	}
	cells := []rune(fmt.Sprintf("%-*s ", lifelines[len(lifelines)-1].x+1, line))
	isNumbered := messageNumber.MatchString(line)
	const strokes = "─╌▸◂▾├┤╟╢┼╫┴┘└"
	for x, r := range cells[:lifelines[0].x] {
		if !strings.ContainsRune(strokes+"✗", r) {
			cells[x] = ' '
		}
	}
	line = string(cells)
	switch {
	case strings.Contains(line, "↺") || strings.Contains(line, "(self)"):
		p.readSelfMessage(line, lifelines)
	case listedEnds.MatchString(line):
		p.readListedEnds(line)
	case !strings.ContainsAny(line, strokes):
		p.readMarks(line, lifelines)
	default:
		lo, hi := column(line, strings.IndexAny(line, strokes)),
			column(line, strings.LastIndexAny(line, strokes))
		if cross := strings.Index(line, "✗"); cross >= 0 {
			lo = min(lo, column(line, cross))
			hi = max(hi, column(line, strings.LastIndex(line, "✗")))
		}
		// A line ends at a lifeline that has a joint, or an arrowhead on each side.
		for _, l := range lifelines {
			if l.x <= lo+2 || l.x >= hi-2 {
				continue
			}
			hasJoint := strings.ContainsRune("├┤┼╟╢╫", cells[l.x])
			hasTwoHeads := strings.ContainsRune("▸✗", cells[l.x-1]) &&
				strings.ContainsRune("◂✗", cells[l.x+1])
			if hasJoint || hasTwoHeads {
				p.readArrow(cells, lo, l.x, lifelines, false)
				lo = l.x
			}
		}
		p.readArrow(cells, lo, hi, lifelines, isNumbered)
	}
}

var listedEnds = regexp.MustCompile(`(n\d+(?:, n\d+)+ to n\d+|n\d+ to n\d+(?:, n\d+)+): (.*)`)

// readListedEnds reads an arrow whose label lists several senders or receivers.
func (p *reading) readListedEnds(line string) {
	m := listedEnds.FindStringSubmatch(line)
	form := whole
	if strings.Contains(line, "✗") {
		form = failed
	}
	senders, receivers, _ := strings.Cut(m[1], " to ")
	for from := range strings.SplitSeq(senders, ", ") {
		for to := range strings.SplitSeq(receivers, ", ") {
			p.add(form, from, to, eraseLines(m[2]))
		}
	}
}

func (p *reading) readSelfMessage(line string, lifelines []lifeline) {
	at := strings.IndexAny(line, "├╟")
	saysInFlight := strings.Contains(line, ", in") || strings.Contains(line, "flight")
	isInFlight := saysInFlight || (at >= 0 && strings.Contains(line, "↺"))
	node := nearest(lifelines, column(line, max(at, strings.Index(line, "↺")))).name
	// The label may be on the left of its lifeline.
	if at < 0 && !selfOnRight.MatchString(line) {
		node = lifelines[len(lifelines)-1].name
	} else if at >= 0 {
		node = nearest(lifelines, column(line, at)).name
	}
	label := eraseLines(line)
	if m := namedNote.FindStringSubmatch(label); m != nil {
		node, label = m[1], m[2]
	}
	switch {
	case isInFlight:
		p.add(flying, node, node, label)
	case strings.Contains(line, ", lo") || strings.Contains(line, ", node"):
		p.add(failed, node, node, label)
	default:
		p.add(self, node, node, label)
	}
}

var markPattern = regexp.MustCompile(`[●✗↻◆]|recovers|commit point`)

// unforcedRecord matches another node's record at the start of a row, with the gap after its label.
var unforcedRecord = regexp.MustCompile(`^[ │║]*· [A-Z]+  `)

func (p *reading) readMarks(line string, lifelines []lifeline) {
	all := markPattern.FindAllStringIndex(line, -1)
	for i, at := range all {
		symbol, end := line[at[0]:at[1]], len(line)
		if utf8.RuneCountInString(symbol) > 1 && strings.ContainsAny(line, "↻◆") {
			// The symbol has been read.
			continue
		}
		if i+1 < len(all) && symbol == "●" {
			end = all[i+1][0]
		}
		text := line[at[0]:end]
		// The symbol's label may be on either side.
		if len(all) == 1 || symbol != "●" {
			text = unforcedRecord.ReplaceAllString(line, "")
		}
		text = strings.Trim(eraseLines(text), " ●↻◆")
		node := nearest(lifelines, column(line, at[0])).name
		if m := namedNote.FindStringSubmatch(text); m != nil && strings.HasPrefix(text, m[1]) {
			node, text = m[1], m[2]
		}
		p.readMark(node, symbol, text)
	}
}

// readArrow reads the line between two cells. It has several ends if it fans out or in.
func (p *reading) readArrow(cells []rune, lo, hi int, lifelines []lifeline, isInFlight bool) {
	line, from, to := string(cells[lo:hi+1]), nearest(lifelines, lo).name,
		nearest(lifelines, hi).name
	label := eraseLines(line)
	isLeftward := strings.ContainsRune("┤╢┘", cells[hi]) || strings.ContainsRune("▾✗", cells[lo]) ||
		strings.Contains(line, "◂")
	// If both ends are the same, the label has covered the line.
	if at := slices.Index(lifelines, nearest(lifelines, lo)); from == to {
		if isAtRight := lo < lifelines[at].x || cells[lo] == '┤' || cells[lo] == '╢'; isAtRight {
			from = lifelines[max(at-1, 0)].name
		} else {
			to = lifelines[min(at+1, len(lifelines)-1)].name
		}
		label = eraseLines(string(cells))
	}
	if isLeftward {
		from, to = to, from
	}
	// The ends are named if one of them has no card.
	if m := namedEnds.FindStringSubmatch(string(cells)); m != nil {
		carded := nearest(lifelines, hi)
		if other := nearest(lifelines, lo); max(other.x-lo, lo-other.x) < max(carded.x-hi,
			hi-carded.x) {
			carded = other
		}
		if label = m[4]; m[2] == "from" {
			from, to = m[3], carded.name
		} else {
			from, to = cmp.Or(m[1], carded.name), m[3]
		}
		if m[1] == "" && isLeftward != (number(to[1:]) < number(from[1:])) {
			to += " on the wrong side"
		}
	}
	hasJoint, hasHead := strings.ContainsAny(line, "├┤╟╢┼╫┘└"), strings.ContainsAny(line, "▸◂▾")
	form, isDashed := whole, strings.Contains(line, "╌")
	switch {
	case strings.Contains(line, "✗") && !hasJoint:
		form = losing
	case strings.Contains(line, "✗"):
		form = failed
	case isInFlight || hasJoint && hasHead && isDashed || strings.Contains(line, "in flight"):
		form = flying
	case !hasJoint:
		form = arriving
	case !hasHead && isDashed:
		form = leaving
	}
	if isLostFan := strings.Count(line, "✗") > 1; isLostFan {
		for x := lo; x <= hi; x++ {
			if cells[x] == '✗' {
				p.add(form, from, nearest(lifelines, x).name, label)
			}
		}
		return
	}
	if !strings.ContainsAny(line, "▾┴") {
		p.add(form, from, to, label)
		return
	}
	for _, l := range lifelines {
		if lo <= l.x && l.x <= hi && cells[l.x] == '▾' {
			p.add(form, from, l.name, label)
		} else if lo <= l.x && l.x <= hi && strings.ContainsRune("┴┘└", cells[l.x]) {
			p.add(form, l.name, to, label)
		}
	}
}

var (
	mermaidActor = regexp.MustCompile(`participant (c\d+) as (\S+)`)
	mermaidArrow = regexp.MustCompile(`^ +(c\d+)(->>|-->>|-x|--\))(c\d+): (.*)`)
	mermaidNote  = regexp.MustCompile(`^ +Note over (c\d+)(?:,c\d+)?: (?:([●✗★]) )?(.*)`)
	mermaidSend  = regexp.MustCompile(`^sends (.*) to (n\d+)$`)
	mermaidForms = map[string]form{"->>": whole, "-->>": arriving, "-x": failed, "--)": flying}
)

func readMermaid(text string) (p reading) {
	names := map[string]string{}
	for line := range strings.SplitSeq(text, "\n") {
		if m := mermaidActor.FindStringSubmatch(line); m != nil {
			names[m[1]] = m[2]
		} else if m := mermaidArrow.FindStringSubmatch(line); m != nil {
			p.add(mermaidForms[m[2]], names[m[1]], names[m[3]], m[4])
		} else if m := mermaidNote.FindStringSubmatch(line); m == nil {
			continue
		} else if send := mermaidSend.FindStringSubmatch(m[3]); send != nil {
			p.add(leaving, names[m[1]], send[2], send[1])
		} else {
			p.readMark(names[m[1]], m[2], m[3])
		}
	}
	p.readNotes(text)
	return p
}

var (
	svgText = regexp.MustCompile(`<text x="(\d+)" y="(\d+)"([^>]*)>(.*)</text>`)
	svgLine = regexp.MustCompile(
		`<line x1="(\d+)" y1="(\d+)" x2="(\d+)" y2="(\d+)"(.*)\n(<path d="M[^"]*Z")?`)
	svgLoop   = regexp.MustCompile(`<path d="M(\d+) (\d+)C`)
	svgCircle = regexp.MustCompile(
		`<circle cx="(\d+)" cy="(\d+)" r="6" fill="([^"]*)" stroke="([^"]*)"`)
	svgActor = regexp.MustCompile(`^(client|n\d+)$`)
)

// readSVG reads each slanted line as a send at its start and an arrival at its arrowhead.
func readSVG(svg string) (p reading) {
	type point struct{ x, y int }
	var lifelines []lifeline
	texts, steps := map[point]string{}, map[int][]func(){}
	at := func(y int, read func()) { steps[y] = append(steps[y], read) }
	for _, m := range svgText.FindAllStringSubmatch(svg, -1) {
		x, y, text := number(m[1]), number(m[2]), html.UnescapeString(m[4])
		if texts[point{x, y}] = text; svgActor.MatchString(text) && y < 110 {
			lifelines = append(lifelines, lifeline{text, x})
		}
		at(y-4, func() { p.readMark(nearest(lifelines, x).name, "", text) })
	}
	for _, m := range svgCircle.FindAllStringSubmatch(svg, -1) {
		if x, y := number(m[1]), number(m[2]); m[3] == m[4] {
			at(y, func() {
				p.readMark(nearest(lifelines, x).name, "●", texts[point{x + 14, y + 4}])
			})
		}
	}
	for _, m := range svgLoop.FindAllStringSubmatch(svg, -1) {
		x, y := number(m[1]), number(m[2])+7
		at(y, func() {
			p.readSelfMessage("├"+texts[point{x + 32, y + 4}], []lifeline{nearest(lifelines, x)})
		})
	}
	for _, m := range svgLine.FindAllStringSubmatch(svg, -1) {
		x1, y1, x2, y2 := number(m[1]), number(m[2]), number(m[3]), number(m[4])
		if x1 == x2 || y1 == y2 {
			continue
		}
		from, to := nearest(lifelines, x1).name, nearest(lifelines, x2).name
		label := texts[point{x1 + 12, y1 - 5}] + texts[point{x1 - 12, y1 - 5}]
		switch again := texts[point{x2 + 16, y2 + 7}] + texts[point{x2 - 16, y2 + 7}]; {
		case strings.Contains(m[5], "dasharray"):
			// A dashed line ends at 6/10 of the way.
			at(y1, func() { p.add(flying, from, nearest(lifelines, x1+(x2-x1)*10/6).name, label) })
		case m[6] == "":
			at(y1, func() { p.add(failed, from, to, label) })
		case again != "":
			at(y2, func() { p.add(arriving, from, to, again) })
		default:
			at(y1, func() { p.add(leaving, from, to, label) })
			at(y2, func() { p.add(arriving, from, to, label) })
		}
	}
	for _, y := range slices.Sorted(maps.Keys(steps)) {
		for _, read := range steps[y] {
			read()
		}
	}
	p.readNotes(svg)
	return p
}

var raftArrow = regexp.MustCompile(
	`(?m)((?:n\d+ )+)(?:\+\d+ )?├─* ([^─]*) ─[▸✗][╌ ]* ((?:n\d+ ?)+)`)

// readRaftArrows returns the messages of each row below the Raft table. Idle heartbeats are not
// simulated, and their row says so.
func readRaftArrows(screen string) (rows [][]item) {
	for _, m := range raftArrow.FindAllStringSubmatch(screen, -1) {
		var row []item
		for from := range strings.FieldsSeq(m[1]) {
			for to := range strings.FieldsSeq(m[3]) {
				row = append(row, item{form: whole, from: from, to: to, label: m[2]})
			}
		}
		if !strings.HasPrefix(m[2], "Heartbeat every") {
			rows = append(rows, row)
		}
	}
	return rows
}
