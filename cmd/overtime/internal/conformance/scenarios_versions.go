package conformance

import (
	"fmt"
	"strings"

	"github.com/overtime-server/overtime/schema"
)

// versionScenarios check that a client states the version of the game that it was built for, and reports a refusal.
var versionScenarios = []Scenario{
	{Name: "outdated", About: "is told to update if it is too old, and otherwise plays", run: outdated},
	{Name: "outdated-resume", About: "states its version when it resumes after a deploy", run: outdatedResume},
}

const featureVersions = "versions"

// outdatedWithoutPage is what a client may say instead of the server's text, if it does not run in a browser.
var outdatedWithoutPage = strings.TrimSuffix(schema.OutdatedText, " or reload the page")

func (d *driver) awaitOutdated(cause string) {
	var e event
	d.t.await("the client did not end after "+cause, func() (ok bool) { e, ok = d.ended(); return ok })
	if !e.Outdated || e.Text != schema.OutdatedText && e.Text != outdatedWithoutPage {
		d.t.fail("after %s the status has outdated %t and the text %q, want true and the server's text",
			cause, e.Outdated, e.Text)
	}
	_ = d.process.Kill()
}

func outdated(t *trial) {
	const oldest = 3
	r := t.single(nodeConfig{MinClient: oldest}, 1)
	old := task{Feature: featureVersions, ClientVersion: oldest - 1, URL: r.owner.playURL(), Token: r.token("bob")}
	t.start(old).awaitOutdated("a refused hello")
	t.start(task{Feature: featureVersions, ClientVersion: oldest - 1, Server: r.owner.Players}).
		awaitOutdated("a refused quickplay")
	var list struct{ Matches []struct{} }
	if r.admin("matches", nil, &list); len(list.Matches) != 1 {
		t.must(fmt.Errorf("the node has %d matches after a refused quickplay, want 1", len(list.Matches)))
	}

	d := r.join(task{Feature: featureVersions, ClientVersion: oldest}) // the only seat is still free
	if got := d.await("welcome", 0, "the driver printed no welcome").GameVersion; got != oldest+1 {
		t.fail("the welcome's game version is %d, want %d", got, oldest+1)
	}
	_ = d.process.Kill()
	t.start(task{Feature: featureVersions, ClientVersion: oldest, Server: r.owner.Players}).
		awaitFrames(1, "the client does not state its version in quickplay and in the hello that follows")
}

func outdatedResume(t *trial) {
	const version = 70_000
	s := t.script()
	d := t.start(task{URL: s.home.url, Token: playerToken, Feature: featureVersions, ClientVersion: version})
	p := s.home.accept("the client did not connect and send a hello")
	playAgain(d, p, "a welcome")
	p.cut()
	next := s.home.accept("the client did not reconnect after its connection broke")
	if first, second := p.hello.ClientVersion, next.hello.ClientVersion; first != version || second != version {
		t.fail("the hellos have client_version %d and %d, want %d", first, second, version)
	}
	next.close(schema.CloseVersion, schema.OutdatedText)
	d.awaitOutdated("a refused resume")
}
