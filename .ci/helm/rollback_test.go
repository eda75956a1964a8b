package helm

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// release is an installation of the chart in a namespace of its own. Nothing serves metrics, so a test scales it in
// place of the autoscaler, through the same subresource.
type release struct {
	t                *testing.T
	kubeconfig, helm string
}

func newRelease(t *testing.T, kubeconfig, helm string) release {
	config, err := os.ReadFile(kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	namespace := strings.ToLower(strings.ReplaceAll(t.Name(), "/", "-"))
	r := release{t, write(t, filepath.Join(filepath.Dir(kubeconfig), namespace), config), helm}
	r.run("kubectl", "create", "namespace", namespace)
	r.run("kubectl", "config", "set-context", "--current", "--namespace", namespace)
	return r
}

func (r release) run(program string, args ...string) string {
	r.t.Helper()
	return string(output(r.t, command(r.t, r.kubeconfig, program, args...)))
}

// deploy returns the notes.
func (r release) deploy(chart, tag, autoscaling string) string {
	r.t.Helper()
	return r.run(r.helm, "upgrade", "-i", "mygame", chart,
		"--set", "image.repository=mygame,image.tag="+tag+",autoscaling.enabled="+autoscaling)
}

func (r release) scale(pods string) {
	r.run("kubectl", "scale", "statefulset", "mygame", "--replicas", pods)
}

func (r release) want(pods, tag, when string) {
	r.t.Helper()
	got := r.run("kubectl", "get", "statefulset", "mygame", "-o",
		"jsonpath={.spec.replicas} {.spec.template.spec.containers[0].image}")
	if want := pods + " mygame:" + tag; got != want {
		r.t.Fatalf("%s: the pods are %s, want %s", when, got, want)
	}
}

const noRollback = "Do not use helm rollback yet"

// rollBack continues a release whose first revision has the tag a.
func (r release) rollBack() {
	r.t.Helper()
	r.deploy(chart, "b", "true")
	r.scale("10")
	notes := r.deploy(chart, "c", "true")
	if strings.Contains(notes, noRollback) || !strings.Contains(notes, "must not cross a change of autoscaling") {
		r.t.Errorf("the notes should only warn of a change of autoscaling:\n%s", notes)
	}
	r.want("10", "c", "after an upgrade")
	r.run(r.helm, "rollback", "mygame")
	r.want("10", "b", "after a rollback")
	r.run(r.helm, "rollback", "mygame", "1")
	r.want("10", "a", "after a rollback to the first revision")
	r.deploy(chart, "d", "true")
	r.want("10", "d", "after an upgrade that follows a rollback")
}

// convert upgrades a release whose revisions have a number of pods: first without the manual's step, then with it.
func (r release) convert(pods string) {
	r.t.Helper()
	identity := func() string {
		return r.run("kubectl", "get", "statefulset/mygame", "secret/mygame-keys", "-o",
			"jsonpath={.items[*].metadata.uid} {.items[*].data}")
	}
	before := identity()
	if notes := r.deploy(chart, "new", "true"); !strings.Contains(notes, noRollback) {
		r.t.Errorf("the notes do not warn:\n%s", notes)
	}
	r.want(pods, "new", "without the step")
	r.followManual()
	r.deploy(chart, "a", "true")
	r.want(pods, "a", "after the step")
	if identity() != before {
		r.t.Error("the step has replaced the StatefulSet or the keys")
	}
}

func (r release) followManual() {
	r.t.Helper()
	page, err := os.ReadFile("../../docs/operations/containers.md")
	step := regexp.MustCompile("(?s)### Roll back with autoscaling.*?```sh\n(.*?)```").FindSubmatch(page)
	if err != nil || step == nil {
		r.t.Fatalf("the manual has no step: %v", err)
	}
	c := command(r.t, r.kubeconfig, "sh", "-ec", string(step[1]))
	c.Env = append(c.Env, "PATH="+os.Getenv("PATH"))
	output(r.t, c)
}

// releasedChart returns a folder with the chart of v0.7.0.
func releasedChart(t *testing.T) string {
	dir := t.TempDir()
	archive := filepath.Join(dir, "chart.tar")
	output(t, exec.Command("git", "-C", "../..", "archive", "-o", archive, "4e77b4b4", "cluster/helm"))
	output(t, exec.Command("tar", "-C", dir, "-xf", archive))
	return filepath.Join(dir, "cluster/helm")
}

func testRollbacks(t *testing.T, kubeconfig, helm string) {
	t.Run("new", func(t *testing.T) {
		r := newRelease(t, kubeconfig, helm)
		r.deploy(chart, "a", "true")
		r.scale("3")
		r.rollBack()
	})
	t.Run("released", func(t *testing.T) {
		r, old := newRelease(t, kubeconfig, helm), releasedChart(t)
		r.deploy(old, "first", "true")
		r.scale("7")
		r.deploy(old, "second", "true")
		r.followManual()
		r.deploy(chart, "a", "true")
		r.want("7", "a", "after the step")
		r.rollBack()
	})
	t.Run("released-step-later", func(t *testing.T) {
		r, old := newRelease(t, kubeconfig, helm), releasedChart(t)
		r.deploy(old, "first", "true")
		r.scale("7")
		r.deploy(old, "second", "true")
		r.convert("7")
		r.rollBack()
	})
	t.Run("autoscaling-later", func(t *testing.T) {
		r := newRelease(t, kubeconfig, helm)
		r.deploy(chart, "first", "false")
		r.convert("3")
		r.rollBack()
	})
}
