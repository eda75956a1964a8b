package conformance

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cmd/overtime/internal/conformance/tavern"
	"github.com/overtime-server/overtime/cmd/overtime/internal/launch"
	"github.com/overtime-server/overtime/game"
)

// nodeVariable is the environment variable that makes a process a node of the suite. It holds a nodeConfig.
const nodeVariable = "CONFORMANCE_NODE"

// anyPort lets the system choose a port on loopback.
const anyPort = "127.0.0.1:0"

// setUpTimeout bounds each step of the suite's own set-up.
const setUpTimeout = 30 * time.Second

type nodeConfig struct {
	Secret    string // file; empty for a single node
	Join      []string
	Cert, Key string
	Vault     bool   // the game is the vault instead of the drill
	Every     int    // of the vault
	MinClient uint32 // of the drill, whose version is then one more
	Clock     bool   // of the drill
	Renames   bool   // of the drill
	Large     bool   // the drill has large payloads
	Tavern    bool   // the game is the tavern
	Change    string // of the tavern, in a later version

	MaxMatches int
}

func (nc nodeConfig) game() game.Def {
	if nc.Vault {
		return vault(nc.Every)
	}
	if nc.Change != "" {
		return tavern.Later(nc.Change)
	}
	if nc.Tavern {
		return tavern.Game()
	}
	def := drill()
	def.Clock, def.Renames = nc.Clock, nc.Renames
	def.LargePayloads = nc.Large
	if nc.MinClient > 0 {
		def.Version, def.MinClient = nc.MinClient+1, nc.MinClient
	}
	return def
}

// IsNode reports whether this process was started by the suite as one of its nodes.
func IsNode() bool { return os.Getenv(nodeVariable) != "" }

// ServeNode runs a node with a game of the suite until standard input closes, which it does when the suite ends.
func ServeNode() error {
	var nc nodeConfig
	if err := json.Unmarshal([]byte(os.Getenv(nodeVariable)), &nc); err != nil {
		return fmt.Errorf("%s: %w", nodeVariable, err)
	}
	cfg := cluster.Config{
		Games: []game.Def{nc.game()}, Listen: anyPort, Admin: anyPort, TLSCert: nc.Cert, TLSKey: nc.Key,
		EmptyAfter: time.Hour, MaxMatches: nc.MaxMatches, Log: slog.New(slog.NewTextHandler(os.Stderr, nil)),
	}
	if nc.Secret != "" {
		cfg.SecretFile, cfg.Join, cfg.Gossip, cfg.Link = nc.Secret, nc.Join, anyPort, anyPort
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		cancel()
	}()
	return cluster.Run(ctx, cfg)
}

// node is a server process.
type node struct {
	*launch.Node
	launch.Addresses
	down bool // killed or frozen
}

// playURL returns the node's WebSocket address.
func (n *node) playURL() string { return "ws" + strings.TrimPrefix(n.Players, "http") + "/v1/play" }

func (t *trial) startNode(nc nodeConfig) *node {
	encoded, err := json.Marshal(nc)
	t.must(err)
	cmd := exec.Command(t.cfg.Node[0], t.cfg.Node[1:]...)
	cmd.Env = append(os.Environ(), nodeVariable+"="+string(encoded))
	_, err = cmd.StdinPipe()
	t.must(err)
	started, err := launch.StartNode(cmd, nil)
	t.must(err)
	t.cleanup(func() { started.Stop(0) })
	ctx, cancel := context.WithTimeout(t.ctx, setUpTimeout)
	defer cancel()
	addresses, err := started.Await(ctx)
	t.must(err)
	return &node{Node: started, Addresses: addresses}
}

// rig is a match on real nodes.
type rig struct {
	t     *trial
	nodes []*node
	owner *node // that hosted the match at first
	match string
}

// single starts one node with a match.
func (t *trial) single(nc nodeConfig, seats int) *rig {
	r := &rig{t: t, nodes: []*node{t.startNode(nc)}}
	r.create(nc, seats)
	return r
}

