package results

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

func (c *Webhook) validate(data string) error {
	if c.URL == "" {
		return nil
	}
	u, err := url.Parse(c.URL)
	switch {
	case err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || strings.HasSuffix(u.Host, ":") || u.User != nil:
		// which is not repeated here: it may hold a secret
		return errors.New("the URL must begin with http:// or https://, and have a host and no password")
	case strings.ContainsAny(c.URL, " \t\n") || strings.Contains(u.Host+u.Path, ",http"):
		return errors.New("the URL must not contain spaces")
	case address.CheckPort(u.Port()) != nil:
		return fmt.Errorf("the URL: %w", address.CheckPort(u.Port()))
	case data == "":
		return errors.New("--data is required, to keep results until they are delivered")
	case c.SecretFile == "":
		return errors.New("--webhook-secret-file is required")
	case c.AtOnce < 0 || c.AtOnce > 4:
		return fmt.Errorf("concurrency is %d, must be 1 to 4", c.AtOnce)
	}
	return nil
}

const (
	webhookDir   = "webhook"       // in Config.Dir
	webhookGrace = 2 * time.Second // for what can be delivered when the node stops
	maxHeld      = 64 << 20        // bytes of deliveries in memory while the disk fails
)

// webhook delivers results. A nil *webhook delivers nothing.
type webhook struct {
	// static
	cfg    Webhook
	client *http.Client
	spool  *disk.Spool // locks itself
	log    *slog.Logger
	life   context.Context // of the attempts
	end    context.CancelFunc
	wake   chan struct{} // room for one
	stop   chan struct{}
	over   chan struct{} // closed when its goroutines have ended

	once  sync.Once // closes stop
	store *Store    // whose results it delivers; nil in tests of the webhook alone

	delivered, attempts, dropped atomic.Uint64
	signer                       atomic.Pointer[signer]

	mu       sync.Mutex // guards the following
	seq      uint64     // of the last result
	list     deliveries
	also     map[uint64]copyOf  // by number: which result this is and who keeps it too, where that is known
	failures map[string]uint64  // by reason
	failing  map[uint64]Failing // by number
	troubles troubles
}

// copyOf says where a result is besides.
type copyOf struct {
	subject
	node  string // "": nowhere
	event string // instead of the others: the match of an event or a report

	report bool

	settled func() // called when an event has been delivered or given up; may be nil
}

func (x copyOf) settle() {
	if x.settled != nil {
		x.settled()
	}
}

// openWebhook goes on with what an earlier process has not delivered. It returns nil where there is no webhook.
func openWebhook(cfg Webhook, data string, store *Store, log *slog.Logger) (*webhook, error) {
	if err := cfg.validate(data); err != nil || cfg.URL == "" {
		return nil, err
	}
	signer, err := readSigner(cfg.SecretFile)
	if err != nil {
		return nil, err
	}
	files, left, err := openSpool(filepath.Join(data, webhookDir), log)
	if err != nil {
		return nil, err
	}
	w := &webhook{
		cfg: cfg, spool: files, log: log, store: store, also: map[uint64]copyOf{}, failures: map[string]uint64{}, failing: map[uint64]Failing{},
		wake: make(chan struct{}, 1), stop: make(chan struct{}), over: make(chan struct{}),
		list: deliveries{rand: rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64())), limit: cmp.Or(cfg.AtOnce, 2), most: maxWaiting},
	}
	w.signer.Store(signer)
	if w.cfg.Transport == nil {
		w.cfg.Transport = http.DefaultTransport.(*http.Transport).Clone() // whose idle connections are ours to close
	}
	w.client = &http.Client{
		Transport:     w.cfg.Transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }, // see post
	}
	w.life, w.end = context.WithCancel(context.Background())
	for _, name := range left {
		if seq, err := strconv.ParseUint(name, 16, 64); err == nil && seq > 0 {
			w.seq = max(w.seq, seq)
			w.evict(w.list.add(time.Now(), seq))
			w.read(seq) // to know the reports
		}
	}
	go w.run()
	return w, nil
}

