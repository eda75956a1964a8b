package capacity

import (
	"bytes"
	_ "embed"
	"fmt"
	"html"
	"slices"
	"strings"
	"time"
)

// The page is written without html/template, which would keep the linker from dropping unused methods in every game
// server. All text that is not a constant goes through html.EscapeString.

//go:embed report.css
var style string

const pageHead = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>%[1]s</title>
<style>
%[2]s</style>
</head>
<body>
<p class="about">%[1]s</p>
<h1>%[3]s</h1>
<p>%[4]s</p>
`

// HTML returns the report as a page that needs no other file and runs no script. Parse reads it.
func (r *Report) HTML() []byte {
	var b bytes.Buffer
	run, steps := &r.Runs[0], r.summaries()
	title := "Load test of " + run.Game
	if len(steps) > 0 {
		title += ", " + steps[0].Start.UTC().Format("2006-01-02 15:04 UTC")
	}
	fmt.Fprintf(&b, pageHead, html.EscapeString(title), style, html.EscapeString(r.Result.Headline),
		html.EscapeString(r.Result.Text))
	if len(steps) > 0 {
		fmt.Fprintf(&b, "<p><b>Limit:</b> %s. The game sends a frame every %.1f ms. "+
			"Each step was measured for %g s.</p>\n", run.DescribeLimit(), run.Interval, run.Window)
		b.WriteString("<div class=\"plots\">\n")
		for _, p := range plots(run, steps) {
			p.write(&b, steps, r.Result.Players)
		}
		b.WriteString("</div>\n<h2>Steps</h2>\n")
		var rows [][]string
		for _, s := range steps {
			rows = append(rows, s.cells())
		}
		writeTable(&b, columns, rows, func(i int) bool { return steps[i].Problem != "" })
		b.WriteString("<p class=\"about\">Frames and bytes are per player. Bot CPU is the share of its cores that " +
			"the busiest bot process used, and bot delay is how long it waited for a core (p99). Server CPU is " +
			"that of the busiest node in --admin.</p>\n")
	}
	b.WriteString("<h2>Bot processes</h2>\n")
	var rows [][]string
	for _, x := range r.Runs {
		rows = append(rows, x.cells())
	}
	writeTable(&b, runColumns, rows, func(int) bool { return false })
	fmt.Fprintf(&b, "<script type=\"application/json\">\n%s</script>\n</body>\n</html>\n", r.JSON())
	return b.Bytes()
}

var runColumns = []string{
	"host", "cores", "target", "players per match", "first step (UTC)", "steps", "players at the end",
}

// cells returns a run's row of the table of processes.
func (r *Run) cells() []string {
	began, players := "-", "-"
	if n := len(r.Steps); n > 0 {
		began, players = r.Steps[0].Start.UTC().Format(time.TimeOnly), fmt.Sprint(r.Steps[n-1].Players)
	}
	return []string{
		r.Host, fmt.Sprint(r.Cores), r.Target, fmt.Sprint(r.Players), began, fmt.Sprint(len(r.Steps)), players,
	}
}

func writeTable(b *bytes.Buffer, headings []string, rows [][]string, exceeded func(row int) bool) {
	fmt.Fprintf(b, "<div class=\"table\"><table>\n<tr><th>%s</th></tr>\n", strings.Join(headings, "</th><th>"))
	for i, cells := range rows {
		if exceeded(i) {
			b.WriteString(`<tr class="exceeded">`)
		} else {
			b.WriteString("<tr>")
		}
		for _, cell := range cells {
			fmt.Fprintf(b, "<td>%s</td>", html.EscapeString(cell))
		}
		b.WriteString("</tr>\n")
	}
	b.WriteString("</table></div>\n")
}

func plots(run *Run, steps []summary) []plot {
	gap := func(v float64) (float64, bool) { return v, v > 0 }
	all := []plot{
		{title: "Gap between frames, ms", limit: run.Limit, ceiling: 4 * run.Limit, series: []series{
			{"p99", func(s summary) (float64, bool) { return gap(s.P99) }},
			{"mean", func(s summary) (float64, bool) { return gap(s.Mean) }},
		}},
		{title: "Frames per player and second", series: []series{
			{"received", func(s summary) (float64, bool) { return s.Frames, true }},
		}},
		{title: "CPU of the bots, % of their cores", limit: 100 * Saturated, series: []series{
			{"busiest process", func(s summary) (float64, bool) { return 100 * s.BotCPU, true }},
		}},
	}
	serverCPU := func(s summary) (float64, bool) {
		cores := s.Server.Max(&ServerLoad{}).Cores
		return cores, cores > 0
	}
	if slices.ContainsFunc(steps, func(s summary) bool { _, ok := serverCPU(s); return ok }) {
		all = append(all, plot{title: "CPU of the server, cores", series: []series{{"busiest node", serverCPU}}})
	}
	return all
}
