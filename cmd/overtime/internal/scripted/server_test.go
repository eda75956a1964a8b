package scripted

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	_ "modernc.org/sqlite"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/netcode/client"
)

const (
	tavernSource = "../../../../game/script/testdata/tavern"
	tavernTools  = "../../../../game/script/node_modules/esbuild"
)

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// eventually waits for a condition.
func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for began := time.Now(); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Since(began) > 2*time.Minute {
			t.Fatalf("timeout while waiting for %s", what)
		}
	}
}

// copyTavern returns a copy of the example. server, unless empty, replaces its server.ts, and "none" removes that.
func copyTavern(t *testing.T, server string) string {
	tools, _ := filepath.Abs(tavernTools)
	if _, err := os.Stat(tools); err != nil {
		t.Skip("needs Node.js and esbuild: make test")
	}
	source := t.TempDir()
	succeed(t, os.CopyFS(source, os.DirFS(tavernSource)))
	succeed(t, os.Mkdir(filepath.Join(source, "node_modules"), 0o755))
	succeed(t, os.Symlink(tools, filepath.Join(source, "node_modules", "esbuild")))
	file := filepath.Join(source, "server.ts")
	if server == "none" {
		succeed(t, os.Remove(file))
	} else if server != "" {
		succeed(t, os.WriteFile(file, []byte(server), 0o644))
	}
	return source
}

func compileTavern(t *testing.T, server string) string {
	out := t.TempDir()
	succeed(t, Compile(t.Context(), copyTavern(t, server), out))
	return out
}

// tavernWith returns a server.ts for the example, with more fields.
func tavernWith(fields string) string {
	return "import { refuse, serve, server } from 'overtime/server'; import { shop } from './game.ts';\n" +
		"export default server({ services: [serve(shop, () => refuse('closed'), { concurrency: 3 })], " +
		fields + " });"
}

// mockShop is the backend of the example. It charges once for each idempotency key.
type mockShop struct {
	hold                      atomic.Bool  // the next charge gets no response
	held, hungUp, forgetCalls atomic.Int32 // charges without a response; those whose caller has gone; deletions

	mu        sync.Mutex // guards the following
	gems      int
	receipts  map[string]int
	forgotten string
}

func newMockShop(t *testing.T, gems int) *mockShop {
	s := &mockShop{gems: gems, receipts: map[string]int{}}
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	t.Cleanup(server.CloseClientConnections)
	t.Setenv("BACKEND_URL", server.URL)
	return s
}

func (s *mockShop) charge(key string) (gemsLeft int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, repeated := s.receipts[key]; !repeated {
		s.gems -= 30
		s.receipts[key] = s.gems
	}
	return s.receipts[key]
}

func (s *mockShop) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	switch token := r.Header.Get("Authorization"); {
	case r.URL.Path == "/charges":
		left := s.charge(r.Header.Get("Idempotency-Key"))
		if s.hold.Swap(false) {
			s.held.Add(1)
			<-r.Context().Done()
			s.hungUp.Add(1)
		} else if left < 0 {
			w.WriteHeader(http.StatusPaymentRequired)
		} else {
			fmt.Fprintf(w, `{"gemsLeft": %d}`, left)
		}
	case r.URL.Path == "/forget" && s.forgetCalls.Add(1) > 1:
		s.mu.Lock()
		defer s.mu.Unlock()
		s.forgotten = string(body)
	case token == "Bearer good":
		fmt.Fprint(w, `{"id": "17", "name": "Ann"}`)
	case token == "Bearer bad":
		w.WriteHeader(http.StatusUnauthorized)
	default:
		w.WriteHeader(http.StatusInternalServerError)
	}
}

// buyer is a player in a match of the example.
type buyer struct {
	client.Nop
	client  *client.Client
	playing atomic.Bool
	replies sync.Map // by id
	sent    int
	unsent  chan []byte // to Frame, because only the handler may send
}

func (b *buyer) Frame(c *client.Client, _ uint32) {
	b.playing.Store(true)
	for len(b.unsent) > 0 {
		_ = c.Command(<-b.unsent) // expect notices a failure
	}
}

func (b *buyer) Message(_ *client.Client, _ uint8, data []byte) {
	var reply struct {
		ID, Error string
		Value     json.RawMessage
	}
	if json.Unmarshal(data, &reply) == nil {
		b.replies.Store(reply.ID, reply.Error+string(reply.Value))
	}
}

