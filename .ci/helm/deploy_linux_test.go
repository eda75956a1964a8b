package helm

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// A host is where one node runs. It keeps its addresses through a deploy.
type host struct {
	listen, gossip string
	env            []string // puts all listeners on loopback

	command func() *exec.Cmd
	stop    func(*exec.Cmd) // default: SIGTERM to the command, which has to exit with 0
	before  func()          // a step before its node is replaced; optional

	running *exec.Cmd
	log     func() string
}

var hosts atomic.Int32

// newHost has an address of its own, so that nothing takes its ports while its node is down.
func newHost(t *testing.T) *host {
	ip := fmt.Sprint("127.0.1.", 1+hosts.Add(1)%250)
	h := &host{}
	for h.listen == h.gossip {
		for _, address := range []*string{&h.listen, &h.gossip} {
			_, port, _ := net.SplitHostPort(freeAddress(t))
			*address = net.JoinHostPort(ip, port)
		}
	}
	h.env = []string{"OVERTIME_LISTEN=" + h.listen, "OVERTIME_ADMIN=127.0.0.1:0"}
	h.stop = func(c *exec.Cmd) {
		check(t, c.Process.Signal(syscall.SIGTERM))
		check(t, c.Wait())
	}
	return h
}

func (h *host) answers(path string) bool {
	client := http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	resp, err := client.Get("http://" + h.listen + path)
	return err == nil && resp.Body.Close() == nil && resp.StatusCode == http.StatusOK
}

func (h *host) start(t *testing.T) {
	h.running = h.command()
	h.log = start(t, h.running)
}

func (h *host) awaitGame(t *testing.T) {
	until(t, "the node is ready", func() bool {
		return strings.Contains(h.log(), "msg=serving") && h.answers("/readyz")
	})
	if !h.answers("/v1/types/mygame") {
		t.Fatal("the node does not have the game")
	}
}

// family returns a process and its descendants.
func family(pid int) []int {
	all := []int{pid}
	lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid))
	for _, list := range lists {
		text, _ := os.ReadFile(list) // the thread may have ended
		for word := range strings.FieldsSeq(string(text)) {
			child, _ := strconv.Atoi(word)
			all = append(all, family(child)...)
		}
	}
	return all
}

var frameLine = regexp.MustCompile(`(?m)^(\S+/\d+) (\d+)\n`)

// deploy replaces one node after the other, with a pause in between, while a player who has entered at url plays on.
func deploy(t *testing.T, url string, pause time.Duration, all ...*host) {
	for _, h := range all {
		h.start(t)
	}
	for _, h := range all {
		h.awaitGame(t)
	}
	player := start(t, exec.Command("node", "testdata/player.mjs", url))
	frames := func() [][]string { return frameLine.FindAllStringSubmatch(player(), -1) }
	plays := func() {
		before := len(frames())
		until(t, "the player gets a second of frames", func() bool { return len(frames()) > before+30 })
	}
	plays()
	for _, h := range all {
		time.Sleep(pause)
		if h.before != nil {
			h.before()
		}
		h.stop(h.running)
		old := h.log
		h.start(t)
		h.awaitGame(t)
		plays()
		if text := old(); !strings.Contains(text, "shutting down") || strings.Contains(text, "Warning") {
			t.Errorf("the old node has logged:\n%s", text)
		}
	}
	seen, last := frames(), 0
	for _, frame := range seen {
		tick, _ := strconv.Atoi(frame[2])
		if frame[1] != seen[0][1] || tick < last {
			t.Fatalf("after tick %d in seat %s, the player is at %s", last, seen[0][1], frame[0])
		}
		last = tick
	}
}
