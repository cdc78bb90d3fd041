package main

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"conclave-stores/driver"
	"conclave/util/testutil/testport"
)

const password = "open-sesame"

// pgServer is a PostgreSQL server started from the installed binaries in a temporary directory.
type pgServer struct {
	bin, dir, address string
	credential        *syscall.Credential // PostgreSQL refuses to run as root
	process           *exec.Cmd
}

var postgresInstance *pgServer

func sharedPostgres(t *testing.T) *pgServer {
	if postgresInstance != nil {
		return postgresInstance
	}
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/postgres") // Debian's is not on the PATH
	if path, err := exec.LookPath("postgres"); err == nil {
		path, err = filepath.EvalSymlinks(path) // initdb is next to the real binary
		must(t, err)
		found = append(found, path)
	}
	if found == nil {
		t.Skip("PostgreSQL is not installed")
	}
	dir, err := os.MkdirTemp("", "conclave-postgres")
	must(t, err)
	s := &pgServer{bin: filepath.Dir(found[len(found)-1]), dir: dir, address: testport.Address(t).String()}
	must(t, os.WriteFile(dir+"/password", []byte(password), 0o600))
	if os.Geteuid() == 0 {
		nobody, err := user.Lookup("nobody")
		must(t, err)
		uid, _ := strconv.Atoi(nobody.Uid)
		gid, _ := strconv.Atoi(nobody.Gid)
		s.credential = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
		must(t, os.Chown(dir, uid, gid))
		must(t, os.Chown(dir+"/password", uid, gid))
	}
	s.removeAtExit(t)
	out, err := s.command("initdb", "-U", "admin", "-A", "md5", "--pwfile=password", "-E", "UTF8",
		"--no-locale", "--no-sync").CombinedOutput()
	if err != nil {
		t.Fatalf("initdb: %v\n%s", err, out)
	}
	s.start(t)
	s.sql(t, "CREATE USER ann PASSWORD '"+password+"'; GRANT CREATE ON DATABASE postgres TO ann")
	postgresInstance = s
	return s
}

// removeAtExit stops the server and removes its directory even after a panic: a shell does so when
// its standard input closes.
func (s *pgServer) removeAtExit(t *testing.T) {
	sh := exec.Command("sh", "-c", `read _; "$0/pg_ctl" stop -m immediate -D "$1/data"; rm -r "$1"`, s.bin, s.dir)
	sh.Dir, sh.SysProcAttr = "/", &syscall.SysProcAttr{Credential: s.credential, Setpgid: true}
	input, err := sh.StdinPipe()
	must(t, err)
	must(t, sh.Start())
	atExit = append(atExit, func() { input.Close(); sh.Wait() })
}

func (s *pgServer) command(name string, args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(s.bin, name), append(args, "-D", "data")...)
	cmd.Dir, cmd.SysProcAttr = s.dir, &syscall.SysProcAttr{Credential: s.credential}
	return cmd
}

// start starts the server without fsync, which is safe because only processes crash here.
func (s *pgServer) start(t *testing.T) {
	host, port, _ := net.SplitHostPort(s.address)
	s.process = s.command("postgres", "-h", host, "-p", port, "-k", "", "-F", "-N", "50",
		"--deadlock_timeout=100ms", "--wal_writer_delay=10s", "--autovacuum=off")
	must(t, s.process.Start())
	waitUntil(t, "PostgreSQL is up", func() bool {
		c, err := s.connect("admin")
		return err == nil && c.Close(context.Background()) == nil
	})
}

// crash stops the server without a checkpoint, losing what is only in its memory.
func (s *pgServer) crash() {
	if s.process != nil {
		s.process.Process.Signal(syscall.SIGQUIT)
		s.process.Wait()
	}
}

func (s *pgServer) connect(user string) (*pgx.Conn, error) {
	return pgx.Connect(context.Background(), "postgres://"+user+":"+password+"@"+s.address+"/postgres")
}

// sql runs statements as the administrator, and returns the rows of the last one.
func (s *pgServer) sql(t *testing.T, sql string) string {
	t.Helper()
	var c *pgx.Conn
	waitUntil(t, "the administrator can connect", func() bool {
		c, _ = s.connect("admin")
		return c != nil
	})
	defer c.Close(context.Background())
	results, err := c.PgConn().Exec(context.Background(), sql).ReadAll()
	must(t, err)
	return fmt.Sprintf("%s", results[len(results)-1].Rows)
}

// exhaustConnections opens all the connections that an ordinary user can have.
func (s *pgServer) exhaustConnections() (free func()) {
	var all []*pgx.Conn
	for c, err := s.connect("ann"); err == nil && len(all) < 100; c, err = s.connect("ann") {
		all = append(all, c)
	}
	return func() {
		for _, c := range all {
			c.Close(context.Background())
		}
	}
}

func (s *pgServer) newDB() testDB {
	return testDB{"postgres://ann:" + password + "@", s.address, "/postgres/s" + driver.Unique()}
}

