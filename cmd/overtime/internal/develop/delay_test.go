package develop

import (
	"io"
	"testing"
	"testing/synctest"
	"time"
)

func TestDelay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const ms = time.Millisecond
		var d delay
		d.set(network{Latency: 200 * ms, Stall: time.Second})
		start := time.Now()
		from, sender := io.Pipe()
		receiver, to := io.Pipe()
		go func() { d.copy(t.Context(), to, from); to.Close() }()
		script := []struct{ sent, arrives time.Duration }{
			{0, 100 * ms}, {10 * ms, 110 * ms}, // latency does not add up
			{3800 * ms, 3900 * ms}, {3900 * ms, 5000 * ms}, {4500 * ms, 5000 * ms}, {4950 * ms, 5050 * ms},
			{6000 * ms, 8000 * ms}, // a single stall
		}
		go func() {
			defer sender.Close()
			for i, step := range script {
				time.Sleep(step.sent - time.Since(start))
				if i == len(script)-1 {
					d.stall(2 * time.Second)
				}
				_, _ = sender.Write([]byte{byte(i)})
			}
		}()
		b := make([]byte, 1)
		for i, step := range script {
			if _, err := receiver.Read(b); err != nil || int(b[0]) != i || time.Since(start) != step.arrives {
				t.Errorf("byte %d: got %d after %v (%v), want it after %v",
					i, b[0], time.Since(start), err, step.arrives)
			}
		}
		if _, err := receiver.Read(b); err != io.EOF {
			t.Errorf("at the end: %v", err)
		}
	})
}
