package develop

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/bots/relay"
	"github.com/overtime-server/overtime/cmd/overtime/internal/engines"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
	"github.com/overtime-server/overtime/cmd/overtime/internal/scripted"
	"github.com/overtime-server/overtime/netcode/token"
)

// Config says what to develop.
type Config struct {
	Project *project.Project
	Args    []string        // for the game's program
	Listen  string          // HOST:PORT of the page
	Hosts   []string        // names that lead to Listen, besides those of this machine
	Lines   <-chan string   // what the author types; may be nil
	Log     io.Writer       // what the author reads
	Now     context.Context // done: end at once

	// Predictor finds the prediction module of a game in TypeScript.
	Predictor scripted.Predictor
	// Network is simulated on all connections to Listen.
	Network relay.Profile
	// Behind is the URL of a development server that serves the page and passes other requests to Listen; may be nil.
	Behind *url.URL
	Phones bool // Behind listens on all addresses

	Admin    string // address of the admin API; "": what the program is configured with
	LogLevel string // of the program; "": warnings, and what the game logs
}

// developer is one run of the command. Its methods are called by the goroutine of Run, but for those of the page.
type developer struct {
	Config
	tmp       string // folder for programs, states and the secret
	url       string // of the listener
	reportKey string // secret part of the URL that programs send reports to
	key       accessKey
	began     time.Time
	cgo       bool     // the last build needed it; only for the goroutine of watch
	findings  []string // of the last check; only for the goroutine of check
	news      news
	past      past
	console   console
	players   players
	seats     players        // of the playground
	compiling sync.Mutex     // held while a prediction module is compiled; guards compiled
	starting  sync.Mutex     // held from a program's start until it is current, so that it misses no jump of the clock
	compiled  bool           // one has been
	moved     chan struct{}  // of size 1: the matches are with the newest program
	tried     chan struct{}  // closed when the first build has failed, or runs and its clients' files are written
	ended     sync.WaitGroup // programs before that are on their way out

	mu      sync.Mutex // guards the following
	current *program   // newest that takes matches; nil: none yet
	step    string     // what a long build has last said of itself

	script    scriptBuilds
	debugPort int // of a game in TypeScript; start chooses it once, so that a debugger can reconnect after a reload

	early *program // waits for the next build of a game in TypeScript, or is nil; only for the goroutine of watch

	retryLimit time.Duration // of the next start, if the last one has taken too long; only for the goroutine of watch
}

