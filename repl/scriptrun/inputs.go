package scriptrun

import (
	"path/filepath"
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/repl/session"
)

// maxScripts bounds a search through folders that link to themselves.
const maxScripts = 50_000

// InputFiles returns the scripts, and the files that they read directly or through other scripts.
func InputFiles(scripts ...string) (files []string) {
	queue := slices.Clone(scripts)
	isRead := map[string]bool{}
	for i := 0; i < min(len(queue), maxScripts); i++ {
		script := queue[i]
		if isRead[script] {
			continue
		}
		isRead[script] = true
		src, _ := session.ReadScript(script) // the run reports the errors
		stmts, _ := lang.ParseFileForAny(script, src)
		for _, st := range stmts {
			switch node := st.Node.(type) {
			case lang.Import:
				files = append(files, resolve(script, node.File))
			case lang.Source:
				queue = append(queue, resolve(script, node.File))
			case lang.Lesson:
				if strings.EqualFold(filepath.Ext(node.Name), ".kv") {
					queue = append(queue, resolve(script, node.Name))
				}
			case lang.Explore:
				if node.File != "" {
					queue = append(queue, resolve(script, node.File))
				}
			case lang.Compare:
				queue = append(queue, resolve(script, node.File))
			}
		}
	}
	return append(queue, files...)
}

// resolve returns the path of a file that a script names.
func resolve(script, file string) string {
	file = session.AtHome(file)
	if filepath.IsAbs(file) {
		return file
	}
	return filepath.Join(filepath.Dir(script), file)
}
