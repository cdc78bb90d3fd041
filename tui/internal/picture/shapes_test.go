package picture

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"conclave/tui/internal/canvas"
	"conclave/tui/internal/style"
)

var (
	pathData    = regexp.MustCompile(` d="(.*)"`)
	pathCommand = regexp.MustCompile(`[A-Za-y][-\d. ]+`)
	textElement = regexp.MustCompile(
		`<text x="(\S+)" y="(\S+)" textLength="(\S+)" \S+ (.*)>(.*)</text>`,
	)
	background = regexp.MustCompile(
		`<rect x="(\S+)" y="(\S+)" width="(\S+)" height="(\S+)" fill="(\S+)"`,
	)
)

func tenths(pixels string) int {
	n, _ := strconv.ParseFloat(pixels, 64)
	return int(math.Round(n * 10))
}

// svgOf returns an image that has a text from column 2 of row 1 on.
func svgOf(text string, ink style.Ink) string {
	c := canvas.New(20, 2)
	c.All().Put(2, 1, text, ink)
	return SVG(c, style.New("light", style.NoColour), "")
}

type point struct{ x, y int }

// pointsOf returns where each command of a shape's path ends, relative to the centre of its cell.
func pointsOf(glyph string) (points []point) {
	var at point
	path := pathData.FindString(svgOf(glyph, style.Line))
	for _, command := range pathCommand.FindAllString(path, -1) {
		args := append([]string{"0"}, strings.Fields(command[1:])...)
		x, y := tenths(args[len(args)-2]), tenths(args[len(args)-1])
		switch command[0] {
		case 'M', 'L', 'Q':
			at = point{x - margin - 5*cellW/2, y - margin - 3*cellH/2}
		case 'h':
			at.x += y
		default:
			at = point{at.x + x, at.y + y}
		}
		points = append(points, at)
	}
	return points
}

func TestLinesJoinAtTheEdgesOfTheirCells(t *testing.T) {
	// The digits are the numbers of lines at the left, right, upper and lower edge.
	const shapes = "─1100 ━1100 │0011 ├0111 ┤1011 ┬1101 ┴1110 ┼1111 " +
		"┌0101 ┐1001 └0110 ┘1010 ╭0101 ╮1001 ╰0110 ╯1010 " +
		"═2200 ║0022 ╔0202 ╗2002 ╚0220 ╝2020 ╤2201 ╟0122 ╢1022 ╫1122"
	offsets := map[rune][]int{'1': {0}, '2': {-doubleGap, doubleGap}}
	for shape := range strings.FieldsSeq(shapes) {
		glyph, counts := string([]rune(shape)[:1]), []rune(shape)[1:]
		got, want := map[point]bool{}, map[point]bool{}
		for edge, count := range counts {
			for _, d := range offsets[count] {
				want[[]point{{-halfW, d}, {halfW, d}, {d, -halfH}, {d, halfH}}[edge]] = true
			}
		}
		for _, p := range pointsOf(glyph) {
			if max(p.x, -p.x) >= halfW || max(p.y, -p.y) >= halfH {
				got[p] = true
			}
		}
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%s meets its edges at %v, want %v", glyph, got, want)
		}
	}
	corners := map[string]point{"╔": {-1, -1}, "╗": {1, -1}, "╚": {-1, 1}, "╝": {1, 1}}
	for glyph, outer := range corners {
		isElsewhere := func(p point) bool {
			return p != point{outer.x * doubleGap, outer.y * doubleGap}
		}
		if len(slices.DeleteFunc(pointsOf(glyph), isElsewhere)) != 2 {
			t.Errorf("the outer lines of %s do not meet: %v", glyph, pointsOf(glyph))
		}
	}
}

func TestSymbolsAreCentredAndKeepTheirMeaning(t *testing.T) {
	for glyph := range strings.FieldsSeq("╌ ┊ ┆ ⋮ ╳ ╱ ✗ ● ○ ◼ ■ ▸ ▶ ▷ ◂ ━") {
		points := pointsOf(glyph)
		tip := map[string]int{"▸": 1, "▶": 1, "▷": 1, "◂": -1}[glyph]
		for _, p := range points {
			isOpposite := func(o point) bool {
				return math.Hypot(float64(p.x+o.x), float64(p.y+o.y)) <= 2
			}
			isInPlace := slices.ContainsFunc(points, isOpposite)
			if tip != 0 {
				isInPlace = (p.x*tip > 0) == (p.y == 0) && slices.Contains(points, point{p.x, -p.y})
			}
			if !isInPlace || p.x > halfW || p.y > halfH || (glyph == "╱" && p.x*p.y > 0) {
				t.Errorf("%s has the points %v", glyph, points)
			}
		}
		svg := svgOf(glyph, style.Line)
		isFilled := !strings.Contains(svg, `fill="none"`)
		isThick := strings.Contains(svg, `stroke-width="2`)
		wantFilled := strings.Contains("●◼■▸▶◂", glyph)
		wantThick := strings.Contains("✗━", glyph)
		if points == nil || isFilled != wantFilled || isThick != wantThick {
			t.Errorf("%s has the wrong pen:\n%s", glyph, svg)
		}
	}
}

func TestTextAndBackgroundsAreInTheirCells(t *testing.T) {
	place := func(m []string) string {
		column := float64(tenths(m[1])-margin) / cellW
		row := (tenths(m[2]) - margin) / cellH
		width := float64(tenths(m[3])) / cellW
		return fmt.Sprint(column, row, width)
	}
	for ink := range style.BandGood + 1 {
		look, svg := style.New("light", style.True).LookOf(ink), svgOf(" 日 a  e\u0301 ● c─d", ink)
		var got []string
		for _, m := range textElement.FindAllStringSubmatch(svg, -1) {
			got = append(got, m[5]+": "+place(m))
			isBold := strings.Contains(m[4], "bold")
			if isBold != look.Bold || !strings.Contains(m[4], look.Fore.Hex) {
				t.Errorf("style %d has the attributes %s", ink, m[4])
			}
		}
		for _, m := range background.FindAllStringSubmatch(svg, -1) {
			got = append(got, m[5]+": "+place(m))
		}
		// The numbers are the column, the row and the width.
		want := []string{"日 a: 3 1 4", "e\u0301: 9 1 1", "c: 13 1 1", "d: 15 1 1"}
		if look.Back.Hex != "" {
			want = append(want, look.Back.Hex+": 2 1 14")
		}
		hasShapes := strings.Contains(svg, `<path fill="`+look.Fore.Hex) &&
			strings.Contains(svg, `stroke="`+look.Fore.Hex)
		hasPaper := strings.Contains(svg, style.New("light", style.True).Paper.Hex+`"/>`)
		if !slices.Equal(got, want) || !hasShapes || !hasPaper {
			t.Errorf("style %d has %q, want %q:\n%s", ink, got, want, svg)
		}
	}
}
