package bench

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"conclave/util/text/phrase"
)

// percentiles lists the percentiles that are reported.
var percentiles = []float64{50, 90, 99, 99.9}

// text formats the report for people. It fits in 24 lines together with the command and a prompt.
func (o *outcome) text() string {
	var b strings.Builder
	on := phrase.Count(o.nodes, "node")
	if o.replicas > 1 {
		on += fmt.Sprintf(", %d replicas", o.replicas)
	}
	if o.store != nil {
		on = o.store.Name()
	}
	fmt.Fprintf(&b, "%s, %s, %s, %s keys, %v\n\n", o.workload.name, on,
		phrase.Count(o.clients, "client"), phrase.Number(o.keys), o.elapsed.Round(10*time.Millisecond))
	line := func(what, value, more string) {
		s := fmt.Sprintf("%-13s %12s   %s", what, value, more)
		b.WriteString(strings.TrimRight(s, " ") + "\n")
	}
	line("transactions", phrase.Number(o.latency.total), phrase.Number(int64(o.rate()))+" per second")
	if o.store == nil {
		line("phases", "", fmt.Sprintf("none %s, one %s, two %s",
			phrase.Number(o.phases[0]), phrase.Number(o.phases[1]), phrase.Number(o.phases[2])))
	}
	each := func(what string, n int64) {
		line(what, phrase.Number(n), fmt.Sprintf("%.2f per transaction", o.perTxn(n)))
	}
	each("conflicts", o.conflicts)
	if o.settled > 0 {
		line("settled", phrase.Number(o.settled), "commits whose outcome was unknown")
	}
	if o.store == nil {
		each("messages", o.messages)
		each("records", o.records)
		each("syncs", o.syncs)
	}
	b.WriteString("\n")
	var within []string
	for _, p := range percentiles[1:] {
		within = append(within, fmt.Sprintf("%g %% %s", p, phrase.Duration(o.latency.percentile(p))))
	}
	median := phrase.Duration(o.latency.percentile(percentiles[0]))
	line("latency", median, "median; "+strings.Join(within, ", "))
	line("", phrase.Duration(o.latency.max), "maximum; mean "+phrase.Duration(o.latency.mean()))
	b.WriteString("\n")
	o.drawChart(&b)
	return b.String()
}

// maxBars is the most bars that the chart has.
const maxBars = 10

// drawChart draws the histogram with one bar per power of two. The last bar includes everything
// slower.
func (o *outcome) drawChart(b *strings.Builder) {
	const width = 40
	rows := o.latency.rows()
	for n := len(rows) - 1; n >= maxBars; n-- {
		rows[n-1].count += rows[n].count
		rows = rows[:n]
	}
	largest := int64(1)
	for _, r := range rows {
		largest = max(largest, r.count)
	}
	for _, r := range rows {
		bar := strings.Repeat("█", int(r.count*width/largest))
		if bar == "" && r.count > 0 {
			bar = "▏"
		}
		share := 100 * float64(r.count) / float64(o.latency.total)
		fmt.Fprintf(b, "from %8s %6.2f %%  %s\n", phrase.Duration(r.from), share, bar)
	}
}

// json formats the report as one line of JSON.
func (o *outcome) json() string {
	latency := map[string]int64{"mean": int64(o.latency.mean()), "max": int64(o.latency.max)}
	for _, p := range percentiles {
		latency["p"+strconv.FormatFloat(p, 'g', -1, 64)] = int64(o.latency.percentile(p))
	}
	fields := map[string]any{
		"workload": o.workload.name, "nodes": o.nodes, "clients": o.clients, "keys": o.keys,
		"seed": o.seed, "elapsed_ns": int64(o.elapsed), "transactions": o.latency.total,
		"per_second": o.rate(), "conflicts": o.conflicts, "phases": o.phases,
		"messages": o.messages, "records": o.records, "syncs": o.syncs, "latency_ns": latency,
	}
	if o.store != nil {
		fields["store"] = o.store.Name()
		fields["settled"] = o.settled
		for _, unavailable := range []string{"nodes", "phases", "messages", "records", "syncs"} {
			delete(fields, unavailable)
		}
	}
	line, _ := json.Marshal(fields)
	return string(line) + "\n"
}

// rate returns the transactions per second, or 0 if the run was shorter than a tick of the clock.
func (o *outcome) rate() float64 {
	if o.elapsed == 0 {
		return 0
	}
	return float64(o.latency.total) / o.elapsed.Seconds()
}

func (o *outcome) perTxn(n int64) float64 { return float64(n) / float64(max(1, o.latency.total)) }

// progress returns the progress line.
func (r *run) progress() string {
	elapsed, n := time.Since(r.start), r.committed.Load()
	return fmt.Sprintf("%s  %4.1fs  %s transactions, %s per second, %s conflicts", r.workload.name,
		elapsed.Seconds(), phrase.Number(n), phrase.Number(int64(float64(n)/elapsed.Seconds())),
		phrase.Number(r.conflicts.Load()))
}
