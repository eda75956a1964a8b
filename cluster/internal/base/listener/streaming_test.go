package listener

import (
	"bufio"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

// pipeListener accepts what is sent on it.
type pipeListener chan net.Conn

func (l pipeListener) Accept() (net.Conn, error) {
	if conn, open := <-l; open {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (l pipeListener) Close() error { close(l); return nil }
func (pipeListener) Addr() net.Addr { return &net.TCPAddr{} }

// request starts a route behind the time limits of the player listener, and sends it the headers of a request.
func request(t *testing.T, length int, route http.HandlerFunc) (net.Conn, *http.Server) {
	server := newServer(Streaming(route), slog.New(slog.DiscardHandler))
	server.WriteTimeout = answerTime
	conns := make(pipeListener)
	go server.Serve(conns)
	t.Cleanup(func() { server.Close() })
	client, accepted := net.Pipe()
	conns <- accepted
	fmt.Fprintf(client, "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n", length)
	return client, server
}

func responseBody(t *testing.T, client net.Conn) io.Reader {
	response, err := http.ReadResponse(bufio.NewReader(client), nil)
	if err != nil {
		t.Fatal(err)
	}
	return response.Body
}

func TestAnUploadIsLimitedByItsProgress(t *testing.T) {
	const parts = 200
	for name, x := range map[string]struct {
		part         int
		every, think time.Duration // of the client, and of the route before and after it reads
		whole        bool
	}{
		"steady":       {minUploadRate, time.Second, 0, true},
		"in bursts":    {64 << 10, longestPause - time.Second, 0, true},
		"a slow route": {minUploadRate, 0, time.Hour, true},
		"dripping":     {minUploadRate / 2, time.Second, 0, false},
		"stalled":      {64 << 10, longestPause + time.Second, 0, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			client, _ := request(t, parts*x.part, func(w http.ResponseWriter, r *http.Request) {
				time.Sleep(x.think)
				_, err := io.Copy(io.Discard, r.Body)
				r.Body.Read(nil) // after the end, this must set no deadline
				time.Sleep(x.think)
				fmt.Fprint(w, err == nil && r.Context().Err() == nil)
			})
			sent := make(chan struct{})
			go func() {
				defer close(sent)
				for range parts {
					client.Write(make([]byte, x.part))
					time.Sleep(x.every)
				}
			}()
			if got, _ := io.ReadAll(responseBody(t, client)); string(got) != fmt.Sprint(x.whole) {
				t.Errorf("%s: whole is %q", name, got)
			}
			<-sent
		})
	}
}

func TestAResponseIsLimitedByItsProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var cut time.Time
		client, _ := request(t, 0, func(w http.ResponseWriter, r *http.Request) {
			w.Write(make([]byte, 100*writePart))
			cut = time.Now()
		})
		body := responseBody(t, client)
		for range 50 {
			time.Sleep(answerTime / 3)
			if _, err := io.CopyN(io.Discard, body, writePart); err != nil {
				t.Fatal(err)
			}
		}
		stalled := time.Now()
		time.Sleep(time.Hour)
		synctest.Wait()
		if waited := cut.Sub(stalled); waited <= 0 || waited > answerTime {
			t.Errorf("a client that reads no more is cut off after %v", waited)
		}
	})
}

func TestEventsOutlastTheTimeLimitsButNotTheListener(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ended := false
		client, server := request(t, 0, func(w http.ResponseWriter, r *http.Request) {
			for {
				io.WriteString(w, "data: 7\n")
				w.(http.Flusher).Flush()
				select {
				case <-time.After(time.Hour):
				case <-w.(interface{ CloseNotify() <-chan bool }).CloseNotify():
					ended = true
					return
				}
			}
		})
		events := bufio.NewScanner(responseBody(t, client))
		for range 3 {
			if !events.Scan() {
				t.Fatal(events.Err())
			}
		}
		server.Close()
		synctest.Wait()
		if !ended {
			t.Error("the route still runs")
		}
	})
}

func TestARouteKeepsItsOwnDeadlines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var took time.Duration
		request(t, 1, func(w http.ResponseWriter, r *http.Request) {
			began, conn := time.Now(), http.NewResponseController(w)
			conn.SetReadDeadline(began.Add(time.Hour))
			conn.SetWriteDeadline(began.Add(2 * time.Hour))
			io.Copy(io.Discard, r.Body)
			w.Write(make([]byte, writePart))
			took = time.Since(began)
		})
		time.Sleep(3 * time.Hour)
		synctest.Wait()
		if took != 2*time.Hour {
			t.Errorf("it has waited for %v", took)
		}
	})
}
