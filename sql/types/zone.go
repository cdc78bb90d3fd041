package types

import (
	"slices"
	"strings"
	"time"

	"conclave/engine/errcode"
	"conclave/sql/sqlerr"
	"conclave/util/text/lazy"
)

// InZone returns the time at which the clocks of a zone show the fields of local, which is in UTC.
// As in PostgreSQL, a time that a change of the clocks skips or repeats gets the offset that makes
// it later. A nil zone is UTC.
func InZone(local time.Time, zone *time.Location) time.Time {
	if zone == nil {
		return local
	}
	withOffsetAt := func(t time.Time) time.Time {
		_, offset := t.In(zone).Zone()
		return local.Add(-time.Duration(offset) * time.Second).In(zone)
	}
	before, after := withOffsetAt(local.AddDate(0, 0, -1)), withOffsetAt(local.AddDate(0, 0, 1))
	if withOffsetAt(after).Equal(after) { // the clocks show it after any change
		return after
	}
	return before
}

// abbreviations has the offsets, in minutes, of the common abbreviations of time zones.
var abbreviations = map[string]int{
	"z": 0, "zulu": 0, "utc": 0, "ut": 0, "uct": 0, "gmt": 0, "wet": 0, "bst": 60, "cet": 60,
	"met": 60, "cest": 120, "eet": 120, "eest": 180, "jst": 540, "est": -300, "edt": -240,
	"cst": -360, "cdt": -300, "mst": -420, "mdt": -360, "pst": -480, "pdt": -420, "hst": -600,
}

// otherAbbreviations lists the rest of those that PostgreSQL knows by default.
var otherAbbreviations = strings.Fields(`
	acdt acsst acst act acwst adt aedt aesst aest aft akdt akst almst almt amst amt anast anat
	arst art ast awsst awst azost azot azst azt bdst bdt bnt bort bot bra brst brt btt cadt cast
	cct cetdst chadt chast chut ckt clst clt cot cxt davt ddut easst east eat eetdst egst egt fet
	fjst fjt fkst fkt fnst fnt galt gamt gest get gft gilt gyt hkt ict idt iot irkst irkt irt ist
	jayt kdt kgst kgt kost krast krat kst lhdt lhst ligt lint lkt magst magt mart mawt mest mesz
	metdst mez mht mmt mpt msd msk must mut mvt myt ndt nft novst novt npt nst nut nzdt nzst nzt
	omsst omst pet petst pett pgt pht pkst pkt pmdt pmst pont pwt pyst pyt ret sadt sast sct sgt
	taht tft tjt tkt tmt tot trut tvt ulast ulat uyst uyt uzst uzt vet vlast vlat volt vut wadt
	wakt wast wat wdt wetdst wft wgst wgt xjt yakst yakt yapt yekst yekt`)

// ErrZone returns the error for a name for which ZoneNamed has no zone.
func ErrZone(name string) *sqlerr.Error {
	if slices.Contains(otherAbbreviations, strings.ToLower(name)) {
		return sqlerr.Unsupported("the time zone abbreviation " + name).WithCode(errcode.Type).
			Advise("Use an offset, or a name such as Europe/Paris.")
	}
	return sqlerr.New(sqlerr.InvalidParameter, "the time zone %.40q is not known", name)
}

// ZoneNamed returns the time zone for a common abbreviation, or else that of LoadZone.
func ZoneNamed(name string) *time.Location {
	if minutes, known := abbreviations[strings.ToLower(name)]; known {
		return time.FixedZone(name, minutes*60)
	}
	return LoadZone(name)
}

// posixZone matches an optional name, the hours, and optional minutes and seconds.
var posixZone = lazy.Regexp(`^(?:[A-Za-z]+|<[^>]*>)?([+-]?\d\d?)(?::([0-5]\d))?(?::([0-5]\d))?$`)

var zoneWord = lazy.Regexp(`[a-z]+`)

// LoadZone returns the time zone for a name of the tz database, or for a POSIX zone without summer
// time. It returns nil if there is none.
func LoadZone(name string) *time.Location {
	// The offset of a POSIX zone is west of Greenwich. JDBC sends GMT-02:00 for Java's GMT+02:00.
	if m := posixZone().FindStringSubmatch(name); m != nil {
		west, _ := time.ParseDuration(m[1] + "h0" + m[2] + "m0" + m[3] + "s")
		if west.Abs() >= maxZoneOffset {
			return nil
		}
		return time.FixedZone(strings.ToUpper(name), -int(west.Seconds()))
	}
	// Names are case-insensitive. Most have capitalized words, or only capitals.
	capitalized := zoneWord().ReplaceAllStringFunc(strings.ToLower(name), func(word string) string {
		if word == "of" || word == "au" || word == "es" { // as in Port_of_Spain
			return word
		} else if word == "us" || word == "utc" || word == "gmt" {
			return strings.ToUpper(word)
		}
		return strings.ToUpper(word[:1]) + word[1:]
	})
	for _, spelling := range []string{name, capitalized, strings.ToUpper(name)} {
		if zone, err := time.LoadLocation(spelling); err == nil && name != "" && spelling != "Local" {
			return zone
		}
	}
	return nil
}

// maxZoneOffset bounds the offset of a time zone.
const maxZoneOffset = 16 * time.Hour
