package lang

import "conclave/engine/errcode"

// Refusal says that a saved run records a statement as unknown or unsupported.
type Refusal struct {
	Code        string // the recorded error code, or "" if the statement was not refused
	Mode        RefusalMode
	IsAfterWait bool // the first recorded result is WAITING
}

// IsPending reports whether the parser has yet to read the final result of a statement that waits.
func (r Refusal) IsPending() bool { return r.IsAfterWait && r.Code == "" }

// RefusalMode says how a replay obtains the error of a Refusal.
type RefusalMode uint8

// The modes. The parser leaves the mode undecided, and a session decides it before the first run.
const (
	RefusalUndecided RefusalMode = iota
	RefusalUnchanged             // the statement runs, and fails as it did
	RefusalForced                // the statement is made to fail
)

// IsRefusalCode reports whether an error code by itself means "unknown or unsupported".
func IsRefusalCode(code string) bool {
	return code == errcode.Syntax || code == errcode.Unsupported || code == errcode.NoSuchPoint
}

// RefusalComment ends the line of a saved refusal with the code TYPE, which has other meanings too.
const RefusalComment = "# not supported"

// RefusalField is embedded in Statement, which it gives a Refusal without an exported name.
type RefusalField struct{ value *Refusal }

func (f *RefusalField) field() *RefusalField { return f }

func (f RefusalField) refusal() *Refusal { return f.value }

// RefusalOf returns the Refusal of a Statement.
func RefusalOf[S interface{ refusal() *Refusal }](st S) Refusal {
	if r := st.refusal(); r != nil {
		return *r
	}
	return Refusal{}
}

type refusalHolder[S any] interface {
	*S
	field() *RefusalField
}

// WithRefusal returns a Statement with its Refusal replaced.
func WithRefusal[S any, P refusalHolder[S]](st S, r *Refusal) S {
	P(&st).field().value = r
	return st
}