// Run develops a game until ctx is done. It ends what it has started.
func Run(ctx context.Context, c Config) error {
	tmp, err := os.MkdirTemp("", "overtime-dev-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(tmp)
	d := &developer{Config: c, tmp: tmp, reportKey: rand.Text(), began: time.Now(), moved: make(chan struct{}, 1)}
	d.tried = make(chan struct{})
	cache, err := os.UserCacheDir()
	if err != nil { // the user has no home folder
		cache = tmp
	}
	d.key = loadAccessKey(filepath.Join(cache, "overtime"))
	d.Project = c.Project.WithProgress(func(format string, args ...any) { d.noteProgress(fmt.Sprintf(format, args...)) })
	if err := os.WriteFile(d.secret(), []byte(token.GenerateKey().Line()), 0o600); err != nil {
		return err
	}
	l, err := net.Listen("tcp", c.Listen)
	if err != nil {
		return fmt.Errorf("%w (--listen sets another address)", err)
	}
	at := l.Addr().(*net.TCPAddr)
	scheme, front := "http", *at // where browsers connect
	if at.IP.IsUnspecified() {
		at.IP = net.IPv4(127, 0, 0, 1)
	}
	d.url = "http://" + at.String()
	if c.Behind != nil && c.Phones {
		scheme, front.IP = c.Behind.Scheme, net.IPv4zero
		front.Port, _ = strconv.Atoi(c.Behind.Port()) // it has one
	}
	others, everywhere := addresses(scheme, &front), front.IP.IsUnspecified()
	page := &http.Server{
		Handler: d.routes(), ReadHeaderTimeout: 10 * time.Second,
		BaseContext: func(net.Listener) context.Context { return ctx }, // ends the WebSockets of /_dev/news
	}
	if c.Network != (relay.Profile{}) {
		l = impairedListener{l, c.Network}
		d.say("", "every client gets a round trip of %v, and %.3g%% packet loss", c.Network.RTT, 100*c.Network.Loss)
	}
	served := make(chan struct{})
	go func() { defer close(served); _ = page.Serve(l) }() // ends with Close
	defer func() {
		page.Close()
		<-served
		d.past.end()
		d.console.close()
		d.players.close()
		d.seats.close()
	}()
	d.say("", "%s serves the game once it is built. Press Enter to restart the round.", d.pageURL())
	d.say("", "in a game with a clock, type +1h, +1d or a time to jump there")
	d.say("", "%s plays a match without a client, and shows what each player knows", d.keyedURL(playgroundPath))
	d.say("", "%s shows your web client for several players, with latency and stalls", d.keyedURL("/_dev/players"))
	if everywhere && len(others) == 0 {
		d.say("", "phones cannot connect: this machine has no network address")
	}
	for i, url := range others {
		d.say("", "%s for phones in this network", url)
		if i == 0 {
			fmt.Fprint(d.Log, qrCode(url))
		}
	}
	var input sync.WaitGroup
	input.Go(func() { d.followLines(ctx) })
	d.watch(ctx)
	input.Wait()
	if p := d.playing(); p != nil {
		p.end(c.Now)
	}
	d.ended.Wait()
	return nil
}

// pageURL is where the author opens the game.
func (d *developer) pageURL() string {
	if d.Behind != nil {
		return d.Behind.Scheme + "://" + d.Behind.Host
	}
	return d.url
}

// keyedURL is the address of a page that is only for the author.
func (d *developer) keyedURL(path string) string { return d.pageURL() + path + "?key=" + string(d.key) }

func (d *developer) secret() string { return filepath.Join(d.tmp, "secret") }

// watch builds and starts the program, and replaces it whenever its sources change, until ctx is done.
func (d *developer) watch(ctx context.Context) {
	first := sources{root: d.Project.RealRoot()}
	if d.Project.Script {
		d.script = newScriptBuilds(d.Project)
		defer d.script.compiler.Close()
		defer d.endEarly()
		first = d.script.sources
	}
	w := newWatcher(first)
	defer w.close()
	var rules, checks background
	defer rules.wait()
	defer checks.wait()
	tried := sync.OnceFunc(func() { close(d.tried) })
	reload := false // embedded files have changed since the last build that started
	build := uint32(1)
	for c, ok := (change{seen: time.Now()}), true; ok; c, ok = d.next(ctx, w) {
		rules.cancel()
		checks.cancel()
		var listing sync.WaitGroup
		cgo := d.cgo
		listing.Go(func() { // the change may have added imports or embedded files
			if d.Project.Script { // whose bundle lists them
				return
			}
			if s, err := findSources(ctx, d.Project); err == nil {
				w.update(s)
				cgo = s.cgo
			}
		})
		listed := func() bool { listing.Wait(); return cgo }
		reload = reload || c.embedded
		if d.replace(ctx, build, c.seen, listed) {
			if reload && build > 1 {
				d.news.reloadPages()
			}
			d.news.set(func(u *update) { u.Build = build })
			build, reload = build+1, false
			rules.start(ctx, d.rewriteRules)
			checks.start(ctx, d.check)
		}
		tried()
		listing.Wait()
		if d.Project.Script {
			w.update(d.script.sources)
			d.launchEarly(ctx, d.exe(build))
		}
	}
}

// next waits for a reason to build again. A start that has taken too long is one.
func (d *developer) next(ctx context.Context, w *watcher) (c change, ok bool) {
	if d.retryLimit == 0 {
		return w.wait(ctx)
	}
	return change{seen: time.Now()}, ctx.Err() == nil
}

// followLines passes on what the author types, until ctx is done. A line with a digit is for the clock, and any other
// restarts the round.
func (d *developer) followLines(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case line := <-d.Lines:
			order := "round"
			if strings.ContainsAny(line, "0123456789") {
				order = "jump " + line
			}
			d.starting.Lock()
			if p := d.playing(); p != nil {
				p.tell(order)
			}
			d.starting.Unlock()
		}
	}
}

