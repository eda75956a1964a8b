package capacity

import (
	"testing"
	"time"
)

func TestSpeed(t *testing.T) {
	const interval = 1000.0 / 60
	even, few := Histogram{16_700: 60}, Histogram{43_000: 23}
	stalls := Histogram{16_700: 50, 100: 8, 160_000: 2}
	punctual := &ServerLoad{Cores: 0.4, TickLate: 0.5}
	for name, c := range map[string]struct {
		seconds int // of 12 that are like step; the others are even
		step    Step
		ticks   float64
		load    *ServerLoad
		want    Cause
	}{
		"healthy":                       {12, Step{Gaps: even}, 1, punctual, ""},
		"idle":                          {12, Step{BotLag: 50}, 0.8, punctual, ""},
		"busy bots that keep up":        {12, Step{Gaps: even, BotCPU: 0.95}, 1, punctual, ""},
		"narrow link":                   {12, Step{Gaps: few, BotLag: 2}, 1, punctual, ""},
		"packet loss, on a busy laptop": {12, Step{Gaps: stalls, BotCPU: 0.6, BotLag: 10}, 1, punctual, ""},
		"packet loss, without metrics":  {12, Step{Gaps: stalls}, 0.995, nil, ""},
		"failover":                      {2, Step{Gaps: few, BotLag: 40}, 0.2, &ServerLoad{TickLate: 9}, ""},
		"three failovers":               {3, Step{Gaps: few}, 0.5, punctual, ""},
		"dropped ticks":                 {12, Step{Gaps: few}, 0.38, nil, Server},
		"dropped ticks towards the end": {5, Step{Gaps: few}, 0.38, nil, Server},
		"ticks in bursts":               {12, Step{Gaps: few}, 1, &ServerLoad{TickLate: 20}, Server},
		"overloaded":                    {12, Step{Gaps: few}, 1, &ServerLoad{Overloaded: true}, Server},
		"bots without CPU time":         {12, Step{Gaps: few, BotCPU: 0.9}, 1, punctual, Bots},
		"bots that wait for a core":     {12, Step{Gaps: stalls, BotCPU: 0.2, BotLag: 80}, 1, punctual, Bots},
		"bots that think too long":      {12, Step{Gaps: few, BotCPU: 0.1, BotThink: 40}, 1, nil, Bots},
		"a busy machine":                {12, Step{Gaps: few, BotLag: 80}, 0.6, &ServerLoad{TickLate: 40}, Both},
		"bots with a growing backlog":   {12, Step{Gaps: few, BotLag: 80}, 0.8, punctual, Bots},
	} {
		var p Speed
		for range 12 - c.seconds {
			p.Add(Step{Gaps: even}, time.Second, interval, 1)
		}
		for range c.seconds {
			p.Add(c.step, time.Second, interval, c.ticks)
		}
		if got := p.Cause(1-(1-c.ticks)*float64(c.seconds)/12, 0, c.load); got != c.want {
			t.Errorf("%s: the cause is %q, want %q", name, got, c.want)
		}
	}
}

func TestServerAndBotsAreSlowByTurns(t *testing.T) {
	var p Speed
	for range 9 {
		p.Add(Step{Gaps: jerky, BotLag: 80}, time.Second, 33.3, 1)
		p.Add(Step{Gaps: jerky}, time.Second, 33.3, 0.5)
	}
	p.Add(Step{Gaps: smooth}, 12*time.Second, 33.3, 1)
	if got := p.Cause(0.85, 0, nil); got != Both {
		t.Errorf("the cause is %q", got)
	}
}

func TestFailoverInAShortTestIsNotSlow(t *testing.T) {
	var p Speed
	p.Add(Step{Gaps: smooth}, time.Second, 33.3, 1)
	p.Add(Step{Gaps: jerky}, time.Second, 33.3, 0.3)
	if got := p.Cause(0.65, 0, nil); got != "" || p.Late() != 0.5 {
		t.Errorf("the cause is %q, with late frames in %g of the time", got, p.Late())
	}
}
