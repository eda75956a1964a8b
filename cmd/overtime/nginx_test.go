package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/overtime-server/overtime/netcode/client"
)

// nginxSite is a node behind nginx, as the manual sets it up.
type nginxSite struct {
	url       string // of the game's page, without the last slash
	accessLog string
}

// behindNginx starts nginx and a node with flags, until the test ends.
func behindNginx(t *testing.T, underPath bool, flags ...string) nginxSite {
	nginx, err := exec.LookPath("nginx")
	if err != nil {
		if nginx, err = exec.LookPath("/usr/sbin/nginx"); err != nil {
			t.Skip("no nginx")
		}
	}
	dir, front, back := t.TempDir(), "", ""
	if err := lasting(&front, &back); err != nil {
		t.Fatal(err)
	}
	certificate(t, filepath.Join(dir, "play.pem"), filepath.Join(dir, "play.key"))
	site := nginxSite{"https://" + front, filepath.Join(dir, "access.log")}
	page, changes := "docs/operations/one-server.md", map[string]string{
		"127.0.0.1:8080": back, "listen 443 ssl": "listen " + front + " ssl", "/etc/ssl/": dir + "/",
	}
	config := printed(t, page, "```nginx\n", "```")
	limits := printed(t, page, "`nginx.conf`:\n\n```nginx\n", "```")
	if underPath {
		page, site.url = "docs/logic/routes.md", site.url+"/game"
		changes["    location / {\n        proxy_pass http://overtime;\n"] = printed(t, page, "```nginx\n", "```")
	}
	for was, is := range changes {
		if !strings.Contains(config, was) {
			t.Fatalf("the manual's set-up has no %s", was)
		}
		config = strings.ReplaceAll(config, was, is)
	}
	for _, kind := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		config = kind + "_temp_path " + filepath.Join(dir, kind) + ";\n" + config
	}
	write(t, filepath.Join(dir, "nginx.conf"), "daemon off;\npid "+dir+"/pid;\nerror_log stderr;\n"+limits+
		"http {\nlog_format brief '$status $uri';\naccess_log "+site.accessLog+" brief;\n"+config+"}\n")
	var log buffer
	proxy := exec.Command(nginx, "-p", dir, "-c", filepath.Join(dir, "nginx.conf"))
	proxy.Stderr = &log
	if err := proxy.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = proxy.Process.Signal(syscall.SIGTERM) // which also ends its worker
		_ = proxy.Wait()
		if t.Failed() {
			t.Log(log.String())
		}
	})
	var public string
	if underPath {
		public = "https://" + front + printed(t, page, "--public-url https://play.example.com", "\n")
	} else {
		public = "wss://" + front + printed(t, page, "`--public-url wss://play.example.com", "`")
	}
	flags = append([]string{"serve", "--listen", back, "--admin", loopback, "--public-url", public}, flags...)
	p := start([]string{"OVERTIME_DATA=" + t.TempDir()}, flags...)
	t.Cleanup(func() {
		p.signals <- syscall.SIGTERM
		p.wait(t)
	})
	p.serving(t)
	within(t, "nginx reaches the node", func() bool {
		status, _ := request(t, "GET", site.url+"/readyz", "", "")
		return status == http.StatusOK
	})
	return site
}

// playThroughNginx connects to a place, stays for a time after the first frame, and leaves.
func playThroughNginx(ctx context.Context, url, token string, stay time.Duration) error {
	v := &visitor{ticks: make(chan uint32, 1)}
	insecure := &tls.Config{InsecureSkipVerify: true}
	player, err := client.New(client.Config{URL: url, Token: token, TLS: insecure, Handler: v})
	if err != nil {
		return err
	}
	over := make(chan error, 1)
	go func() { over <- player.Run(ctx) }()
	select {
	case <-v.ticks:
		time.Sleep(stay)
		player.Leave()
		<-over // the match may have ended meanwhile
		return nil
	case err := <-over:
		return errors.Join(errors.New("no frame has come through nginx"), err)
	}
}

// Players play through nginx as the manual sets it up.
func TestNginx(t *testing.T) {
	site := behindNginx(t, false)
	var place struct{ URL, Token string }
	within(t, "a seat is given", func() bool {
		status, text := request(t, "POST", site.url+"/v1/quickplay", "", "")
		return status == 200 && json.Unmarshal([]byte(text), &place) == nil
	})
	if place.URL != strings.Replace(site.url, "https", "wss", 1)+"/v1/play" {
		t.Errorf("players are sent to %s", place.URL)
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := playThroughNginx(ctx, place.URL, place.Token, 0); err != nil {
		t.Error(err)
	}
}

// crowdWait is what has become of one player of a crowd.
type crowdWait struct {
	listed, served time.Time // when the node first answered, and when it gave a place
	position       int       // the highest
	err            error
}

// run waits for a place on a connection of its own, and plays there.
func (w *crowdWait) run(ctx context.Context, url string, stay time.Duration) {
	transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	defer transport.CloseIdleConnections()
	server := client.Server{URL: url, HTTP: &http.Client{Transport: transport, Timeout: patience}}
	place, err := server.Quickplay(client.WithQueueStatus(ctx, func(s client.QueueStatus) {
		if w.position == 0 && s.Position > 0 {
			w.listed = time.Now()
		}
		w.position = max(w.position, s.Position)
	}), "tag")
	w.served, w.err = time.Now(), err
	if w.listed.IsZero() {
		w.listed = w.served
	}
	if err == nil {
		w.err = playThroughNginx(ctx, place.URL, place.Token, stay)
	}
}

// More players than Debian's nginx takes by default wait in line under a path. All get in, in their order, and nginx
// sees no failure.
func TestCrowdThroughNginx(t *testing.T) {
	if testing.Short() {
		t.Skip("sends a crowd through nginx: make test-long")
	}
	const (
		players        = 700
		every, stay    = 15 * time.Millisecond, 2 * time.Second
		earlier, later = 2 * time.Second, time.Second // by which a player who was passed came, and was served
	)
	site := behindNginx(t, true, "--max-players", "32")
	ctx, cancel := context.WithTimeout(t.Context(), 5*patience)
	defer cancel()
	crowd := make([]crowdWait, players)
	var all sync.WaitGroup
	for i := range crowd {
		all.Go(func() { crowd[i].run(ctx, site.url, stay) })
		time.Sleep(every)
	}
	all.Wait()

	var passers, longest int
	for i, w := range crowd {
		if w.err != nil {
			t.Fatalf("player %d is thrown out: %v", i, w.err)
		}
		if slices.ContainsFunc(crowd, func(x crowdWait) bool {
			return w.listed.Sub(x.listed) > earlier && x.served.Sub(w.served) > later
		}) {
			passers++
		}
		longest = max(longest, w.position)
	}
	if passers > players/100 || longest < 400 {
		t.Errorf("%d of %d players have passed an earlier one, in a line of up to %d", passers, players, longest)
	}
	log, err := os.ReadFile(site.accessLog)
	if err != nil {
		t.Fatal(err)
	}
	if failed := regexp.MustCompile(`(?m)^5\d\d .*/quickplay$`).FindAll(log, -1); len(failed) > 0 {
		t.Errorf("nginx has seen %d failures, such as %s", len(failed), failed[0])
	}
}
