package capacity

import (
	"bytes"
	"fmt"
	"math"
)

// plot is a line chart over the number of players. Its texts are constants, and are not escaped.
type plot struct {
	title   string
	series  []series
	limit   float64 // drawn as a dashed line, unless it is 0
	ceiling float64 // higher values are drawn at the top, so that they do not flatten the rest; 0 for none
}

type series struct {
	name  string
	value func(summary) (v float64, ok bool)
}

// The drawing area, within an image of 480 by 270.
const left, right, top, bottom = 48.0, 460.0, 22.0, 228.0

// axis returns a round distance between ticks, and the first tick that is not below the highest value.
func axis(highest float64) (tick, end float64) {
	highest = max(highest, 0.01)
	tick = math.Pow(10, math.Floor(math.Log10(highest/5)))
	for _, factor := range []float64{1, 2, 5, 10} {
		if highest/(tick*factor) <= 6 {
			tick *= factor
			break
		}
	}
	return tick, tick * math.Ceil(highest/tick)
}

// write draws the plot as SVG. fit is the number of players that it marks, 0 for none.
func (p plot) write(b *bytes.Buffer, steps []summary, fit int) {
	players, highest := 5.0, p.limit*1.1
	for _, s := range steps {
		players = max(players, float64(s.Players))
		for _, line := range p.series {
			if v, ok := line.value(s); ok {
				highest = max(highest, v)
			}
		}
	}
	if p.ceiling > 0 {
		highest = min(highest, p.ceiling)
	}
	xTick, xEnd := axis(players)
	yTick, yEnd := axis(highest)
	x := func(v float64) float64 { return left + (right-left)*v/xEnd }
	y := func(v float64) float64 { return bottom - (bottom-top)*min(v/yEnd, 1) }
	line := func(class string, x1, y1, x2, y2 float64) {
		fmt.Fprintf(b, `<line class="%s" x1="%.1f" y1="%.1f" x2="%.1f" y2="%.1f"/>`, class, x1, y1, x2, y2)
	}
	label := func(anchor string, x, y float64, text string) {
		fmt.Fprintf(b, `<text text-anchor="%s" x="%.1f" y="%.1f">%s</text>`, anchor, x, y, text)
	}

	fmt.Fprintf(b, "<figure><figcaption>%s", p.title)
	for i, s := range p.series {
		fmt.Fprintf(b, ` <span class="series%d">● %s</span>`, i, s.name)
	}
	fmt.Fprintf(b, "</figcaption>\n<svg viewBox=\"0 0 480 270\" role=\"img\" aria-label=\"%s\">\n", p.title)
	for v := 0.0; v < yEnd+yTick/2; v += yTick {
		line("grid", left, y(v), right, y(v))
		label("end", left-6, y(v)+4, fmt.Sprintf("%.6g", v))
	}
	for v := 0.0; v < xEnd+xTick/2; v += xTick {
		label("middle", x(v), bottom+16, fmt.Sprintf("%.0f", v))
	}
	label("middle", (left+right)/2, bottom+34, "players")
	if p.limit > 0 {
		line("limit", left, y(p.limit), right, y(p.limit))
		label("start", left+4, y(p.limit)-5, "limit")
	}
	if fit > 0 {
		line("fit", x(float64(fit)), top-4, x(float64(fit)), bottom)
		label("end", x(float64(fit))+8, top-9, fmt.Sprint(fit, " fit"))
	}
	for i, series := range p.series {
		points := ""
		fmt.Fprintf(b, "\n<g class=\"series%d\">", i)
		for _, s := range steps {
			if v, ok := series.value(s); ok {
				cx, cy := x(float64(s.Players)), y(v)
				points += fmt.Sprintf("%.1f,%.1f ", cx, cy)
				fmt.Fprintf(b, `<circle cx="%.1f" cy="%.1f" r="3"><title>%d players: %.2f</title></circle>`, cx, cy,
					s.Players, v)
				if v > yEnd {
					label("end", cx-6, cy+14, fmt.Sprintf("%.0f ↑", v))
				}
			}
		}
		fmt.Fprintf(b, `<polyline points="%s"/></g>`, points)
	}
	b.WriteString("\n</svg></figure>\n")
}
