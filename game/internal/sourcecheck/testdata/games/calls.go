package main

import (
	"database/sql"
	"embed"
	"fmt"
	"hash/maphash"
	"log/slog"
	"math"
	"math/rand/v2"
	"net/http"
	"os"
	"sync"
	"time"

	"github.com/overtime-server/overtime/game/structs"
)

type Calls struct{ X float64 }

const debug = false

var (
	files embed.FS
	db    *sql.DB
	once  sync.Once
	hard  = os.Getenv("HARD") != ""
	sine  = math.Sin(1)
	now   = time.Now
	level = sync.OnceValues(func() ([]byte, error) { return os.ReadFile("level") })
)

var _ = structs.Rules[Calls]{Step: func(m *Calls, t *structs.Tick) {
	m.X = float64(time.Now().Unix()) // want clock
	m.X = float64(now().Unix())      // want clock
	time.AfterFunc(time.Second, nil) // want clock
	m.X = math.Sin(m.X)              // want math
	m.X = math.Pow(m.X, 1.5)         // want math
	m.X = float64(rand.N(6))         // want random
	maphash.MakeSeed()               // want random
	os.Getenv("MODE")                // want io
	os.ReadFile("level")             // want io
	http.DefaultClient.Do(nil)       // want io
	db.Exec("")                      // want io
	fmt.Fprintln(os.Stderr, m.X)     // want log
	slog.Info("step")                // want log
	go func() {}()                   // want goroutine

	date := time.UnixMilli(t.Now()) // want clock
	m.X = float64(date.Hour())
	time.LoadLocation("Asia/Tokyo")      // want clock
	t.After(float64(3*time.Second), nil) // want timer
	if hard {                            // want io
		m.X = sine // want math
	}

	if hard {
		t.Log("hard")
	}
	t.After(float64(time.Minute/time.Second), nil)
	m.X = float64(time.UnixMilli(t.Now()).UTC().Hour())
	start := time.Now()
	m.X = math.Sqrt(math.Pow(m.X, 2)) + time.Second.Seconds() + rand.New(rand.NewPCG(t.Rand.Uint64(), 0)).Float64()
	files.ReadFile(fmt.Sprint(http.StatusOK))
	level()
	once.Do(func() { db, _ = sql.Open("", "") })
	if debug {
		fmt.Println(m.X)
	}
	t.Log("step", "took", time.Since(start))
}}
