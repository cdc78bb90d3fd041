package lang

// impliedSets has the implied statements, by the name and then the value of the setting that implies them.
var impliedSets = map[string]map[string][]Set{
	"dialect": {
		"conclave": txnDefaults(Snapshot, Optimistic),
		"postgres": txnDefaults(ReadCommitted, Pessimistic),
	},
}

func txnDefaults(level Isolation, mode Mode) []Set {
	return []Set{{Name: "isolation", Word: string(level)}, {Name: "mode", Word: string(mode)}}
}

// ImpliedSets returns the statements that st implies. The caller must not change them.
func ImpliedSets(st Set) []Set { return impliedSets[st.Name][st.Word] }

// ImpliedNames returns the settings that st assigns besides its own.
func ImpliedNames(st Set) (names []string) {
	for _, other := range ImpliedSets(st) {
		names = append(names, other.Name)
	}
	return names
}

// AssignedNames returns all settings that st assigns, its own first.
func AssignedNames(st Set) []string { return append([]string{st.Name}, ImpliedNames(st)...) }

// ImplyingNames returns the settings that imply others. A script must set them before the others, or else they
// would replace the others' values.
func ImplyingNames() (names []string) {
	for _, name := range SettingNames() {
		if impliedSets[name] != nil {
			names = append(names, name)
		}
	}
	return names
}
