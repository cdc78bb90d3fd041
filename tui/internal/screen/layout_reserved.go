package screen

// The rows that the diagram of a commit would fill are reserved, because the table's border would
// otherwise move twice for each commit. Only a saga or a fault lets the log use them, until the next
// commit.

// reservedRows returns the rows that are reserved for the diagram of the next commit.
func (p *painter) reservedRows() int {
	// These rows hold every event of a two-phase commit on three nodes.
	const wholeDiagramRows = 18
	rows := min(p.c.H/3, wholeDiagramRows)
	// With replicas, the diagram also has the AppendEntries of the decision. On a shorter screen
	// they take the rows of old results, because the cards must list the replicas too.
	const replicationRows, tallScreen = 2, 45
	if p.s.Groups != nil && p.c.H >= tallScreen {
		rows += replicationRows
	}
	return rows
}

// mayUseReservedRows reports whether the log may have the rows of the next commit's diagram. It may
// beside a saga or a fault, and afterwards for as long as the pictures are short.
func (p *painter) mayUseReservedRows() bool {
	if p.picture.isSaga || p.endsWithFault() {
		return true
	}
	// Messages in flight may displace optional events for a moment.
	last := levelOptional
	if p.isPlaying() {
		last = levelBackground
	}
	isShort := p.pictureClaim().rowsAt(last) <= p.shortPictureRows() && !p.expectsVotes()
	// The Raft table does not grow with a commit.
	return (isShort || p.s.Raft != nil) && p.previousLayout().MayUseReservedRows
}

// endsWithFault reports whether a statement has ended, and its diagram has a fault.
func (p *painter) endsWithFault() bool { return p.picture.hasFault && !p.isPlaying() }

// shortPictureRows returns the rows that hold a saga, or the diagram of a one-phase commit.
func (p *painter) shortPictureRows() int {
	const replicatedCommitRows = 10
	if p.s.Groups != nil && !p.picture.isSaga {
		return min(replicatedCommitRows, p.reservedRows())
	}
	return sagaRows
}
