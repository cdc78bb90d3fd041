// Package input turns lines into statements, for everything that takes its lines one by one: the prompt, the
// dashboard, a pipe and the grader. A Reader takes lines and yields units. A unit is what runs together:
//
//	1  BEGIN; PUT a 1      a unit of two statements
//	2  SELECT *
//	3  FROM t; GET a       a unit of two statements, in lines 2 to 3
//	4  DO                  a unit, but only line 5 shows that no block of SQL follows
//	5  GET b               a unit
//
// So one line completes no unit, one, or two.
package input

import (
	"iter"

	"conclave/engine/protocol/nodename"
	"conclave/repl/lang"
)

// Unit is a line, together with the lines that continue its SQL.
type Unit struct {
	// Stmts has a lang.Invalid for each syntax error. It is empty for a blank line or a comment.
	Stmts []lang.Statement

	// First and Last are the numbers of the unit's lines. If its SQL lacks a semicolon, Last is the line that has
	// shown that by starting another statement.
	First, Last int

	// BodyEnd is the last line that has a part of a body: a dollar quote, the statements of a routine, or a block
	// comment. It is 0 unless the unit has such a body, and several lines.
	BodyEnd int
}

// HasBody reports whether the unit's lines may look like statements although they belong to a body.
func (u Unit) HasBody() bool { return u.BodyEnd != 0 }

// FirstError returns the unit's first syntax error, or nil.
func (u Unit) FirstError() *lang.Error {
	for i := range u.Stmts {
		if bad, isInvalid := u.Stmts[i].Node.(lang.Invalid); isInvalid {
			return bad.Err
		}
	}
	return nil
}

// Reader turns lines into units. The zero value is at the start of a script.
type Reader struct {
	// Extend, unless it is nil, is called with each line that starts a unit. It returns the text to parse instead,
	// and the number of further lines that this text has.
	Extend func(line string) (text string, numJoined int)

	parser lang.Parser
	lineNo int // the number of the latest line
	first  int // the first line of the unit that is open

	// countsWithinUnit makes the parser number the lines of each unit from 1, so that an error in SQL names its
	// line within the unit. Statement.Pos still counts all lines, and Unit.BodyEnd is not set.
	countsWithinUnit bool
	// numSkipped is the number of lines before the one that the parser calls 1.
	numSkipped int

	// These buffers are reused from line to line.
	units []Unit
	stmts []lang.Statement
}

// SetNames tells the reader the names that the nodes have now.
func (r *Reader) SetNames(names nodename.Table) { r.parser.SetNames(names) }

// Add takes the next line, and returns the units that it completes. They and their statements are valid until the
// next call.
func (r *Reader) Add(line string) []Unit {
	r.units = r.units[:0]
	if held := r.parser.EndBefore(line); held != nil {
		r.units = append(r.units, r.unitOf(held))
		r.first = r.lineNo + 1
	}
	r.lineNo++
	numJoined := 0
	if !r.parser.Open() {
		r.first = r.lineNo
		if r.countsWithinUnit {
			r.numSkipped = r.lineNo - 1
		}
		if r.Extend != nil {
			line, numJoined = r.Extend(line)
		}
	}
	r.stmts, _ = r.parser.Line(r.stmts[:0], line, r.lineNo-r.numSkipped)
	r.lineNo += numJoined
	if len(r.stmts) > 0 || !r.parser.Open() {
		r.units = append(r.units, r.unitOf(r.stmts))
		// After a missing semicolon, the line may also have opened the next unit.
		r.first = r.lineNo
	}
	return r.units
}

// unitOf returns the unit that ends in the latest line.
func (r *Reader) unitOf(stmts []lang.Statement) Unit {
	unit := Unit{Stmts: stmts, First: r.first, Last: r.lineNo}
	for i := range stmts {
		stmts[i].Pos.Line += r.numSkipped
	}
	bodyEnd := r.parser.Status().BodyEnd
	if bodyEnd >= unit.First && !r.countsWithinUnit {
		unit.BodyEnd = bodyEnd
	}
	return unit
}

// Read is Add for each of several lines. A statement that they leave unfinished stays open.
func (r *Reader) Read(lines []string) iter.Seq[Unit] {
	return func(yield func(Unit) bool) {
		for _, line := range lines {
			for _, unit := range r.Add(line) {
				if !yield(unit) {
					return
				}
			}
		}
	}
}

// End completes the unit that is open at the end of the input. Without one, the result has no statements.
func (r *Reader) End() Unit {
	stmts, _ := r.parser.End(nil)
	return r.unitOf(stmts)
}

// Held returns the lines of the unit that is open, each with its line break, or "".
func (r *Reader) Held() string { return r.parser.Held() }

// ContinueAfter discards the unit that is open, and makes the next line the one after lineNo.
func (r *Reader) ContinueAfter(lineNo int) {
	r.parser.Abandon()
	r.lineNo = lineNo
}

// clone returns a Reader that reads the next lines as r would, without any effect on r.
func (r *Reader) clone() Reader {
	c := *r
	c.parser = r.parser.Clone()
	c.units = nil
	c.stmts = nil
	return c
}
