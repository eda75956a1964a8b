package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/coder/websocket"
)

// node is a server that is asked what it serves.
type node struct {
	binary         string
	journals       string      // folder of its recordings
	players, admin string      // addresses, from its log
	results        chan []byte // what its webhook sent
	stop           func() error
}

const (
	adminKey = "an administrator's key"
	readKey  = "a reader's key"
	patience = 60 * time.Second // for anything that a node does
)

// startNode starts a node that has a bit of everything. Variables configure it, so they are tried too.
func startNode(ctx context.Context, binary, dir string) (*node, error) {
	key := make([]byte, 32)
	_, _ = rand.Read(key) // never fails
	secret, hook := filepath.Join(dir, "secret"), filepath.Join(dir, "hook")
	data, journals := filepath.Join(dir, "data"), filepath.Join(dir, "journals")
	if err := errors.Join(os.Mkdir(data, 0o700), os.Mkdir(journals, 0o700), os.WriteFile(secret, []byte(base64.StdEncoding.EncodeToString(key)+"\n"), 0o600),
		os.WriteFile(hook, []byte("0123456789abcdef\n"), 0o600)); err != nil {
		return nil, err
	}
	n := &node{binary: binary, journals: journals, results: make(chan []byte, 8)}
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if body, err := io.ReadAll(r.Body); err == nil && r.Header.Get("Overtime-Signature") != "" {
			select {
			case n.results <- body:
			default:
			}
		}
	}))
	cmd := exec.CommandContext(ctx, binary, "serve")
	cmd.Env = append(os.Environ(), "OVERTIME_LISTEN=127.0.0.1:0", "OVERTIME_ADMIN=127.0.0.1:0", "OVERTIME_GOSSIP=127.0.0.1:0", "OVERTIME_LINK=127.0.0.1:0",
		"OVERTIME_SECRET_FILE="+secret, "OVERTIME_DATA="+data, "OVERTIME_RECORD="+journals,
		"OVERTIME_WEBHOOK="+receiver.URL, "OVERTIME_WEBHOOK_SECRET_FILE="+hook, "OVERTIME_LOG_FORMAT=json",
		"OVERTIME_ADMIN_KEY="+adminKey, "OVERTIME_ADMIN_READ_KEY="+readKey)
	var log lines
	cmd.Stderr = &log
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	n.stop = func() error {
		defer receiver.Close()
		return errors.Join(cmd.Process.Signal(syscall.SIGTERM), cmd.Wait())
	}
	err := until(func() error {
		for line := range strings.Lines(log.String()) {
			var said struct{ Msg, Players, Admin string }
			if json.Unmarshal([]byte(line), &said) == nil && said.Msg == "serving" {
				n.players, n.admin = said.Players, said.Admin
				return nil
			}
		}
		return fmt.Errorf("the node did not log its addresses: %s", log.String())
	})
	if err != nil {
		return nil, errors.Join(err, n.stop())
	}
	return n, nil
}

// until tries f until it succeeds or patience is over.
func until(f func() error) (err error) {
	for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		if err = f(); err == nil {
			return nil
		}
	}
	return err
}

// call makes a request with a JSON body, if any, and returns the answer.
func call(method, url, key, body string) (status int, answer []byte, err error) {
	req, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	if body != "" {
		req.Header.Set("Content-Type", "application/json")
	}
	if key != "" {
		req.Header.Set("Authorization", "Bearer "+key)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, nil, err
	}
	defer resp.Body.Close()
	answer, err = io.ReadAll(resp.Body)
	return resp.StatusCode, answer, err
}

// validate reports in what an API document breaks the specification of OpenAPI.
func validate(ctx context.Context, document []byte) error {
	cmd := exec.CommandContext(ctx, "node", "api/validate.mjs")
	cmd.Stdin = bytes.NewReader(document)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("OpenAPI: %w\n%s", err, out)
	}
	return nil
}

// servedBy adds what both listeners of a node serve.
func (p promises) servedBy(ctx context.Context, n *node) error {
	match, err := p.playerRoutes(ctx, n)
	if err != nil {
		return fmt.Errorf("player listener: %w", err)
	}
	status, doc, err := call("GET", n.admin+"/v1/openapi.json", readKey, "")
	if err != nil || status != http.StatusOK {
		return fmt.Errorf("API document: status %d, %w", status, err)
	}
	if err := errors.Join(validate(ctx, doc), p.operations(doc)); err != nil {
		return fmt.Errorf("API document: %w", err)
	}
	for _, path := range []string{"/", "/debug/pprof/", "/metrics"} {
		p.served("admin GET "+path, "GET", n.admin+path, adminKey, "")
	}
	if err := p.tickets(n); err != nil {
		return err
	}
	if err := p.reports(ctx, n); err != nil {
		return err
	}
	if err := p.metrics(n); err != nil {
		return fmt.Errorf("metrics: %w", err)
	}
	if err := p.webhook(n, match); err != nil {
		return err
	}
	return p.clients(ctx, n)
}

