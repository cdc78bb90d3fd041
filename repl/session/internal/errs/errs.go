// Package errs builds the errors of statements: each has a code that scripts compare, and a
// message.
package errs

import (
	"errors"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/protocol/repair"
	"conclave/explain/txnname"
	"conclave/repl/result"
	"conclave/repl/saga"
	"conclave/sql/sqlerr"
	"conclave/util/osfile/paths"
)

// New returns an error with a code and a formatted message. A transaction is passed as a txnname.ID.
func New(code, format string, args ...any) *result.Error {
	e := &result.Error{Code: code}
	e.Message = e.Mentions.Sprintf(format, args...)
	return e
}

// From converts any error to one with a code. An unknown error comes from the operating system: it
// gets the code IO and keeps its message.
func From(err error) *result.Error {
	if coded, ok := errors.AsType[*result.Error](err); ok {
		return coded
	}
	if e, is := err.(*sqlerr.Error); is {
		return &result.Error{Code: e.Code, Message: strings.TrimSpace(e.What + " " + e.Fix),
			Advice: e.Fix, State: e.State, Constraint: e.Constraint, Table: e.Table,
			Column: e.Column,
			Detail: e.Detail}
	}
	code := errcode.Of(err)
	if errors.Is(err, saga.ErrStuck) {
		code = errcode.Stuck
	}
	if engineErr, ok := errors.AsType[*engine.Error](err); ok {
		e := &result.Error{Code: code, Message: engineErr.Message, Key: engineErr.Key,
			Other: engineErr.Other, State: sqlerr.DiskState(engineErr), Diagnosis: engineErr.Diagnosis}
		if refusal, isSQL := engineErr.Kind.(*sqlerr.Error); isSQL { // it has ended a saga
			e.Code = refusal.Code
			e.State = refusal.State
		}
		e.Advice = result.DiagnosisOf(e).Text()
		if BrokeInvariant(engineErr) { // the engine keeps no source of this message
			e.Mentions.Sprintf("%s has committed anyway.", txnname.IDOf(engineErr.Txn))
		} else {
			e.Mentions.Add(engineSymptom{engineErr})
		}
		return e
	}
	return &result.Error{Code: code, Message: strings.TrimSpace(err.Error())}
}

// engineSymptom is the message of an engine's error up to its faults and repairs, which a session may replace.
type engineSymptom struct{ err *engine.Error }

func (s engineSymptom) Named(names txnname.Namer) string {
	return result.DiagnosisOf(s.err).Symptom(s.err.MessageNamed(names.Short))
}

// Symptom returns the message of an error without the faults and repairs of its moment.
func Symptom(err error) string {
	e := From(err)
	return result.DiagnosisOf(e).Symptom(e.Message)
}

// WithAlternative is like From, and adds to the repair another way out, such as "begin on another node".
func WithAlternative(err error, alternative string) *result.Error {
	e := From(err)
	d := result.DiagnosisOf(e)
	if len(d.Plan) == 0 {
		return e
	}
	d.Alternative = alternative
	ReplaceDiagnosis(e, d)
	return e
}

// ReplaceDiagnosis replaces the faults and repairs with which the advice of e begins.
func ReplaceDiagnosis(e *result.Error, d repair.Diagnosis) {
	facts := strings.TrimSuffix(e.Message, e.Advice)
	sequel := strings.TrimPrefix(e.Advice, result.DiagnosisOf(e).Text())
	e.Diagnosis = &d
	e.Advice = d.Text() + sequel
	e.Message = facts + e.Advice
}

// AddFact inserts a sentence into the message of e, before its advice.
func AddFact(e *result.Error, sentence string) {
	facts := strings.TrimSpace(strings.TrimSuffix(e.Message, e.Advice))
	e.Message = strings.TrimSpace(facts + " " + sentence + " " + e.Advice)
}

// IsDiskFailure reports whether a failed disk has caused e.
func IsDiskFailure(e *result.Error) bool {
	return e.Code != errcode.IO && (e.State == sqlerr.DiskFull || e.State == sqlerr.IOError)
}

// Reason returns the text of a file system error without its operation and path.
func Reason(err error) string { return paths.Cause(err).Error() }

// BrokeInvariant reports whether err is the error of a transaction that did commit, but violated an
// INVARIANT.
func BrokeInvariant(err error) bool { return errors.Is(err, engine.ErrInvariant) }
