// Package rafttrace answers the questions of a course about one Raft group, as data:
//
//	Forecast   who can win the next election, and which entries the winner is sure to have
//	Read       how the last election went, and which repairs and campaigns have followed it
//
// Package why words the answers for LOGS and WHY r1, and package sequence draws them for DIAGRAM r1.
package rafttrace