// openSpool opens the folder of the pending deliveries, and returns their names.
func openSpool(dir string, log *slog.Logger) (*disk.Spool, []string, error) {
	if err := disk.MakeFolder(dir); err != nil && !disk.Full(err) {
		return nil, nil, err
	}
	return disk.OpenSpool(disk.SpoolConfig{Dir: dir, MaxHeld: maxHeld, Report: func(err error) {
		if err != nil {
			log.Error("cannot write the webhook queue to disk: keeping it in memory", "err", err)
		} else {
			log.Info("webhook queue is being written to disk again")
		}
	}})
}

// spoolName returns the name of a delivery in the spool.
func spoolName(seq uint64) string { return fmt.Sprintf("%016x", seq) }

// add keeps a result until it is delivered, unless it is kept already. backup is another node that keeps it too; "": none. It is called
// by a goroutine that may wait for the disk.
func (w *webhook) add(m Result, backup string) {
	if w == nil || w.has(subjectOf(m)) {
		return
	}
	body, err := json.Marshal(newDocument(m.stored()))
	if err != nil {
		w.dropped.Add(1)
		w.log.Error("result dropped: it will not be delivered to the webhook", "match", m.ID, "err", err)
		return
	}
	w.enqueue(body, copyOf{subject: subjectOf(m), node: backup})
}

// enqueue puts a result, an event or a report into the spool.
func (w *webhook) enqueue(body []byte, x copyOf) {
	w.mu.Lock()
	w.seq++
	seq := w.seq
	w.mu.Unlock()
	w.spool.Put(spoolName(seq), body)
	if err := w.spool.Commit(spoolName(seq)); errors.Is(err, disk.ErrSpoolFull) {
		w.dropped.Add(1)
		w.log.Error("result dropped: it will not be delivered to the webhook",
			"match", cmp.Or(x.match, x.event), "err", err)
		x.settle()
		return
	}
	w.mu.Lock()
	w.also[seq] = x
	report := w.makeRoomLocked()
	gone := w.list.add(time.Now(), seq)
	w.mu.Unlock()
	if report != 0 {
		w.dropReport()
		w.forget(report)
	}
	w.evict(gone)
	w.signal()
}

// save writes the deliveries that the disk did not take before. It returns how many are still in memory only, and why.
func (w *webhook) save() (left int, err error) {
	if w == nil {
		return 0, nil
	}
	return w.spool.Retry()
}

// evict gives a result up for which there is no room; 0 is none.
func (w *webhook) evict(seq uint64) {
	if seq == 0 {
		return
	}
	w.dropped.Add(1)
	w.log.Error("webhook queue is full: dropping the oldest result", "most", maxWaiting)
	w.forget(seq)
}

// forget ends the care for a result, here and where it is besides.
func (w *webhook) forget(seq uint64) {
	w.mu.Lock()
	x := w.also[seq]
	delete(w.also, seq)
	delete(w.failing, seq)
	w.mu.Unlock()
	w.release(x)
	x.settle()
	w.spool.Remove(spoolName(seq))
	if err := w.spool.Commit(spoolName(seq)); err != nil {
		// it will be delivered again after a restart
		w.log.Error("cannot remove a delivered result from the queue: it may be delivered again", "err", err)
	}
}

func (w *webhook) signal() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// run starts every delivery at its time. When the node stops, what is due is still tried.
func (w *webhook) run() {
	defer close(w.over)
	var attempts sync.WaitGroup
	defer attempts.Wait()
	timer := time.NewTimer(0)
	defer timer.Stop()
	stop := w.stop
	for w.life.Err() == nil {
		w.mu.Lock()
		x, after := w.list.next(time.Now())
		idle := x == nil && w.list.flying == 0
		w.mu.Unlock()
		if x != nil {
			attempts.Go(func() { w.try(x) })
			continue
		}
		if stop == nil && idle {
			return
		}
		timer.Stop()
		if after > 0 {
			timer.Reset(after)
		}
		select {
		case <-w.wake:
		case <-timer.C:
		case <-stop:
			stop = nil
		case <-w.life.Done():
			return
		}
	}
}

