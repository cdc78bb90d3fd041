package repl

import (
	"io/fs"

	"conclave/engine/protocol/nodename"
	"conclave/repl/course/lesson"
	"conclave/repl/grade"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/repl/terminal"
	"conclave/sql/schema"
	"conclave/util/osfile/paths"
	"conclave/util/text/phrase"
)

// sessionCatalog supplies Tab completion with the names that exist in a running prompt: keys,
// nodes, sessions and so on. It is used only between statements.
type sessionCatalog struct {
	sess    func() *session.Sessions
	lessons fs.FS
}

// Completion returns a Completer for statements, which takes names from sess and lessons.
func Completion(sess func() *session.Sessions, lessons fs.FS) terminal.Completer {
	return newCompleter(sessionCatalog{sess, lessons})
}

// Names implements catalog. Hidden files are included only if the dot has been typed.
func (c sessionCatalog) Names(class lang.Offer, prefix string) (names []string) {
	switch sess := c.sess(); class {
	case lang.OfferKey:
		return sess.Keys(prefix, maxCandidates)
	case lang.OfferNode:
		return sess.NodeNames()
	case lang.OfferLive:
		return sess.LiveNodes()
	case lang.OfferDead:
		return sess.DeadNodes()
	case lang.OfferSession:
		return sess.Names()
	case lang.OfferLesson:
		return lesson.Names(lesson.Course(c.lessons))
	case lang.OfferExercise:
		for _, e := range (grade.BuiltIn{}).List() {
			names = append(names, e.Name)
		}
	case lang.OfferFile:
		return paths.Complete(prefix, session.AtHome)
	case lang.OfferService:
		for _, v := range sess.Services() {
			names = append(names, v.Name)
		}
	case lang.OfferSaga:
		for _, v := range sess.Sagas() {
			if !v.State.Over() { // neither completed nor fully compensated
				names = append(names, v.Name)
			}
		}
	case lang.OfferRange:
		if cluster := sess.Cluster(); cluster != nil {
			for _, r := range cluster.RangeViews() {
				names = append(names, r.Range)
			}
		}
	case lang.OfferTxn:
		if cluster := sess.Cluster(); cluster != nil {
			for _, t := range cluster.TxnViews() {
				names = append(names, phrase.Txn(t.Txn))
			}
		}
	}
	return names
}

// Tables implements catalog.
func (c sessionCatalog) Tables() []*schema.Table { return c.sess().Tables() }

// NodeNames implements catalog.
func (c sessionCatalog) NodeNames() nodename.Table { return c.sess().Tooling().Names() }
