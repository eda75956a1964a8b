package sim

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/players/signin"
	"github.com/overtime-server/overtime/cluster/internal/players/signin/signintest"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// playersRun takes the steps of TestSimPlayers on real nodes and on the model. It uses only the HTTP APIs, the
// client and Node.UpdateSave.
type playersRun struct {
	*simtest.DiskWorld
	model       playersModel
	issuer      *signintest.Issuer
	tabs        []*playersTab
	accounts    []*modelPlayer
	ids         map[*modelPlayer]string
	places      map[*modelMatch]client.Place // with the id and the code
	member      *modelPlayer                 // of the backend
	memberToken string
	memberSince time.Time
	saves       int
	format      journal.Format // that the nodes confirm, or 0
	padding     string         // of the saves that routes write; with it, the game has LargeSaves
	taken       []string       // steps so far
	turn        atomic.Int64   // of the node that is asked next

	ctx context.Context // ends with the run
	all sync.WaitGroup
}

// playersTab is the real side of a modelDevice.
type playersTab struct {
	*modelDevice
	name       string
	host       *simnet.Host
	token      atomic.Value // string
	guestToken string
	conn       *puppetPlayer
	poll       *ticketPoll
	old        []oldPlace // that it has connected to
}

type oldPlace struct {
	client.Place
	match  *modelMatch
	player *modelPlayer
}

// violation is the panic that ends a run in which the nodes and the model disagree.
type violation string

func (r *playersRun) failf(format string, args ...any) {
	panic(violation(r.withNames(fmt.Sprintf(format, args...))))
}

// withNames replaces ids, which differ from run to run.
func (r *playersRun) withNames(text string) string {
	for p, id := range r.ids {
		text = strings.ReplaceAll(text, id, p.name)
	}
	for x, place := range r.places {
		text = strings.ReplaceAll(text, place.Match, x.name)
	}
	return text
}

// want compares values by their printed form.
func (r *playersRun) want(what string, got, want any) {
	if fmt.Sprint(got) != fmt.Sprint(want) {
		r.failf("%s: got %+v, want %+v", what, got, want)
	}
}

// startNodes uses PostgreSQL under .ci/postgres. Otherwise the nodes of a cluster share an SQLite file.
func (r *playersRun) startNodes(nodes int) {
	dir := r.T.TempDir()
	file := func(name, content string) string {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			r.T.Fatal(err)
		}
		return filepath.Join(dir, name)
	}
	players := file("players.json", `{"queues": {"duel": {}, "trio": {}}}`)
	queues := file("queues.json", `{"queues": {
		"duel": {"size": 2, "backfill": false, "timeout": "1h"},
		"trio": {"size": 3, "backfill": false, "timeout": "1h"}}}`)
	r.issuer = signintest.New("https://issuer.test")
	verify, err := signin.OIDC{
		Issuer: r.issuer.URL, Audience: []string{signintest.Audience},
		Transport: nodetest.Transport(func(req *http.Request) (*http.Response, error) {
			rec := httptest.NewRecorder()
			r.issuer.ServeHTTP(rec, req)
			return rec.Result(), nil
		}),
	}.Verifier()
	if err != nil {
		r.T.Fatal(err)
	}
	address := ""
	if r.Single = nodes == 1; os.Getenv(storetest.Variable) != "" {
		address = storetest.Postgres(r.T)
	} else if !r.Single {
		address = storetest.SQLite(r.T)
	}
	r.Adjust = func(c *cluster.Config) {
		c.Games[0], c.Players, c.Queues, c.Store, nodetest.Env(c).SharedFile = puppetGame(), players, queues, address,
			true
		c.ConfirmFormat = int(r.format)
		c.Games[0].LargeSaves = r.padding != ""
		c.Webhook, c.SeatHold, c.PlayerRate, c.AdminRate = cluster.Webhook{}, time.Hour, 1000, 1000
		c.SignIn = map[string]cluster.SignIn{"test": func(ctx context.Context, token string) (cluster.Account, error) {
			a, err := verify(ctx, token, "")
			return cluster.Account{Issuer: a.Issuer, Subject: a.Subject, Name: a.Name}, err
		}}
		c.OnAuth = func(_ context.Context, v *cluster.Visit) error {
			v.Skill = 1000 // or ratings would delay matches
			return nil
		}
	}
	for range nodes {
		r.Boot("")
	}
	r.awaitNodes()
}

// awaitNodes waits until the nodes are ready, and one of them may fail.
func (r *playersRun) awaitNodes() {
	if !r.Single && !r.Eventually(time.Minute, func() bool { return r.Agree() == nil && r.OneLobby() == nil }) {
		r.failf("the cluster does not form: %v", cmp.Or(r.Agree(), r.OneLobby()))
	}
	time.Sleep(3 * time.Second)
}