func newBuyer(t *testing.T, cfg client.Config) *buyer {
	b := &buyer{unsent: make(chan []byte, 8)}
	cfg.Handler = b
	var err error
	b.client, err = client.New(cfg)
	succeed(t, err)
	var wg sync.WaitGroup
	wg.Go(func() { _ = b.client.Run(t.Context()) }) // until the test ends
	t.Cleanup(wg.Wait)
	eventually(t, "the first frame", b.playing.Load)
	return b
}

func (b *buyer) send(command, argument string) {
	b.sent++
	b.unsent <- fmt.Appendf(nil, "%s#%d %s", command, b.sent, argument)
}

// expect checks the reply to the last command.
func (b *buyer) expect(t *testing.T, want string) {
	t.Helper()
	var got any
	eventually(t, "the reply "+want, func() (arrived bool) {
		got, arrived = b.replies.Load(strconv.Itoa(b.sent))
		return arrived
	})
	if got != want {
		t.Errorf("got the reply %s, want %s", got, want)
	}
}

// startTavern runs a node for a compiled game.
func startTavern(t *testing.T, built, data string, changes ...func(*cluster.Config)) *cluster.Node {
	t.Setenv("SERVER_TS_QUEUES", "") // so that they are restored
	t.Setenv("SERVER_TS_PLAYERS", "")
	log := slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))
	g, err := Start(built, Options{Log: log, Stderr: os.Stderr})
	succeed(t, err)
	t.Cleanup(g.Close)
	cfg := g.Config
	cfg.Listen, cfg.Admin = "127.0.0.1:0", "127.0.0.1:0"
	cfg.Data, cfg.Log = data, log
	for _, change := range changes {
		change(&cfg)
	}
	node, err := cluster.Start(cfg)
	succeed(t, err)
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		succeed(t, node.Stop(ctx))
	})
	return node
}

func wantStatus(t *testing.T, err error, status int, text string) {
	t.Helper()
	e, ok := errors.AsType[*client.ServerError](err)
	if !ok || e.Status != status || !strings.Contains(e.Error(), text) {
		t.Errorf("got %v, want status %d with %q", err, status, text)
	}
}

func TestServerTSConfiguresANode(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	shop, ctx := newMockShop(t, 40), t.Context()
	node := startTavern(t, compileTavern(t, ""), t.TempDir())
	server := client.Server{URL: node.URL(), HTTP: &http.Client{Timeout: time.Minute}}

	_, err := server.CreateRoom(ctx, client.RoomOptions{})
	wantStatus(t, err, http.StatusForbidden, "sign in to create a room")
	_, err = server.SignIn(ctx, "forum", "bad")
	wantStatus(t, err, http.StatusForbidden, "unknown token")
	_, err = server.SignIn(ctx, "forum", "down")
	wantStatus(t, err, http.StatusServiceUnavailable, "")
	account, err := server.SignIn(ctx, "forum", "good")
	if err != nil || account.Name != "Ann" {
		t.Fatalf("signed in as %q: %v", account.Name, err)
	}

	place, err := server.Queue(ctx, "solo", client.QueueOptions{})
	succeed(t, err)
	b := newBuyer(t, place.Config(nil))
	for _, x := range [][3]string{
		{"claims", "{}", `"{\"member\":true}"`},
		{"buy", `"sword"`, `{"gemsLeft":10}`},
		{"buy", `"sword"`, "not enough gems"},
	} {
		b.send(x[0], x[1])
		b.expect(t, x[2])
	}
	before := time.Now().UTC()
	b.send("close", "{}")
	hasPoint := func(name string) bool {
		board, _ := server.Board(ctx, name, client.Page{})
		return len(board.Entries) == 1 && board.Entries[0].Points == 1 && board.Entries[0].Player == place.Player
	}
	eventually(t, "the writes of onResult", func() bool {
		const monthly = "points-2006-01"
		return hasPoint("tavern") && (hasPoint(before.Format(monthly)) || hasPoint(time.Now().UTC().Format(monthly)))
	})

	succeed(t, server.DeleteProfile(ctx))
	eventually(t, "the second attempt of onDelete", func() bool {
		shop.mu.Lock()
		defer shop.mu.Unlock()
		return strings.Contains(shop.forgotten, strconv.Quote(place.Player))
	})
}

func TestServerTSCanTurnDurableOff(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	for fields, want := range map[string]bool{"": true, "durable: false": false} {
		g, err := Start(compileTavern(t, tavernWith(fields)), Options{Log: slog.New(slog.DiscardHandler)})
		succeed(t, err)
		var flags flag.FlagSet
		durable := flags.Bool("durable", true, "")
		g.SetDefaults(&flags)
		g.Close()
		if *durable != want {
			t.Errorf("%q: --durable is %t", fields, *durable)
		}
	}
}

