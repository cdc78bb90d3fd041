// Package implied says which other settings a SET statement assigns. For example, SET dialect postgres
// implies SET isolation read-committed and SET mode pessimistic.
package implied

import "conclave/repl/lang"

// table has the implied statements, by the name and then the value of the setting that implies them.
var table = map[string]map[string][]lang.Set{
	"dialect": {
		"conclave": txnDefaults(lang.Snapshot, lang.Optimistic),
		"postgres": txnDefaults(lang.ReadCommitted, lang.Pessimistic),
	},
}

func txnDefaults(level lang.Isolation, mode lang.Mode) []lang.Set {
	return []lang.Set{{Name: "isolation", Word: string(level)}, {Name: "mode", Word: string(mode)}}
}

// Sets returns the statements that st implies. The caller must not change them.
func Sets(st lang.Set) []lang.Set { return table[st.Name][st.Word] }

// Names returns the settings that st assigns besides its own.
func Names(st lang.Set) (names []string) {
	for _, other := range Sets(st) {
		names = append(names, other.Name)
	}
	return names
}

// Assigned returns all settings that st assigns, its own first.
func Assigned(st lang.Set) []string { return append([]string{st.Name}, Names(st)...) }

// Sources returns the settings that imply others. A script must set them before the others, or else they
// would replace the others' values.
func Sources() (names []string) {
	for _, name := range lang.SettingNames() {
		if table[name] != nil {
			names = append(names, name)
		}
	}
	return names
}
