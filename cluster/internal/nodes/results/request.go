package results

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// document is a delivery: what the receiver gets, and in the spool what is kept beside it.
type document struct {
	DeliveryID string `json:"id"` // the same in every repeat
	Result
}

// subject is what a delivery is about. A match ends once, so two nodes that both believe to have ended it repeat each
// other. But lost is a subject of its own, or a receiver that drops repeats would drop the real result after it.
type subject struct {
	match string
	lost  bool
}

func subjectOf(m Result) subject { return subject{m.ID, m.Rank().Lost()} }

// id returns the id of the delivery.
func (s subject) id() string {
	if s.lost {
		return "lost-" + s.match
	}
	return "result-" + s.match
}

func newDocument(m Result) document {
	m.Ending = nil
	return document{subjectOf(m).id(), m}
}

// outgoing returns the id of a document in the spool, and the body that the receiver gets.
func outgoing(stored []byte) (id string, body []byte, err error) {
	var d document
	if err := json.Unmarshal(stored, &d); err != nil {
		return "", nil, err
	}
	if d.Key == nil {
		return d.DeliveryID, stored, nil // there is nothing to leave out
	}
	d.Key, d.Spec = nil, nil
	body, err = json.Marshal(d)
	return d.DeliveryID, body, err
}

const (
	attemptTime  = 30 * time.Second // for a first delivery; doubled after each that took longer
	maxAttempt   = 5 * time.Minute
	maxRedirects = 3
)

// answer is what became of a request.
type answer struct {
	outcome
	wait   time.Duration // for which the receiver wants to be left alone
	reason string        // of a failure, for metrics: a status, or one of a few words
	text   string        // of a failure, for people
}

// attempt sends a result once.
func (w *webhook) attempt(x *delivery) answer {
	var id string
	body, err := w.spool.Get(spoolName(x.seq))
	if err == nil {
		id, body, err = outgoing(body)
	}
	if err != nil {
		return answer{outcome: refused, reason: "unreadable", text: "cannot read the result: " + err.Error()}
	}
	limit := min(attemptTime<<min(x.slow, 8), maxAttempt)
	ctx, cancel := context.WithTimeout(w.life, limit)
	defer cancel()
	a, err := w.post(ctx, id, body)
	switch {
	case err == nil:
		return a
	case errors.Is(err, context.DeadlineExceeded):
		x.slow++
		return answer{outcome: failed, reason: "timeout", text: fmt.Sprintf("no response within %v", limit)}
	}
	reason, text := explain(err)
	return answer{outcome: failed, reason: reason, text: text}
}

// post sends a body, and follows redirects within the same host.
func (w *webhook) post(ctx context.Context, id string, body []byte) (answer, error) {
	to := w.cfg.URL
	for hops := 0; ; hops++ {
		r, err := http.NewRequestWithContext(ctx, http.MethodPost, to, bytes.NewReader(body))
		if err != nil {
			return answer{}, err
		}
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("User-Agent", "overtime")
		w.signer.Load().setHeaders(r.Header, id, time.Now(), body)
		a, err := w.client.Do(r)
		if err != nil {
			return answer{}, err
		}
		_, _ = io.Copy(io.Discard, io.LimitReader(a.Body, 64<<10)) // so that the connection can be used again
		_ = a.Body.Close()
		next, err := a.Location()
		if err != nil || !moved(a.StatusCode) {
			return judge(a, time.Now()), nil
		}
		if hops >= maxRedirects {
			return answer{outcome: refused, reason: strconv.Itoa(a.StatusCode),
				text: fmt.Sprintf("too many redirects (%s), the last one to %s", a.Status, next.Path)}, nil
		}
		if !sameReceiver(r.URL, next) {
			text := fmt.Sprintf("%s to %s://%s, which is not followed: set --webhook to that URL",
				a.Status, next.Scheme, next.Host)
			return answer{outcome: refused, reason: strconv.Itoa(a.StatusCode), text: text}, nil
		}
		to = next.String()
	}
}

// moved reports whether a status says that the same request is to be sent elsewhere. 303 says that it was taken, and what to read now.
func moved(status int) bool {
	switch status {
	case http.StatusMovedPermanently, http.StatusFound, http.StatusTemporaryRedirect, http.StatusPermanentRedirect:
		return true
	}
	return false
}

// sameReceiver reports whether results may follow a redirect: to another path, or to TLS, of the same host. Others could send them anywhere.
func sameReceiver(from, to *url.URL) bool {
	name := func(u *url.URL) string { return strings.TrimPrefix(strings.ToLower(u.Hostname()), "www.") }
	return name(from) == name(to) && (from.Scheme == to.Scheme && from.Port() == to.Port() || from.Scheme == "http" && to.Scheme == "https")
}

// judge says what a status means.
func judge(a *http.Response, now time.Time) answer {
	code := a.StatusCode
	if code >= 200 && code <= 299 {
		return answer{outcome: delivered}
	}
	v := answer{outcome: refused, reason: strconv.Itoa(code), text: strings.TrimSpace(strconv.Itoa(code) + " " + http.StatusText(code))}
	if code < 400 {
		v.text += ": only a status of 200 to 299 counts as delivered"
	}
	if code >= 500 || code == http.StatusTooManyRequests || code == http.StatusRequestTimeout {
		v.outcome = failed
	}
	v.wait = retryAfter(a.Header.Get("Retry-After"), now)
	return v
}

// retryAfter reads seconds or a date (RFC 9110, 10.2.3); 0 where it says neither, or the past.
func retryAfter(value string, now time.Time) time.Duration {
	if seconds, err := strconv.Atoi(strings.TrimSpace(value)); err == nil {
		return time.Duration(min(max(seconds, 0), 3600)) * time.Second
	}
	if at, err := http.ParseTime(value); err == nil {
		return max(0, at.Sub(now))
	}
	return 0
}

// explain says why there was no answer, without the URL: it may hold a secret.
func explain(err error) (reason, text string) {
	for u := (*url.Error)(nil); errors.As(err, &u); {
		err = u.Err
	}
	var (
		unknown x509.UnknownAuthorityError
		cert    *tls.CertificateVerificationError
		name    *net.DNSError
	)
	switch {
	case errors.As(err, &unknown):
		return "tls", err.Error() + " (unknown certificate authority: install CA certificates, or set SSL_CERT_FILE)"
	case errors.As(err, &cert):
		return "tls", err.Error()
	case errors.As(err, &name):
		return "dns", err.Error()
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return "connection", "the receiver closed the connection without a response"
	}
	return "connection", err.Error()
}

// troubles limits what the log says of failures: each reason once a minute, and no more than a few. The zero value is ready.
type troubles struct {
	since time.Time
	said  []string
}

const (
	troublesEvery = time.Minute
	maxTroubles   = 5
)

func (t *troubles) news(now time.Time, reason string) bool {
	if now.Sub(t.since) >= troublesEvery {
		t.since, t.said = now, nil
	}
	if len(t.said) >= maxTroubles || slices.Contains(t.said, reason) {
		return false
	}
	t.said = append(t.said, reason)
	return true
}