// webhook ends a match and adds the fields of the result that is delivered.
func (p promises) webhook(n *node, match string) error {
	if status, answer, err := call("POST", n.admin+"/v1/matches/"+match+"/end", adminKey, `{"result":{"winner":"p1"}}`); err != nil || status/100 != 2 {
		return fmt.Errorf("ending a match: status %d, %s, %w", status, answer, err)
	}
	for {
		select {
		case body := <-n.results:
			if bytes.Contains(body, []byte(match)) { // not that of the bots
				return p.shape("webhook", body)
			}
		case <-time.After(patience):
			return errors.New("the webhook sent no result")
		}
	}
}

// served adds a route if it answers with 200.
func (p promises) served(name, method, url, key, body string) []byte {
	status, answer, err := call(method, url, key, body)
	if err != nil || status != http.StatusOK {
		return nil
	}
	p.add(name)
	return answer
}

// playerRoutes asks for all that the player listener has. It returns a match that runs.
func (p promises) playerRoutes(ctx context.Context, n *node) (match string, err error) {
	for _, path := range []string{
		"/", "/healthz", "/readyz", "/v1/types/arena",
		"/overtime.js", "/overtime.d.ts", "/overtime-predict.js", "/overtime-marked.js", "/overtime-client.tgz",
		"/overtime-live.js",
	} {
		err := until(func() error {
			if p.served("GET "+path, "GET", n.players+path, "", "") == nil && path == "/readyz" {
				return errors.New("the node does not get ready")
			}
			return nil
		})
		if err != nil {
			return "", err
		}
	}
	token := ""
	for _, ask := range []struct{ name, fields string }{
		{"POST /v1/guest", `{"name":"Ann"}`},
		{"POST /v1/quickplay", `{"game":"arena","name":"Ann","bot":true}`},
	} {
		var fields map[string]any
		if err := json.Unmarshal([]byte(ask.fields), &fields); err != nil {
			return "", err
		}
		url := n.players + strings.TrimPrefix(ask.name, "POST ")
		answer := p.served(ask.name, "POST", url, token, "")
		if answer == nil {
			continue // it is gone: that will be said
		}
		if err := p.shape(ask.name+" answers", answer); err != nil {
			return "", err
		}
		for _, name := range slices.Sorted(maps.Keys(fields)) {
			one, _ := json.Marshal(map[string]any{name: fields[name]})
			p.served(fmt.Sprintf("%s takes %s as %T", ask.name, name, fields[name]), "POST", url, token, string(one))
		}
		var got struct {
			Match string `json:"match_id"`
			Token string `json:"token"`
		}
		if err := json.Unmarshal(answer, &got); err != nil {
			return "", err
		}
		match, token = got.Match, got.Token // of the guest, for quickplay
	}
	if answer := p.served("GET /v1/route?match=", "GET", n.players+"/v1/route?match="+match, "", ""); answer != nil {
		if err := p.shape("GET /v1/route?match= answers", answer); err != nil {
			return "", err
		}
	}
	join := `{"match_id":"` + match + `","name":"Bo"}`
	if answer := p.served("POST /v1/join", "POST", n.players+"/v1/join", "", join); answer != nil {
		if err := p.shape("POST /v1/join answers", answer); err != nil {
			return "", err
		}
	}
	for _, path := range []string{"/v1/maps/", "/v1/rules/"} { // 405 shows that the route exists
		if status, _, err := call("PUT", n.players+path+"0", "", ""); err == nil && status == http.StatusMethodNotAllowed {
			p.add("GET " + path + "{hash}")
		}
	}
	return match, p.play(ctx, n)
}

// play connects as a client would, and then says nothing that makes sense, so that there is a close to count.
func (p promises) play(ctx context.Context, n *node) error {
	c, _, err := websocket.Dial(ctx, n.players+"/v1/play", &websocket.DialOptions{Subprotocols: []string{"overtime.v1"}})
	if err != nil {
		return nil // the route is gone: that will be said
	}
	defer c.CloseNow()
	p.add("GET /v1/play speaks " + c.Subprotocol())
	if err := c.Write(ctx, websocket.MessageBinary, []byte("what?")); err != nil {
		return err
	}
	for err == nil {
		_, _, err = c.Read(ctx)
	}
	p.add(fmt.Sprintf("GET /v1/play closes with %d after nonsense", websocket.CloseStatus(err)))
	_, _, err = call("GET", n.players+"/v1/play", "", "") // a handshake that is refused, and counted
	return err
}

