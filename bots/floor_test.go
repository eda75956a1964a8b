//go:build linux

package bots_test

import (
	"bufio"
	"cmp"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"math/big"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/bots"
	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/arena"
)

const (
	nodeEnv      = "OVERTIME_TEST_NODE" // set in a process that is to be a node: the folder of its certificate, or "plain"
	playFor      = 8 * time.Second
	floorMessage = 50 // bytes that a player sends at a tick

	certFile, keyFile = "CERTIFICATE", "PRIVATE KEY" // their names say what they are in PEM, too
)

var onlyPlayers = flag.Int("players", 0, "BenchmarkPlayer: matches of 16, 64 or 200 only")

func TestMain(m *testing.M) {
	if dir := os.Getenv(nodeEnv); dir != "" {
		serveNode(dir)
		return
	}
	os.Exit(m.Run())
}

// serveNode is a process of its own: it prints where it serves and ends with its standard input.
func serveNode(dir string) {
	cfg := cluster.Config{Games: []game.Def{arena.Game()}, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler)}
	if dir != "plain" {
		cfg.TLSCert, cfg.TLSKey = filepath.Join(dir, certFile), filepath.Join(dir, keyFile)
	}
	n, err := cluster.Start(cfg)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Println(n.URL(), n.AdminURL())
	_, _ = io.Copy(io.Discard, os.Stdin)
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	_ = n.Stop(ctx) // the process ends anyway
}

// server is a process that serves, on the first core alone.
type server struct {
	address string // its first line
	in      io.Closer
	cmd     *exec.Cmd
}

func startServer(b *testing.B, cmd *exec.Cmd) *server {
	b.Helper()
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	if err != nil {
		b.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		b.Fatal(err)
	}
	s := &server{in: in, cmd: cmd}
	pin(cmd.Process.Pid, 0)
	if s.address, err = bufio.NewReader(out).ReadString('\n'); err != nil {
		b.Fatal("the server says nothing: ", err)
	}
	s.address = strings.TrimSpace(s.address)
	return s
}

func (s *server) stop() {
	_ = s.in.Close()
	_ = s.cmd.Wait()
}

// cpu returns the time that the process has used.
func (s *server) cpu(b *testing.B) time.Duration {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", s.cmd.Process.Pid))
	if err != nil {
		b.Fatal(err)
	}
	var ticks time.Duration
	for _, f := range strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')'):]))[12:14] { // utime, stime: proc(5)
		n, _ := strconv.Atoi(f)
		ticks += time.Duration(n)
	}
	return ticks * 10 * time.Millisecond // USER_HZ is 100 everywhere
}

// pin keeps a process, with all its threads, on one core if there are more.
func pin(pid, core int) {
	if runtime.NumCPU() > 1 {
		_ = exec.Command("taskset", "-a", "-c", "-p", strconv.Itoa(core), strconv.Itoa(pid)).Run() // without it the figures are worse
	}
}

// cost is what a server pays for a player, and what the player sees.
type cost struct{ tick, bytes, gap float64 } // us of CPU a tick, bytes a second, ms that 99 % of the gaps between frames are within

// cell is a line of the table.
type cell struct {
	matches, players int
	client           string
	play             func(b *testing.B, c *cell) cost
	size             int // of the floor's frames, bytes
	seen             []cost
}

// median returns that of each figure.
func (c *cell) median() (m cost) {
	for _, f := range []func(*cost) *float64{
		func(c *cost) *float64 { return &c.tick }, func(c *cost) *float64 { return &c.bytes }, func(c *cost) *float64 { return &c.gap },
	} {
		slices.SortFunc(c.seen, func(x, y cost) int { return cmp.Compare(*f(&x), *f(&y)) })
		*f(&m) = *f(&c.seen[len(c.seen)/2])
	}
	return m
}

// BenchmarkPlayer prints a table of what a player costs a node each tick, by the size of the match and the kind of client, beside the least that any
// server must pay (testdata/floor.c). The server has one core, the bots another. With -benchtime 3x everything is measured three times, in turn,
// and the table has the medians.
func BenchmarkPlayer(b *testing.B) {
	floor := filepath.Join(b.TempDir(), "floor")
	if out, err := exec.Command("cc", "-O2", "-o", floor, "testdata/floor.c").CombinedOutput(); err != nil {
		b.Skipf("no C compiler: %v\n%s", err, out)
	}
	secure := certificate(b)
	pin(os.Getpid(), 1)
	var table []*cell
	for _, size := range [][2]int{{50, 16}, {6, 64}, {1, 200}} { // more bots of large matches fill their core, and are served as slow players
		if *onlyPlayers != 0 && *onlyPlayers != size[1] {
			continue
		}
		add := func(client string, play func(*testing.B, *cell) cost) {
			table = append(table, &cell{matches: size[0], players: size[1], client: client, play: play})
		}
		add("plain bot", func(b *testing.B, c *cell) cost { return playNode(b, c, "plain", true) })
		add("browser", func(b *testing.B, c *cell) cost { return playNode(b, c, "plain", false) })
		add("plain bot, TLS", func(b *testing.B, c *cell) cost { return playNode(b, c, secure, true) })
		add("browser, TLS", func(b *testing.B, c *cell) cost { return playNode(b, c, secure, false) })
		add("floor", func(b *testing.B, c *cell) cost { return playFloor(b, c, floor) })
	}
	for b.Loop() {
		for i, c := range table {
			if browser := table[i/5*5+1].seen; len(browser) > 0 {
				c.size = int(browser[len(browser)-1].bytes / game.DefaultHz)
			}
			c.seen = append(c.seen, c.play(b, c))
		}
	}
	fmt.Print("\n| matches | client | us a player and tick | times the floor | bytes a player and second | gap p99 |\n|---|---|---|---|---|---|\n")
	for i, c := range table {
		m, least := c.median(), table[i/5*5+4].median()
		fmt.Printf("| %d x %d | %s | %.1f | %.2f | %.0f | %.0f ms |\n", c.matches, c.players, c.client, m.tick, m.tick/least.tick, m.bytes, m.gap)
	}
}

