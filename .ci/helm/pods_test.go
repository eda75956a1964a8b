package helm

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

const patience = 2 * time.Minute

func until(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !holds(); time.Sleep(200 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%s: not within %v", what, patience)
		}
	}
}

// freeAddress returns an address that is free for TCP and UDP.
func freeAddress(t *testing.T) string {
	t.Helper()
	for {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close() // until then, it is not handed out again
		if udp, err := net.ListenPacket("udp", l.Addr().String()); err == nil {
			udp.Close()
			return l.Addr().String()
		}
	}
}

// start runs a server until the test ends, and returns a function that reads its log.
func start(t *testing.T, c *exec.Cmd) (log func() string) {
	t.Helper()
	out, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	c.Stdout, c.Stderr = out, out
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	log = func() string { b, _ := os.ReadFile(out.Name()); return string(b) }
	t.Cleanup(func() {
		_ = c.Process.Kill()
		_ = c.Wait()
		if text := log(); t.Failed() {
			t.Logf("%s:\n%s", c.Path, text[max(0, len(text)-3000):])
		}
	})
	return log
}

// mount writes the volumes of a pod below root, as the kubelet would.
func mount(t *testing.T, objects map[string]object, root string) {
	spec := objects["StatefulSet mygame"].Spec.Template.Spec
	paths := map[string]string{}
	for _, m := range spec.Containers[0].VolumeMounts {
		paths[m.Name] = filepath.Join(root, m.MountPath)
		if m.SubPath != "" {
			t.Errorf("%s has a subPath, which the kubelet does not update", m.Name)
		}
	}
	for _, v := range spec.Volumes {
		secrets := []string{v.Secret.SecretName}
		for _, source := range v.Projected.Sources {
			secrets = append(secrets, source.Secret.Name)
			for name, text := range objects["ConfigMap "+source.ConfigMap.Name].Data {
				write(t, filepath.Join(paths[v.Name], name), []byte(text))
			}
		}
		for _, secret := range secrets {
			for name := range objects["Secret "+secret].Data {
				write(t, filepath.Join(paths[v.Name], name), entry(t, objects, reference{secret, name}))
			}
		}
	}
}

// entry returns an entry of a Secret.
func entry(t *testing.T, objects map[string]object, r reference) []byte {
	t.Helper()
	data, err := base64.StdEncoding.DecodeString(objects["Secret "+r.Name].Data[r.Key])
	if err != nil || len(data) == 0 {
		t.Fatalf("secret %+v: %d bytes, %v", r, len(data), err)
	}
	return data
}

// addSecret stands for a Secret that the operator has made.
func addSecret(objects map[string]object, name, key, value string) {
	objects["Secret "+name] = object{Data: map[string]string{key: base64.StdEncoding.EncodeToString([]byte(value))}}
}