// request calls the nodes in turn, and returns the type of the problem, if any. Like the clients, it repeats a request
// that meets a rate limit or a node that is away.
func (r *playersRun) request(
	ctx context.Context, from *simnet.Host, port int, bearer, call string, in, out any) string {
	method, path, _ := strings.Cut(call, " ")
	var body []byte
	if in != nil {
		body, _ = json.Marshal(in)
	}
	caller := http.Client{Transport: &http.Transport{DialContext: from.Dial, DisableKeepAlives: true}}
	for end := time.Now().Add(time.Minute); ctx.Err() == nil && time.Now().Before(end); time.Sleep(time.Second / 2) {
		nodes := r.Alive()
		if len(nodes) == 0 {
			continue
		}
		url := "http://" + nodes[int(r.turn.Add(1))%len(nodes)].Machine.Addr(port) + path
		req, _ := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
		req.Header.Set("Content-Type", "application/json")
		if bearer != "" {
			req.Header.Set("Authorization", "Bearer "+bearer)
		}
		resp, err := caller.Do(req)
		if err != nil {
			continue
		}
		var problem struct{ Type string }
		into := any(&problem)
		if resp.StatusCode < 300 && out != nil {
			into = out
		}
		err = json.NewDecoder(resp.Body).Decode(into)
		resp.Body.Close()
		switch status := resp.StatusCode; {
		case status < 300 && (err == nil || out == nil):
			return ""
		case err == nil && status != http.StatusTooManyRequests && status != http.StatusServiceUnavailable:
			return problem.Type[strings.LastIndexAny(problem.Type, "/:#")+1:]
		}
	}
	return "no answer"
}

// ask calls the player API from a tab.
func (r *playersRun) ask(d *playersTab, call string, in, out any) string {
	return r.request(r.ctx, d.host, 8080, d.token.Load().(string), call, in, out)
}

// operate calls the admin API.
func (r *playersRun) operate(call string, in, out any) {
	r.want(call, r.request(r.ctx, r.tabs[0].host, 8081, "key", call, in, out), "")
}

// rejectedSaves is the sum over all nodes.
func (r *playersRun) rejectedSaves() (sum float64) {
	for _, n := range r.Alive() {
		_, status := r.Call(n, "GET", "/v1/store", "", "")
		sum += status["refused_saves"].(float64)
	}
	return sum
}

// ticketPoll polls a ticket until it ends.
type ticketPoll struct {
	id     string
	cancel context.CancelFunc
	end    atomic.Pointer[ticketEnd]
}

type ticketEnd struct {
	State string
	Place *client.Place
}

func (r *playersRun) startPoll(d *playersTab, ticket string) {
	d.stopPoll()
	ctx, cancel := context.WithCancel(r.ctx)
	p := &ticketPoll{id: ticket, cancel: cancel}
	d.poll = p
	r.all.Go(func() {
		end, call := ticketEnd{State: "waiting"}, "GET /v1/queue/"+ticket+"?wait=5s"
		for end.State == "waiting" {
			problem := r.request(ctx, d.host, 8080, d.token.Load().(string), call, nil, &end)
			end.State = cmp.Or(problem, end.State)
		}
		p.end.Store(&end)
	})
}

func (d *playersTab) stopPoll() {
	if d.poll != nil {
		d.poll.cancel()
		d.poll = nil
	}
}

func (d *playersTab) hangUp() {
	if d.conn != nil {
		d.conn.cancel()
		d.conn = nil
	}
}

// connect plays at a place. If the match lets the tab in, it hangs up its previous connection. Otherwise refusal is
// what the tab is told.
func (r *playersRun) connect(d *playersTab, place client.Place) (seat puppetSeat, refusal string, ok bool) {
	from := &simtest.Player{World: r.World, Match: &simtest.Match{ID: place.Match}, Machine: d.host, Rand: r.Fork()}
	conn, err := playPuppet(r.ctx, &r.all, from, place)
	if err != nil {
		r.T.Fatal(err)
	}
	refused := func() bool { return conn.ended() || conn.client.Status().Code == schema.CloseUnavailable }
	if !r.Eventually(20*time.Second, func() bool { return refused() || conn.client.Status().Phase == client.Playing }) {
		r.failf("%s is neither let in nor refused: %s", d.name, conn.client.Status().Text)
	}
	time.Sleep(time.Second / 2) // for answers that the seat had missed
	if !refused() {
		seat, ok = conn.say("look")
	}
	if ok {
		conn, d.conn = d.conn, conn
	} else {
		refusal = conn.client.Status().Text
	}
	if conn != nil {
		conn.cancel()
	}
	return seat, refusal, ok
}