// exe returns the path of a build's program.
func (d *developer) exe(build uint32) string {
	name := project.Executable(filepath.Base(d.Project.Root), runtime.GOOS) // which the program's errors begin with
	return filepath.Join(d.tmp, "bin", fmt.Sprint(build), name)
}

// replace builds the source and lets the new program take over. Whatever fails, the one before plays on, and it returns false.
func (d *developer) replace(ctx context.Context, build uint32, saved time.Time, needsCgo func() bool) bool {
	began, limit := time.Now(), max(startLimit, d.retryLimit)
	d.retryLimit = 0
	exe := d.exe(build)
	if d.playing() == nil {
		d.say("", "building the game")
	}
	if err := d.recompile(ctx, exe, needsCgo); err != nil {
		if ctx.Err() == nil {
			d.say("build", "%v", err)
		}
		return false
	}
	built := time.Now()
	d.ended.Wait()
	old := d.playing()
	d.starting.Lock()
	started := sync.OnceFunc(d.starting.Unlock)
	defer started()
	next, err := d.start(ctx, build, exe, old, limit)
	if err != nil {
		if ctx.Err() == nil && !errors.Is(err, errRefused) {
			d.say("start", "%v", err)
		}
		return false
	}
	ready := time.Now()
	d.news.setText("") // what the new rules complain of comes after this
	if old == nil {
		d.news.reloadPages() // those that show why the first build failed
	}
	d.mu.Lock()
	d.current = next
	d.mu.Unlock()
	started()
	if old != nil {
		select {
		case <-d.moved: // too late, by the one before
		default:
		}
		old.awaitSuccessor()
		old.leave()
		d.ended.Go(func() {
			old.end(d.Now)
			_ = os.RemoveAll(old.exe) // fails on Windows while it shows a replay; then it goes with the folder
		})
		select {
		case <-d.moved:
		case <-old.gone:
		}
	}
	d.serveAdmin(next)
	ms := func(a, b time.Time) int64 { return b.Sub(a).Milliseconds() }
	if old == nil {
		d.say("", "playing, %.1f s after the start", time.Since(d.began).Seconds())
	} else {
		d.say("", "reloaded, %d ms after you saved (build %d, start %d, migrate %d)",
			ms(saved, time.Now()), ms(began, built), ms(built, ready), ms(ready, time.Now()))
	}
	d.rewriteClients(ctx, next)
	return true
}

// rewriteClients brings the npm packages and the generated types in step with a program.
func (d *developer) rewriteClients(ctx context.Context, running *program) {
	if _, err := engines.Listed(d.Project.RealRoot()); err != nil {
		d.say("client", "%v", err)
	}
	changed, err := rewritePackages(ctx, d.Project)
	for _, dir := range changed {
		d.say("", "updated the client in %s", dir)
		d.news.reloadPages() // a bundler's hot update would keep the objects of the old client
	}
	if err != nil && ctx.Err() == nil {
		d.say("client", "%v", err)
	}
	var others []string
	changed, err = RewriteTypes(clientRoots(d.Project), func(game, lang string) ([]byte, error) {
		types, err := d.typesOf(ctx, running, game, lang)
		if errors.Is(err, errSiblingGame) && !slices.Contains(others, game) {
			others = append(others, game)
		}
		return types, err
	})
	if others != nil { // the author may also have renamed a game
		d.say("", "not updating the types of games that this program does not have: %s", strings.Join(others, ", "))
	}
	for _, path := range changed {
		d.say("", "wrote the types in %s", path)
	}
	if err != nil && ctx.Err() == nil {
		d.say("types", "%v", err)
	}
}

// playing is the newest program that takes matches; nil before the first. Any goroutine.
func (d *developer) playing() *program {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.current
}

// say tells the author something, in the terminal; what has a kind also over the game, until it is put right. Any goroutine.
func (d *developer) say(kind, format string, args ...any) {
	text := printable(strings.TrimSpace(fmt.Sprintf(format, args...)))
	if kind != "" {
		text = printable(kind) + ": " + text
		d.news.setText(text)
	}
	fmt.Fprintf(d.Log, "%7.1f s  %s\n", time.Since(d.began).Seconds(), strings.ReplaceAll(text, "\n", "\n           "))
}
