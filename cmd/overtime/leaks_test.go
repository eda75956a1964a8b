package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cmd/overtime/internal/scripted"
	"github.com/overtime-server/overtime/netcode/client"
)

// The search for leaks plays the games in testdata/leaks, which put a marker into each kind of hidden place. It keeps
// all that each viewer can get, and then checks who has got which marker. The viewers are:
//
//   - ann and amy, who are a team, and their opponent bob, all in ann's private room;
//   - sue, who knows its code and watches;
//   - fan, who has a link to the public viewpoint of its replay;
//   - stan, a stranger, who has a public room, and plays in the world to which ann travels.

const leaksDir = "testdata/leaks"

// A marker names its place, the tag of its field, and its owner.
type marker struct{ place, tag, owner string }

func (m marker) String() string { return m.place + "-" + m.tag + "-" + m.owner }

// roomCode stands for the code of ann's room, also within the match's id.
var roomCode = marker{"code", "all", "ann"}

var (
	fieldTags = []string{"none", "own", "team", "all"}
	seatNames = []string{"ann", "amy", "bob", "stan"}
)

// mayGet reports whether a viewer may get a marker.
func mayGet(viewer string, m marker) bool {
	own, teammate := viewer == m.owner, viewer[0] == m.owner[0] && slices.Contains(seatNames, viewer)
	beside := own || viewer != "stan" && m.owner != "stan" // in the owner's first match
	byTag := map[string]bool{"own": own, "team": teammate, "all": true}[m.tag]
	switch m.place {
	case "state", "number", "save", "chest":
		return byTag && (beside || viewer == "ann" || m.owner == "ann")
	case "toall", "round", "result":
		return m.tag == "all" && (beside || viewer == "ann")
	case "settings":
		return m.tag == "all" && (beside || m.owner == "stan")
	case "listing":
		return m.tag == "all"
	case "toteam":
		return byTag && teammate && m.tag != "own"
	case "toown", "reply", "refusal":
		return byTag && own
	case "code":
		return beside && viewer != "fan"
	}
	return false
}

// mustGet returns by source the markers that a viewer has to get, so that the search cannot pass by reading nothing.
func mustGet(viewer string) map[string][]marker {
	allowed := func(places string, owners ...string) (list []marker) {
		for place := range strings.FieldsSeq(places) {
			for _, owner := range owners {
				for _, tag := range fieldTags {
					if m := (marker{place, tag, owner}); mayGet(viewer, m) {
						list = append(list, m)
					}
				}
			}
		}
		return list
	}
	const ongoing = "state number save chest toall toteam toown"
	inRoom := slices.Concat(allowed(ongoing, "ann", "amy", "bob"), allowed("round", "amy"))
	must := map[string][]marker{"GET /v1/rooms": allowed("settings listing", "stan")}
	switch viewer {
	case "stan":
		must[frames] = slices.Concat(allowed(ongoing, "stan"), allowed("state number save chest", "ann"))
	case "fan":
		must[segmentRoute] = slices.Concat(inRoom, allowed("result", "bob"))
	default:
		must[frames] = slices.Concat(inRoom, allowed("settings", "ann"), []marker{roomCode})
	}
	if slices.Contains(seatNames, viewer) {
		must[frames] = slices.Concat(must[frames], allowed("reply", viewer), []marker{{"refusal", "own", viewer}})
		must["GET /v1/me"] = allowed("save chest", viewer)
		must[segmentRoute] = allowed(ongoing, viewer)
	}
	if viewer == "amy" || viewer == "bob" {
		must[frames] = append(must[frames], allowed("result", "bob")...)
		must["GET /v1/me/results"] = append(allowed("result", "bob"), roomCode)
	}
	return must
}

func TestNoSecretGetsOutInGo(t *testing.T) {
	store := leaksStore(t)
	rules := t.TempDir()
	runIn(t, ".", exitDone, "vault", "page", "--out", rules, "./"+leaksDir)
	exe := filepath.Join(t.TempDir(), "leaks.exe")
	newShell(t).run(".", "go", "build", "-o", exe, "./"+leaksDir+"/program")
	searchForLeaks(t, store, exe, "--rules", rules)
}

