package frameworks

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// The step frameworks of .ci/run installs what the programs need, and sets these variables:
//
//	CONCLAVE_TEST_BINARY  the program conclave
//	CONCLAVE_TEST_PYTHON  a Python with Django, asyncpg, Alembic and pgcli
//	CONCLAVE_TEST_NODE    a folder with the compiled programs of testdata/node, and their packages
func TestFrameworks(t *testing.T) {
	conclave, python := os.Getenv("CONCLAVE_TEST_BINARY"), os.Getenv("CONCLAVE_TEST_PYTHON")
	node := os.Getenv("CONCLAVE_TEST_NODE")
	if conclave == "" {
		t.Skip("run .ci/run frameworks")
	}
	testdata, err := filepath.Abs("testdata")
	if err != nil {
		t.Fatal(err)
	}
	for _, command := range [][]string{
		{python, testdata + "/python/django_project.py"},
		{python, testdata + "/python/asyncpg_pool.py"},
		{python, testdata + "/python/alembic_diff.py"},
		{python, testdata + "/python/pgcli_completion.py"},
		{"ruby", testdata + "/ruby/active_record_test.rb"},
		{"ruby", testdata + "/ruby/sequel_test.rb"},
		{"node", node + "/sequelize.js"},
		{"node", node + "/postgres_js.js"},
		{"node", node + "/typeorm.js"},
		{"node", node + "/kysely.js"},
		{"node", node + "/drizzle.js"},
	} {
		t.Run(filepath.Base(command[1]), func(t *testing.T) {
			serve := exec.CommandContext(t.Context(), conclave, append([]string{"serve", "--"}, command...)...)
			serve.Dir, serve.Env = t.TempDir(), append(os.Environ(), "PYTHONDONTWRITEBYTECODE=1")
			if output, err := serve.CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, output)
			}
		})
	}
}