// Processes with the pods' arguments and volumes form a cluster, hand out the public address, accept the generated keys
// under the generated certificate, and stop cleanly. Only addresses and the root folder are replaced.
func TestPods(t *testing.T) {
	database := os.Getenv("TEST_POSTGRES_URL")
	if database == "" {
		t.Fatal("no TEST_POSTGRES_URL, and the pods' sign-in needs a store: run the test with .ci/postgres")
	}
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer receiver.Close()
	objects := render(t, append(variants(t)["full"], "--set", "podMonitor.enabled=true,webhookURL="+receiver.URL)...)
	addSecret(objects, "mygame-providers", "steam.key", "0123456789ABCDEF0123456789ABCDEF")
	addSecret(objects, "mygame-database", "uri", database)
	node := objects["StatefulSet mygame"].Spec.Template.Spec.Containers[0]
	program := filepath.Join(t.TempDir(), "mygame")
	output(t, exec.Command("go", "build", "-C", "../..", "-o", program, "./cmd/overtime"))
	file := filepath.Join(t.TempDir(), "operators.json")
	personal := output(t, exec.Command(program, "add-operator", "mona", "--role", "moderator", "--operators", file))
	operators, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	objects["ConfigMap mygame-operators"] = object{Data: map[string]string{"operators.json": string(operators)}}

	gossip := []string{freeAddress(t), freeAddress(t)}
	var pods []*exec.Cmd
	var logs []func() string
	var roots []string
	for _, own := range gossip {
		root := t.TempDir()
		roots = append(roots, root)
		mount(t, objects, root)
		local := strings.NewReplacer("=/", "="+root+"/", "0.0.0.0:7946", own, "0.0.0.0:8080", "127.0.0.1:0",
			"0.0.0.0:8081", "127.0.0.1:0", "mygame-nodes,mygame-0.mygame-nodes", strings.Join(gossip, ","))
		pod := exec.Command(program)
		for _, arg := range node.Args {
			pod.Args = append(pod.Args, local.Replace(arg))
		}
		pod.Env = []string{"OVERTIME_LINK=127.0.0.1:0"}
		for _, v := range node.Env {
			if r := v.ValueFrom.SecretKeyRef; r.Name != "" {
				v.Value = string(entry(t, objects, r))
			} else if v.ValueFrom.FieldRef.FieldPath == "spec.nodeName" {
				v.Value = "ip-10-0-1-7.eu-west-1.compute.internal"
			}
			pod.Env = append(pod.Env, v.Name+"="+v.Value)
		}
		pods, logs = append(pods, pod), append(logs, start(t, pod))
	}

	secret := func(name string) []byte {
		if name == "mona" {
			return bytes.TrimSpace(personal)
		}
		b, _ := base64.StdEncoding.DecodeString(objects["Secret mygame-keys"].Data[name]) // mount has checked it
		return b
	}
	scrape := objects["PodMonitor mygame"].Spec.Endpoints[0]
	trust := &tls.Config{RootCAs: x509.NewCertPool(), ServerName: scrape.TLS.ServerName}
	trust.RootCAs.AppendCertsFromPEM(entry(t, objects, scrape.TLS.CA.Secret))
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: trust, DisableKeepAlives: true}}
	call := func(method, url, key string) (int, []byte) {
		r, _ := http.NewRequest(method, url, strings.NewReader("{}"))
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Authorization", "Bearer "+string(secret(key)))
		resp, err := client.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		body, _ := io.ReadAll(resp.Body)
		return resp.StatusCode, body
	}
	for i, log := range logs {
		var urls []string
		until(t, "the pod serves", func() bool {
			urls = regexp.MustCompile(`players=(\S+) admin=(\S+) `).FindStringSubmatch(log())
			return urls != nil
		})
		if early, _, _ := strings.Cut(log(), urls[0]); strings.Contains(early, "level=WARN") {
			t.Errorf("the start warns: %s", early)
		}
		for _, p := range []probe{node.LivenessProbe, node.ReadinessProbe} {
			until(t, p.HTTPGet.Path, func() bool {
				status, _ := call("GET", urls[1]+p.HTTPGet.Path, "")
				return status == http.StatusOK
			})
		}
		if status, body := call("POST", urls[2]+"/v1/matches", "read"); status != http.StatusForbidden {
			t.Errorf("with the read-only key: %d %s", status, body)
		}
		gauge := objects["HorizontalPodAutoscaler mygame"].Spec.Metrics[0].Pods.Metric.Name
		_, metrics := call("GET", urls[2]+"/metrics", scrape.Authorization.Credentials.Key)
		if !strings.Contains(string(metrics), "\n"+gauge+" ") {
			t.Errorf("the scrape lacks %s: %.200s", gauge, metrics)
		}
		if _, nodes := call("GET", urls[2]+"/v1/nodes", "read"); !strings.Contains(string(nodes), `"zone":"ip-10`) {
			t.Errorf("no zone: %s", nodes)
		}
		var match struct{ URL string }
		until(t, "a match is created", func() bool {
			status, body := call("POST", urls[2]+"/v1/matches", "admin")
			return status == http.StatusCreated && json.Unmarshal(body, &match) == nil
		})
		if match.URL != "wss://play.example.com/v1/play" {
			t.Errorf("players are sent to %s", match.URL)
		}
		if status, body := call("GET", urls[2]+"/v1/nodes", "mona"); status != http.StatusOK {
			t.Errorf("with an operator's key: %d %s", status, body)
		}
		objects["ConfigMap mygame-operators"].Data["operators.json"] = `{"people": {}}`
		mount(t, objects, roots[i])
		until(t, "the running pod revokes the operator", func() bool {
			status, _ := call("GET", urls[2]+"/v1/nodes", "mona")
			return status == http.StatusUnauthorized
		})
	}
	for _, pod := range pods {
		_ = pod.Process.Signal(os.Interrupt)
		if err := pod.Wait(); err != nil {
			t.Errorf("stop: %v", err)
		}
	}
}