// cluster starts three nodes with a match.
func (t *trial) cluster(nc nodeConfig) *rig {
	secret := make([]byte, 32)
	rand.Read(secret)
	nc.Secret = filepath.Join(t.tempDir(), "secret")
	t.must(os.WriteFile(nc.Secret, []byte(base64.StdEncoding.EncodeToString(secret)), 0o600))
	r := &rig{t: t}
	for range 3 {
		n := t.startNode(nc)
		r.nodes, nc.Join = append(r.nodes, n), append(nc.Join, n.Gossip)
	}
	for _, n := range r.nodes {
		r.retry(func() error {
			var list struct{ Nodes []struct{} }
			if err := r.request(n, "nodes", nil, &list); err != nil || len(list.Nodes) == len(r.nodes) {
				return err
			}
			return fmt.Errorf("only %d nodes have joined the cluster", len(list.Nodes))
		})
	}
	r.create(nc, 0)
	return r
}

func (r *rig) create(nc nodeConfig, seats int) {
	var created struct {
		Match string `json:"match_id"`
		URL   string
	}
	body := map[string]any{"game": nc.game().Name}
	if seats > 0 {
		body["seats"] = seats
	}
	r.admin("matches", body, &created)
	for _, n := range r.nodes {
		if n.playURL() == created.URL {
			r.match, r.owner = created.Match, n
			return
		}
	}
	r.t.must(fmt.Errorf("the match is at %s, which is none of the nodes", created.URL))
}

// retry calls f until it succeeds.
func (r *rig) retry(f func() error) {
	for deadline := time.Now().Add(setUpTimeout); ; r.t.pause(100 * time.Millisecond) {
		if err := f(); err == nil || time.Now().After(deadline) {
			r.t.must(err)
			return
		}
	}
}

// admin calls the admin API of a node that is up: with GET if body is nil, otherwise with POST.
func (r *rig) admin(path string, body, answer any) {
	for _, n := range r.nodes {
		if !n.down {
			r.retry(func() error { return r.request(n, path, body, answer) })
			return
		}
	}
}

func (r *rig) request(n *node, path string, body, answer any) error {
	ctx, cancel := context.WithTimeout(r.t.ctx, 5*time.Second)
	defer cancel()
	method, content := http.MethodGet, []byte(nil)
	if body != nil {
		method = http.MethodPost
		content, _ = json.Marshal(body) // maps of strings and numbers
	}
	req, err := http.NewRequestWithContext(ctx, method, n.Admin+"/v1/"+path, bytes.NewReader(content))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Close = true
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	content, err = io.ReadAll(resp.Body)
	switch {
	case err != nil:
		return err
	case resp.StatusCode >= http.StatusMultipleChoices:
		return fmt.Errorf("%s /v1/%s: %s: %s", method, path, resp.Status, bytes.TrimSpace(content))
	case answer == nil:
		return nil
	}
	return json.Unmarshal(content, answer)
}

// do posts to a route of the match.
func (r *rig) do(verb string, body map[string]any) { r.admin("matches/"+r.match+"/"+verb, body, nil) }

// order sends an order to the game.
func (r *rig) order(what string) { r.do("admin", map[string]any{"order": what}) }

func (r *rig) token(name string) string {
	var signed struct{ Tokens map[string]string }
	players := []map[string]any{{"id": name, "name": name}}
	r.admin("matches/"+r.match+"/tokens", map[string]any{"players": players}, &signed)
	return signed.Tokens[name]
}

// certificate writes a self-signed certificate for loopback, and its key.
func (t *trial) certificate() (certFile, keyFile string) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	t.must(err)
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "localhost"}, DNSNames: []string{"localhost"},
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotBefore:   time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour),
		KeyUsage:    x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}, BasicConstraintsValid: true, IsCA: true,
	}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	t.must(err)
	private, err := x509.MarshalPKCS8PrivateKey(key)
	t.must(err)
	dir := t.tempDir()
	certFile, keyFile = filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	t.must(os.WriteFile(certFile, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}), 0o600))
	t.must(os.WriteFile(keyFile, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}), 0o600))
	return certFile, keyFile
}