func TestNoSecretGetsOutInTypeScript(t *testing.T) {
	store := leaksStore(t)
	dir := guessFolder(t)
	for _, file := range []string{"game.ts", "server.ts", "page/index.html"} {
		putFiles(t, dir, file, readFile(t, leaksDir, file))
	}
	// The module is the same for all games, and nothing runs it here.
	putFiles(t, dir, "node_modules/overtime/"+scripted.ModuleFile, "\x00asm\x01\x00\x00\x00")
	runIn(t, dir, exitDone, "dist", "build")
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	searchForLeaks(t, store, exe, filepath.Join(dir, "dist"))
}

func leaksStore(t *testing.T) string {
	if testing.Short() {
		t.Skip("runs a cluster of processes: make test-long")
	}
	return newSchema(t)
}

// searchForLeaks runs three nodes of a program, with further arguments.
func searchForLeaks(t *testing.T, store, exe string, args ...string) {
	s := newLeakSearch(t)
	dir := t.TempDir()
	putFiles(t, dir, "players.json", `{"queues": {"crowd": {}}}`,
		"queues.json", `{"queues": {"crowd": {"game": "vault", "size": 6}}}`)
	s.adjust = func(i int, cmd *exec.Cmd) {
		cmd.Args = append(cmd.Args, args...)
		cmd.Args = append(cmd.Args, "--store", store, "--data", filepath.Join(dir, fmt.Sprint("data", i)),
			"--players", filepath.Join(dir, "players.json"), "--queues", filepath.Join(dir, "queues.json"),
			"--reserved-cores", "2", "--seat-hold", "1h")
	}
	for i := range s.nodes {
		s.start(i, exe)
	}
	s.settle()

	hidden := s.play()
	for _, v := range s.viewers {
		s.callRoutes(v, true)
	}
	s.checkRoutes()
	for _, v := range s.viewers {
		got := v.markers(s.code)
		for _, source := range slices.Sorted(maps.Keys(got)) {
			for m := range got[source] {
				if !mayGet(v.name, m) {
					t.Errorf("%s gets %s from %s", v.name, m, source)
				}
			}
		}
		for _, missing := range s.missing(v) {
			t.Errorf("%s does not get %s", v.name, missing)
		}
	}
	for text := range strings.FieldsSeq(`state-none-ann number-none-ann save-none-ann chest-none-ann settings-none-ann
		timer-all-ann transfer-all-ann log-none-ann panic-none-ann`) {
		if !slices.ContainsFunc(findMarkers(hidden, s.code), func(m marker) bool { return m.String() == text }) {
			t.Errorf("the server never has %s", text)
		}
	}
	if text := string(hidden); !strings.Contains(text, "ZQOPTIONS-NONE-BOBQZ") || strings.Contains(text, "zqoptions") {
		t.Error("options must reach the game, and neither the log nor the admin API")
	}
}

// brings returns the body of a request with some members, and with options. The game keeps those in capitals.
func (v *viewer) brings(members string) string {
	return fmt.Sprintf(`{%s,"options":{"word":"zqoptions-none-%sqz"}}`, members, v.name)
}