// etcdCluster is an etcd cluster embedded in the test process.
type etcdCluster struct {
	dir     string
	configs []*embed.Config
	members []*embed.Etcd
	drains  []func() // for each member; see drainable
	hosts   []string
}

var etcdInstance *etcdCluster

// sharedEtcd returns a one-member cluster, so that no election disturbs a script. Fault tests start
// their own.
func sharedEtcd(t *testing.T) *etcdCluster {
	if etcdInstance == nil {
		etcdInstance = startEtcd(t, 1, nil)
		atExit = append(atExit, etcdInstance.close)
	}
	return etcdInstance
}

func privateEtcd(t *testing.T, members int, change func(*embed.Config)) *etcdCluster {
	c := startEtcd(t, members, change)
	t.Cleanup(c.close)
	return c
}

func startEtcd(t *testing.T, members int, change func(*embed.Config)) *etcdCluster {
	dir, err := os.MkdirTemp("", "conclave-etcd")
	must(t, err)
	c := &etcdCluster{dir: dir, members: make([]*embed.Etcd, members), drains: make([]func(), members)}
	var peers []string
	for i := range members {
		e := embed.NewConfig()
		e.Name = fmt.Sprint("member", i+1)
		e.Dir, e.UnsafeNoFsync, e.TickMs, e.ElectionMs = filepath.Join(dir, e.Name), members == 1, 50, 500
		e.ZapLoggerBuilder, e.EnableGRPCGateway = embed.NewZapLoggerBuilder(zap.NewNop()), false
		e.ListenClientUrls = []url.URL{{Scheme: "http", Host: testport.Address(t).String()}}
		e.ListenPeerUrls = []url.URL{{Scheme: "http", Host: testport.Address(t).String()}}
		e.AdvertiseClientUrls, e.AdvertisePeerUrls = e.ListenClientUrls, e.ListenPeerUrls
		if change != nil {
			change(e)
		}
		peers = append(peers, e.Name+"="+e.ListenPeerUrls[0].String())
		c.configs, c.hosts = append(c.configs, e), append(c.hosts, e.ListenClientUrls[0].Host)
	}
	for i, e := range c.configs {
		e.InitialCluster = strings.Join(peers, ",")
		c.start(t, i)
	}
	for _, m := range c.members {
		<-m.Server.ReadyNotify()
	}
	return c
}

func (c *etcdCluster) start(t *testing.T, i int) {
	config := *c.configs[i]
	option, drain := drainable()
	config.GRPCAdditionalServerOptions = append(slices.Clone(config.GRPCAdditionalServerOptions), option)
	member, err := embed.StartEtcd(&config)
	must(t, err)
	c.members[i], c.drains[i] = member, drain
}

// drainable returns a server option, and a function that ends that server's requests and refuses
// further ones. HardStop closes the storage while gRPC still serves, and a read of it then panics.
func drainable() (option grpc.ServerOption, drain func()) {
	var serving sync.RWMutex
	running, stop := context.WithCancel(context.Background())
	option = grpc.ChainUnaryInterceptor(func(
		ctx context.Context, request any, _ *grpc.UnaryServerInfo, handle grpc.UnaryHandler,
	) (any, error) {
		serving.RLock()
		defer serving.RUnlock()
		if running.Err() != nil {
			return nil, rpctypes.ErrGRPCStopped
		}
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(running, cancel)()
		response, err := handle(ctx, request)
		if err != nil && running.Err() != nil {
			err = rpctypes.ErrGRPCStopped
		}
		return response, err
	})
	return option, func() {
		stop()
		serving.Lock() // waits for the requests that have begun
		defer serving.Unlock()
	}
}

// kill stops a member without transferring leadership.
func (c *etcdCluster) kill(i int) {
	if m := c.members[i]; m != nil {
		c.drains[i]()
		m.Server.HardStop()
		m.Close()
		c.members[i] = nil
	}
}

func (c *etcdCluster) leader(t *testing.T) (leader int) {
	waitUntil(t, "etcd has a leader", func() bool {
		for leader = range c.members {
			if m := c.members[leader]; m != nil && m.Server.Leader() == m.Server.MemberID() {
				return true
			}
		}
		return false
	})
	return leader
}

// close stops the leader last; otherwise it would try to transfer leadership.
func (c *etcdCluster) close() {
	for i, m := range c.members {
		if m != nil && m.Server.Leader() != m.Server.MemberID() {
			c.kill(i)
		}
	}
	for i := range c.members {
		c.kill(i)
	}
	os.RemoveAll(c.dir)
}

func (c *etcdCluster) client(t *testing.T) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{Endpoints: c.hosts, Logger: zap.NewNop()})
	must(t, err)
	t.Cleanup(func() { client.Close() })
	return client
}

func (c *etcdCluster) newDB() testDB {
	return testDB{"etcd://", strings.Join(c.hosts, ","), "/" + driver.Unique()}
}