// served is the client that servers hand out.
const served = "../netcode/web/dist/overtime.js"

// clients has the browser client of the last release play on a node, and that of today.
func (p promises) clients(ctx context.Context, n *node) error {
	if out, err := output(ctx, "node", "api/play.mjs", served, n.players, n.admin, adminKey); err != nil {
		return fmt.Errorf("%s: %w: %s", served, err, out)
	}
	old := filepath.Join(clientDir, "overtime.js")
	if out, err := output(ctx, "node", "api/play.mjs", old, n.players, n.admin, adminKey); err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v: %s\n", old, err, out)
		return nil // that it does not play will be said
	}
	p.add("client of the last release joins, plays, resumes and leaves")
	return nil
}

// tickets has somebody look for a match, so that there is something to count.
func (p promises) tickets(n *node) error {
	return until(func() error {
		status, answer, err := call("POST", n.admin+"/v1/tickets", adminKey, `{"queue":"q","game":"arena","size":4,"players":[{"id":"p9"}]}`)
		if err == nil && status/100 != 2 {
			err = fmt.Errorf("a ticket: status %d, %s", status, answer)
		}
		return err
	})
}

// reports adds the fields of what bots and replay print as JSON.
func (p promises) reports(ctx context.Context, n *node) error {
	cmd := exec.CommandContext(ctx, n.binary, "bots", "--target="+n.players, "--admin="+n.admin, "--matches=1", "--players=2", "--duration=1s", "--json")
	cmd.Env = append(os.Environ(), "OVERTIME_ADMIN_KEY="+adminKey)
	report, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("bots: %w", err)
	}
	if err := p.shape("overtime bots prints", report); err != nil {
		return err
	}
	return until(func() error { // the end of the match may be on its way to the disk
		files, err := filepath.Glob(filepath.Join(n.journals, "*"))
		for _, file := range files {
			report, err := exec.CommandContext(ctx, n.binary, "replay", "--json", file).Output()
			if err != nil {
				return fmt.Errorf("replay: %w", err)
			}
			if bytes.Contains(report, []byte(`"end":`)) {
				return p.shape("overtime replay prints", report)
			}
		}
		return fmt.Errorf("no match of %d recordings has ended, error %w", len(files), err)
	})
}

// shape adds the fields of a JSON document with their types.
func (p promises) shape(name string, document []byte) error {
	var v any
	if err := json.Unmarshal(document, &v); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	p.value(name, v)
	return nil
}

func (p promises) value(name string, v any) {
	switch v := v.(type) {
	case map[string]any:
		p.add(name, "is", "object")
		for field, x := range v {
			p.value(name+"."+field, x)
		}
	case []any:
		p.add(name, "is", "array")
		for _, x := range v {
			p.value(name+"[]", x)
		}
	default:
		p.add(name, "is", fmt.Sprintf("%T", v))
	}
}

var (
	metricType = regexp.MustCompile(`^# TYPE (overtime_\w+) (\w+)`)
	sample     = regexp.MustCompile(`^(overtime_\w+?)(?:_bucket|_sum|_count)?(?:\{(.*)\})? `)
	label      = regexp.MustCompile(`(\w+)="([^"]*)"`)
)

// fixedLabels are those whose values are as good as names. Others have values that come and go.
var fixedLabels = []string{"direction", "stage"}

// metrics adds the names of a node's metrics, with types and labels.
func (p promises) metrics(n *node) error {
	status, text, err := call("GET", n.admin+"/metrics", readKey, "")
	if err != nil || status != http.StatusOK {
		return fmt.Errorf("status %d, %w", status, err)
	}
	for line := range bytes.Lines(text) {
		if m := metricType.FindSubmatch(line); m != nil {
			p.add("metric "+string(m[1]), "is", string(m[2]))
		}
		m := sample.FindSubmatch(line)
		if m == nil {
			continue
		}
		for _, l := range label.FindAllSubmatch(m[2], -1) {
			name := fmt.Sprintf("metric %s{%s}", m[1], l[1])
			if string(l[1]) == "le" { // a histogram's own
				continue
			}
			p.add(name)
			if slices.Contains(fixedLabels, string(l[1])) || string(m[1]) == "overtime_inputs_refused_total" && string(l[1]) == "reason" {
				p.add(name + "=" + string(l[2]))
			}
		}
	}
	return nil
}