// play goes through a failover, a round's end, a transfer and the match's end. It returns what only the server knows.
func (s *leakSearch) play() (hidden []byte) {
	ann, amy := s.guest("ann"), s.guest("amy")
	bob, stan := s.guest("bob"), s.guest("stan")
	sue, fan := s.guest("sue"), s.guest("fan")
	room := s.place(ann, "POST /v1/rooms", ann.brings(`"game":"vault","settings":{"host":"ann"}`))
	s.code, s.matches = room.Code, []string{room.Match}
	byCode := fmt.Sprintf(`"code":%q`, s.code)
	ann.connect(room)
	amy.connect(s.place(amy, "POST /v1/join", amy.brings(byCode)))
	bob.connect(s.place(bob, "POST /v1/join", bob.brings(byCode)))
	sue.connect(s.place(sue, "POST /v1/watch", sue.brings(byCode)))
	hall := s.place(stan, "POST /v1/enter", stan.brings(`"game":"hall","match_name":"hall"`))
	stan.connect(hall)
	s.matches = append(s.matches, hall.Match)
	within(s.T, "a link for the public", func() bool {
		url := "http://" + s.alive().admin + "/v1/matches/" + room.Match + "/replay"
		return ask("POST", url, `{"viewpoints":["public"]}`, &fan.link) == http.StatusOK
	})

	players := []*viewer{ann, amy, bob, stan}
	act := func() {
		for _, v := range players {
			for _, command := range []string{"speak {}", "regret {}", "crash {}", `open "sesame"`, "speak 5", "no {}"} {
				v.call(command)
			}
		}
		sue.call("speak {}")
	}
	act()
	for command, want := range map[string]string{
		`open "zqcommand-none-gameqz"`: `"value":null`, `guess "zqrequest-none-gameqz"`: `"value":true`,
	} {
		if reply := ann.call(command); !strings.Contains(reply, want) {
			s.Errorf("the game does not know the marker in %s: %s", command, reply)
		}
	}

	s.settle()
	owner, _ := whose(s.T, s.nodes, room.Match)
	s.kill(slices.Index(s.nodes, owner))
	act()
	s.openPublicRoom()
	for _, v := range s.viewers {
		s.callRoutes(v, false)
	}
	hidden = s.audit(room.Match)
	for _, path := range []string{"/v1/matches", "/v1/matches/" + room.Match, "/v1/problems"} {
		_, shown := get(s.T, "http://"+s.alive().admin+path)
		hidden = append(hidden, shown...)
	}
	for _, path := range []string{"/private/online", "/private/presence?id=" + ann.id} {
		within(s.T, path+" has the room", func() bool {
			_, list := get(s.T, "http://"+s.alive().player+path)
			return strings.Contains(list, room.Match)
		})
	}

	amy.call("end {}")
	within(s.T, "the next round", func() bool { return !strings.Contains(bob.call("speak {}"), `"error"`) })
	act()
	ann.call("travel {}")
	within(s.T, "ann arrives", func() bool { return ann.welcomedTo(hall.Match) })
	stan.call("speak {}")
	bob.call("finish {}")
	for _, v := range s.viewers {
		s.callRoutes(v, false)
	}
	s.await(func() bool { // saves, results and replays are stored after a while
		i := slices.IndexFunc(s.viewers, func(v *viewer) bool { return len(s.missing(v)) > 0 })
		if i >= 0 {
			s.callRoutes(s.viewers[i], false)
		}
		return i < 0
	})

	hidden = append(hidden, s.audit(hall.Match)...)
	for _, n := range s.nodes {
		hidden = append(hidden, n.log.String()...)
	}
	_, saves := get(s.T, "http://"+s.alive().admin+"/v1/players/"+ann.id)
	return append(hidden, saves...)
}

// openPublicRoom has a further guest open one in stan's name, whose own save is in use.
func (s *leakSearch) openPublicRoom() {
	host := s.newViewer("stan")
	body := host.brings(`"game":"vault","public":true,"settings":{"host":"stan"}`)
	host.connect(s.place(host, "POST /v1/rooms", body))
}

// audit asks a match for its hidden markers, as a spectator who is no viewer.
func (s *leakSearch) audit(match string) []byte {
	auditor := s.newViewer("auditor")
	auditor.connect(s.place(auditor, "POST /v1/watch", fmt.Sprintf(`{"match_id":%q}`, match)))
	return []byte(auditor.call("audit {}"))
}

// missing describes what a viewer must get, and has not got so far.
func (s *leakSearch) missing(v *viewer) (list []string) {
	got := v.markers(s.code)
	for source, markers := range mustGet(v.name) {
		for _, m := range markers {
			if !got[source][m] {
				list = append(list, fmt.Sprint(m, " from ", source))
			}
		}
	}
	return list
}

// place repeats a call until it returns a place.
func (s *leakSearch) place(v *viewer, route, body string) (p client.Place) {
	s.Helper()
	_, path, _ := strings.Cut(route, " ")
	var answer []byte
	if !s.await(func() bool {
		var status int
		status, answer = s.request(v, route, path, body)
		return status/100 == 2 && json.Unmarshal(answer, &p) == nil
	}) {
		s.Fatalf("%s of %s: %s", route, v.name, answer)
	}
	v.match, v.code = p.Match, p.Code
	return p
}