func TestOnAuthGetsEveryFieldOfAVisit(t *testing.T) {
	g, err := Start(compileTavern(t, tavernWith(`onAuth(v) { v.player.claims = JSON.stringify(Object.keys(v)); }`)),
		Options{Log: slog.New(slog.DiscardHandler)})
	succeed(t, err)
	defer g.Close()
	visit := cluster.Visit{Request: httptest.NewRequest("POST", "/", nil)}
	succeed(t, g.Config.OnAuth(t.Context(), &visit))
	for field := range reflect.TypeOf(visit).Fields() {
		if !strings.Contains(strings.ToLower(visit.Player.Claims), `"`+strings.ToLower(field.Name)+`"`) {
			t.Errorf("onAuth gets %s, without %s", visit.Player.Claims, field.Name)
		}
	}
}

func TestServerTSHooksFailSafely(t *testing.T) {
	built := compileTavern(t, tavernWith(`bots: 2, boards: { laps: { lowerIsBetter: true } },
		signIn: { leaky(token) { throw new Error('at /me?token=' + token); } },
		onAuth: (v) => (v.request.headers['x-mood'] === 'bad' ? false : void (v.skill += v.request.url.length)),
		onResult: (r, w) => w.add('laps', 'p', 0.5)`))
	g, err := Start(built, Options{Log: slog.New(slog.DiscardHandler)})
	succeed(t, err)
	defer g.Close()
	c := g.Config
	if c.Bots != 2 || !c.Boards["laps"].LowerIsBetter || c.Services[0].Concurrency != 3 || c.OnDelete != nil {
		t.Errorf("bots %d, boards %v, services %v", c.Bots, c.Boards, c.Services)
	}
	_, err = c.SignIn["leaky"](t.Context(), "s3cret")
	if !errors.Is(err, cluster.ErrProviderUnavailable) || !strings.HasSuffix(err.Error(), "token=[token]") {
		t.Errorf("signIn: %v", err)
	}
	visit := cluster.Visit{Request: httptest.NewRequest("POST", "/v1?a", nil), Skill: 1}
	if err := c.OnAuth(t.Context(), &visit); err != nil || visit.Skill != 6 {
		t.Errorf("onAuth has set the skill to %v: %v", visit.Skill, err)
	}
	visit.Request.Header.Set("X-Mood", "bad")
	if err := c.OnAuth(t.Context(), &visit); err == nil {
		t.Error("an onAuth that returns false lets the player in")
	}
	defer func() {
		if p := fmt.Sprint(recover()); !strings.HasPrefix(p, "server.ts:5: TypeError: points must be an integer") {
			t.Errorf("onResult has panicked with %s", p)
		}
	}()
	c.OnResult(cluster.Result{}, nil)
}

func TestServerTSIsRefusedByName(t *testing.T) {
	for server, want := range map[string]string{
		"none":                             "the game calls service shop: add its function to services in server.ts",
		tavernWith("handler: {}"):          "handler must be a function, such as the fetch of a Hono app",
		tavernWith("tlsCert: 'cert.pem'"):  "set it with the flag --tls-cert",
		tavernWith("games: []"):            "games follows from the game's folder",
		tavernWith("onauth() {}"):          `server(...) has no field "onauth"`,
		tavernWith("bots: 1.5"):            "bots must be an integer",
		tavernWith("boards: {a: {up: 1}}"): "lowerIsBetter and public",
		tavernWith("queues: 'a.json'"):     "queues must be an object",
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			g, err := Start(compileTavern(t, server), Options{Log: slog.New(slog.DiscardHandler)})
			if err == nil {
				g.Close()
			}
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v", err)
			}
		})
	}
}

func TestBuildingDoesNotRunServerTS(t *testing.T) {
	t.Parallel()
	out, o := filepath.Join(t.TempDir(), "dist"), Options{Log: slog.New(slog.DiscardHandler)}
	succeed(t, Build(t.Context(), copyTavern(t, "throw new Error('no database');"), out, "", o))
	if _, err := Open(out, o); err == nil || err.Error() != "server.ts:1: Error: no database" {
		t.Errorf("serving it: %v", err)
	}
}

