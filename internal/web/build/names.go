package main

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"conclave/internal/release/notices"
)

// hashInName matches the hash of a build in the name of a file.
var hashInName = regexp.MustCompile(`\.[0-9a-f]{10}\.`)

// withHashedNames returns the site as it is published: the files that the page loads, and the
// references to them, have the hash of the build in their names, and index.html contains boot.js.
func (s site) withHashedNames() site {
	hash := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(s)) {
		hash.Write([]byte(name))
		hash.Write(s[name])
	}
	build := hex.EncodeToString(hash.Sum(nil))[:10]
	boot := string(s["boot.js"])
	boot = strings.ReplaceAll(boot, "\r\n", "\n") // a browser does so before it checks the hash
	bootHash := sha256.Sum256([]byte(boot))
	pairs := []string{"{{build}}", build, "{{boot}}", boot,
		"{{bootHash}}", "sha256-" + base64.StdEncoding.EncodeToString(bootHash[:])}
	names := map[string]string{"index.html": "index.html", manualFile: manualFile, notices.File: notices.File}
	for name := range s {
		if names[name] == "" && name != "boot.js" {
			names[name] = strings.TrimSuffix(name, path.Ext(name)) + "." + build + path.Ext(name)
			pairs = append(pairs, `"`+name+`"`, `"`+names[name]+`"`, `"./`+name+`"`, `"./`+names[name]+`"`)
		}
	}
	published := site{}
	references := strings.NewReplacer(pairs...)
	for name, hashed := range names {
		published[hashed] = s[name]
		if slices.Contains(pageFiles, name) || name == manualFile {
			published[hashed] = []byte(references.Replace(string(s[name])))
		}
	}
	return published
}

// replace writes the site to dir, and removes the files of earlier builds. index.html changes only
// when its files are there, since a server may be serving dir.
func (s site) replace(dir string) error {
	before, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	rest := maps.Clone(s)
	delete(rest, "index.html")
	for _, part := range []site{rest, {"index.html": s["index.html"]}} {
		if err := part.write(dir); err != nil {
			return err
		}
	}
	plainNames := map[string]bool{}
	for name := range s {
		plainNames[hashInName.ReplaceAllString(name, ".")] = true
	}
	for _, file := range before {
		name := file.Name()
		isOurs := hashInName.MatchString(name) && plainNames[hashInName.ReplaceAllString(name, ".")]
		if _, isCurrent := s[name]; isOurs && !isCurrent {
			if err := os.Remove(filepath.Join(dir, name)); err != nil {
				return err
			}
		}
	}
	return nil
}
