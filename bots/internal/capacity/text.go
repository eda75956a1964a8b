package capacity

import (
	"fmt"
	"strings"
	"text/tabwriter"
	"unicode"
)

var columns = []string{
	"players", "matches", "mean gap", "gap p99", "longest gap", "frames/s", "bytes/s", "bot CPU", "bot delay",
	"server CPU", "limit",
}

// cells returns a step's row of the table.
func (s summary) cells() []string {
	ms := func(v float64) string {
		if s.Max == 0 { // idle matches may have sent no frame
			return "-"
		}
		return fmt.Sprintf("%.1f ms", v)
	}
	server, limit := "-", "kept"
	if s.Server != nil && s.Server.Cores > 0 {
		server = fmt.Sprintf("%.2f cores", s.Server.Cores)
	}
	if s.Problem != "" {
		limit = "exceeded"
	}
	return []string{
		fmt.Sprint(s.Players), fmt.Sprint(s.Matches), ms(s.Mean), ms(s.P99), ms(s.Max), fmt.Sprintf("%.1f", s.Frames),
		fmt.Sprintf("%.0f", s.Bytes), fmt.Sprintf("%.0f%%", 100*s.BotCPU), fmt.Sprintf("%.1f ms", s.BotLag),
		server, limit,
	}
}

// Text returns the report for a terminal.
func (r *Report) Text() string {
	var b strings.Builder
	if len(r.Steps) > 0 {
		t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', tabwriter.AlignRight)
		fmt.Fprintln(t, strings.Join(columns, "\t")+"\t")
		for _, s := range r.summaries() {
			fmt.Fprintln(t, strings.Join(s.cells(), "\t")+"\t")
		}
		_ = t.Flush() // a Builder does not fail
		fmt.Fprintf(&b, "\nLimit: %s.\n", r.Runs[0].DescribeLimit())
	}
	fmt.Fprintf(&b, "%s.\n%s\n", r.Result.Headline, strings.Map(printable, r.Result.Text))
	return b.String()
}

// printable keeps text from servers and files from controlling the terminal.
func printable(r rune) rune {
	if unicode.IsPrint(r) {
		return r
	}
	return ' '
}