// spy is loaded into the process of server.ts. It writes its id to the file pid, and loops once the file loop exists.
const spy = `const fs = require('fs'), file = (name) => require('path').join(__dirname, name);
if (require('worker_threads').isMainThread && process.argv[1]) {
  fs.writeFileSync(file('pid'), String(process.pid));
  setInterval(() => {
    if (!fs.existsSync(file('loop'))) return;
    fs.rmSync(file('loop'));
    for (;;);
  }, 20);
}`

// The shop has charged each time, but has not said so.
func TestAPurchaseIsChargedAndDeliveredOnceThroughKills(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	if dir := os.Getenv("TAVERN_DIR"); dir != "" { // this process is the node
		node := startTavern(t, os.Getenv("TAVERN_BUILT"), filepath.Join(dir, "data"))
		succeed(t, os.WriteFile(filepath.Join(dir, "url"), []byte(node.URL()), 0o644))
		_, _ = io.Copy(io.Discard, os.Stdin) // until the test has gone
		return
	}
	built, dir := compileTavern(t, ""), t.TempDir()
	shop := newMockShop(t, 1000)
	succeed(t, os.WriteFile(filepath.Join(dir, "spy.cjs"), []byte(spy), 0o644))
	read := func(name string) string {
		text, _ := os.ReadFile(filepath.Join(dir, name)) // it may not exist yet
		return string(text)
	}
	startNode := func() (kill func()) {
		succeed(t, os.WriteFile(filepath.Join(dir, "url"), nil, 0o644))
		cmd := exec.Command(os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), "TAVERN_DIR="+dir, "TAVERN_BUILT="+built, "TMPDIR="+dir,
			"NODE_OPTIONS=--require "+strconv.Quote(filepath.Join(dir, "spy.cjs")))
		var output strings.Builder
		cmd.Stdout, cmd.Stderr = &output, &output
		cmd.WaitDelay = time.Second
		_, err := cmd.StdinPipe()
		succeed(t, errors.Join(err, cmd.Start()))
		kill = sync.OnceFunc(func() {
			t.Logf("the node has ended: %v\n%s", errors.Join(cmd.Process.Kill(), cmd.Wait()), &output)
		})
		t.Cleanup(kill)
		eventually(t, "the node", func() bool { return read("url") != "" })
		return kill
	}
	killNode := startNode()

	server := client.Server{URL: read("url"), HTTP: &http.Client{Timeout: time.Minute}}
	place, err := server.Quickplay(t.Context(), "tavern")
	succeed(t, err)
	cfg := place.Config(nil)
	cfg.Locate, cfg.Renew = nil, nil
	cfg.Roam = false
	cfg.Dial = func(ctx context.Context, network, _ string) (net.Conn, error) { // each node has another port
		return new(net.Dialer).DialContext(ctx, network, strings.TrimPrefix(read("url"), "http://"))
	}
	b := newBuyer(t, cfg)
	restartNode := func() {
		killNode()
		eventually(t, "server.ts to end with its node", func() bool { return shop.hungUp.Load() == shop.held.Load() })
		killNode = startNode()
	}
	for i, fault := range []func(){
		func() {
			pid, _ := strconv.Atoi(read("pid"))
			process, err := os.FindProcess(pid)
			if pid <= 0 || err != nil {
				t.Fatalf("process %d: %v", pid, err)
			}
			succeed(t, process.Kill())
		},
		restartNode,
		func() {
			succeed(t, os.WriteFile(filepath.Join(dir, "loop"), []byte("yes"), 0o644))
			eventually(t, "the loop", func() bool { return read("loop") == "" })
			restartNode()
		},
	} {
		shop.hold.Store(true)
		b.send("buy", `"sword"`)
		eventually(t, "the charge", func() bool { return int(shop.held.Load()) == i+1 })
		fault()
		b.expect(t, fmt.Sprintf(`{"gemsLeft":%d}`, 1000-30*(i+1)))
	}
	b.send("items", "{}")
	b.expect(t, `["sword","sword","sword"]`)
	shop.mu.Lock()
	defer shop.mu.Unlock()
	if shop.gems != 1000-3*30 {
		t.Errorf("%d gems are left after three purchases with the receipts %v", shop.gems, shop.receipts)
	}
}

func TestABuildNeedsAServerForItsServices(t *testing.T) {
	t.Parallel()
	err := Build(t.Context(), copyTavern(t, "none"), t.TempDir(), "", Options{Log: slog.New(slog.DiscardHandler)})
	if err == nil || !strings.Contains(err.Error(), "the game calls service shop") {
		t.Errorf("the error is %v", err)
	}
}