// meter takes the time of a server while players play.
type meter struct {
	s              *server
	b              *testing.B
	from, to       time.Time
	before, latest time.Duration
}

func (m *meter) read() {
	m.to, m.latest = time.Now(), m.s.cpu(m.b)
	if m.from.IsZero() {
		m.from, m.before = m.to, m.latest
	}
}

// Write takes the lines of progress of bots: from the second one on they come once a second.
func (m *meter) Write(line []byte) (int, error) {
	if strings.Contains(string(line), " s: ") {
		m.read()
	}
	return len(line), nil
}

// perTick returns us of CPU for each frame that players got, so many a second.
func (m *meter) perTick(frames float64) float64 {
	return float64((m.latest - m.before).Microseconds()) / (m.to.Sub(m.from).Seconds() * frames)
}

// playNode has bots play on a node.
func playNode(b *testing.B, c *cell, dir string, plain bool) cost {
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), nodeEnv+"="+dir, "GOMAXPROCS=1")
	m := &meter{b: b, s: startServer(b, cmd)}
	defer m.s.stop()
	target, admin, _ := strings.Cut(m.s.address, " ")
	rep, err := bots.Run(b.Context(), bots.Config{
		Target: target, Admin: admin, Matches: c.matches, Players: c.players, Duration: playFor, Plain: plain, Progress: m,
		Game: "arena", Games: map[string]game.Def{"arena": arena.Game()},
	})
	if err != nil || !rep.OK() {
		b.Fatalf("%+v, %v", rep, err)
	}
	return cost{m.perTick(rep.FramesPerPlayerS * float64(c.matches*c.players)), rep.WireBytesPerPlayerS, rep.Gap.P99}
}

// playFloor has as many clients send as much to the floor, and read frames of the same size. Those of a match send together, as players do whose
// clocks follow the server's.
func playFloor(b *testing.B, c *cell, path string) cost {
	m := &meter{b: b, s: startServer(b, exec.Command(path, strconv.Itoa(game.DefaultHz), strconv.Itoa(c.size)))}
	var all sync.WaitGroup
	defer all.Wait()
	defer m.s.stop()
	gaps := make([][]float64, c.matches*c.players)
	var counting atomic.Bool
	for match := range c.matches {
		conns := make([]net.Conn, c.players)
		for i := range conns {
			conn, err := net.Dial("tcp", "127.0.0.1:"+m.s.address)
			if err != nil {
				b.Fatal(err)
			}
			conns[i] = conn
			seen := &gaps[match*c.players+i]
			all.Go(func() {
				defer conn.Close()
				buf, last := make([]byte, 4096), time.Now()
				for {
					if _, err := conn.Read(buf); err != nil {
						return
					}
					now := time.Now()
					if counting.Load() {
						*seen = append(*seen, now.Sub(last).Seconds()*1000)
					}
					last = now
				}
			})
		}
		all.Go(func() {
			message := make([]byte, floorMessage)
			for tick := time.NewTicker(time.Second / game.DefaultHz); ; <-tick.C {
				for _, conn := range conns {
					if _, err := conn.Write(message); err != nil {
						tick.Stop()
						return
					}
				}
			}
		})
		time.Sleep(time.Second / game.DefaultHz / time.Duration(c.matches)) // so do the ticks of a node's matches
	}
	time.Sleep(time.Second)
	m.read()
	counting.Store(true)
	time.Sleep(playFor - time.Second)
	counting.Store(false)
	m.read()
	m.s.stop()
	all.Wait()
	every := slices.Concat(gaps...)
	slices.Sort(every)
	return cost{m.perTick(float64(len(every)) / m.to.Sub(m.from).Seconds()), float64(c.size * game.DefaultHz), every[len(every)*99/100]}
}

// certificate makes one for loopback that this process trusts, and returns the folder of its files.
func certificate(b *testing.B) string {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		b.Fatal(err)
	}
	about := &x509.Certificate{
		SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, IsCA: true, BasicConstraintsValid: true,
	}
	cert, err := x509.CreateCertificate(rand.Reader, about, about, &key.PublicKey, key)
	if err != nil {
		b.Fatal(err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		b.Fatal(err)
	}
	dir := b.TempDir()
	for name, der := range map[string][]byte{certFile: cert, keyFile: private} {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: name, Bytes: der}), 0o600); err != nil {
			b.Fatal(err)
		}
	}
	b.Setenv("SSL_CERT_FILE", filepath.Join(dir, certFile))
	return dir
}