// try delivers a result once.
func (w *webhook) try(x *delivery) {
	if w.withdrawn(x.seq) {
		w.forget(x.seq)
		w.mu.Lock()
		w.list.withdraw()
		w.mu.Unlock()
		w.signal()
		return
	}
	a := w.attempt(x)
	if a.outcome == delivered {
		w.delivered.Add(1)
		w.forget(x.seq)
	} else if w.life.Err() == nil { // else this node stops, which is not the receiver's fault
		w.attempts.Add(1)
	}
	match := ""
	if a.outcome != delivered {
		match = w.matchOf(x.seq)
	}
	now := time.Now()
	w.mu.Lock()
	was := w.list.open()
	w.list.done(now, x, a.outcome, a.wait)
	is := w.list.open()
	say := false
	if a.outcome != delivered && w.life.Err() == nil {
		w.failures[a.reason]++
		say = w.troubles.news(now, a.reason)
		w.failing[x.seq] = Failing{match, x.tries, a.text, x.due}
	}
	tries, next := x.tries, x.due.Sub(now)
	w.mu.Unlock()
	if say {
		w.log.Warn("webhook delivery failed", "match", match, "reason", a.text, "tries", tries,
			"again_in", next.Round(time.Second))
	}
	switch {
	case is && !was:
		w.log.Warn("webhook receiver is failing: deliveries paused", "answers", false, "pending", w.counters().Pending)
	case was && !is:
		w.log.Info("webhook receiver has recovered", "answers", true, "pending", w.counters().Pending)
	}
	w.signal()
}

// withdrawn reports whether a delivery says lost, and the real result has become known while it waited.
func (w *webhook) withdrawn(seq uint64) bool {
	w.mu.Lock()
	x, known := w.also[seq]
	w.mu.Unlock()
	if w.store == nil || known && !x.lost {
		return false
	}
	m, ok := w.read(seq)
	return ok && w.store.withdrawn(m)
}

// close delivers what can be delivered within a grace and keeps the rest on disk. It may be called again.
func (w *webhook) close() {
	if w == nil {
		return
	}
	w.once.Do(func() { close(w.stop) })
	select {
	case <-w.over:
	case <-time.After(webhookGrace):
	}
	w.end()
	<-w.over
	w.client.CloseIdleConnections()
}

func (w *webhook) counters() *vocab.WebhookCounters {
	if w == nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return &vocab.WebhookCounters{
		Pending: w.list.pending(), Open: w.list.open(),
		Delivered: w.delivered.Load(), Attempts: w.attempts.Load(), Dropped: w.dropped.Load(),
	}
}

// reasons returns how many deliveries failed, by reason.
func (w *webhook) reasons() map[string]uint64 {
	if w == nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return maps.Clone(w.failures)
}

// has says whether a result waits here, as far as that is known: of those of an earlier process it is not.
func (w *webhook) has(what subject) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, x := range w.also {
		if x.subject == what {
			return true
		}
	}
	return false
}

// unreplicated returns the numbers of some results that wait and that no other node which lives keeps.
func (w *webhook) unreplicated(alive func(node string) bool, most int) (list []uint64) {
	if w == nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, x := range w.list.wait {
		if c := w.also[x.seq]; c.event == "" && (c.node == "" || !alive(c.node)) && len(list) < most {
			list = append(list, x.seq)
		}
	}
	return list
}

// read returns a result that waits.
func (w *webhook) read(seq uint64) (m Result, ok bool) {
	body, err := w.spool.Get(spoolName(seq))
	if x := eventOf(body); x.event != "" { // of an earlier process
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.list.holds(seq) {
			w.also[seq] = x
		}
		return Result{Match: vocab.Match{ID: x.event}}, false
	}
	ok = err == nil && json.Unmarshal(body, &m) == nil && m.ID != ""
	return m, ok
}

// replicated notes that a node keeps a result too; "": none could.
func (w *webhook) replicated(seq uint64, what subject, node string) {
	w.mu.Lock()
	waits := w.list.holds(seq)
	if waits {
		w.also[seq] = copyOf{subject: what, node: node}
	}
	w.mu.Unlock()
	if !waits {
		w.release(copyOf{subject: what, node: node})
	}
}

// cancel gives up results that another node has delivered, unless they are just on their way.
func (w *webhook) cancel(ids []string) {
	if w == nil {
		return
	}
	var gone []uint64
	w.mu.Lock()
	for seq, x := range w.also {
		if slices.Contains(ids, x.id()) && w.list.take(seq) {
			gone = append(gone, seq)
		}
	}
	w.mu.Unlock()
	for _, seq := range gone {
		w.forget(seq)
	}
}

// release lets the backup node of a result forget it.
func (w *webhook) release(x copyOf) {
	if x.node != "" && w.store != nil {
		w.store.release(x.node, x.subject)
	}
}
