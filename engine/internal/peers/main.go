// Command peers runs the same transactions on conclave, buntdb, bbolt and badger, and prints the table
// "Transactions" of performance.md. It is a separate module, so that conclave does not depend on them.
//
//	go run -C engine/internal/peers .
//
// Each workload gets freshly loaded stores, because earlier writes change how fast a store reads.
// In each round the stores run in turn, so a change in the machine's speed affects both sides of a ratio.
// The command fails if a store has lost a key, or if its total balance has changed.
package main

import (
	"flag"
	"fmt"
	"log"
	"runtime"
	"slices"
	"time"
)

var (
	rounds    = flag.Int("rounds", 5, "number of rounds")
	roundTime = flag.Duration("time", 150*time.Millisecond, "time of each store in a round")
	only      = flag.String("workload", "", "run only this workload")
)

func main() {
	log.SetFlags(0)
	flag.Parse()
	chosen := slices.DeleteFunc(workloads, func(w workload) bool { return *only != "" && w.name != *only })
	if len(chosen) == 0 || *rounds < 1 || *roundTime <= 0 || flag.NArg() > 0 {
		log.Fatal("usage: peers [-rounds 5] [-time 150ms] [-workload update|transfer|read|mix|scan|hot]")
	}
	if err := printTable(chosen); err != nil {
		log.Fatal(err)
	}
}

func printTable(chosen []workload) error {
	fmt.Println("| workload | one transaction | thousands a second | buntdb | bbolt | badger |")
	fmt.Println("|---|---|---|---|---|---|")
	for _, w := range chosen {
		seconds, err := measureOnFreshStores(w)
		if err != nil {
			return err
		}
		printRow(w, seconds)
	}
	return nil
}

// printRow prints conclave's rate, and its time divided by that of each other store.
func printRow(w workload, seconds [][]float64) {
	ours := seconds[0]
	fmt.Printf("| `%s` | %s | %.0f |", w.name, w.description, 1/median(ours)/1000)
	for _, theirs := range seconds[1:] {
		ratios := make([]float64, *rounds)
		for round := range ratios {
			ratios[round] = ours[round] / theirs[round]
		}
		fmt.Printf(" %.2f |", median(ratios))
	}
	fmt.Println()
}

// measureOnFreshStores loads new stores, of which conclave is the first. It then measures a workload
// on them, and verifies their data.
func measureOnFreshStores(w workload) ([][]float64, error) {
	var stores []*store
	for _, open := range []func() (*store, error){openConclave, openBuntdb, openBbolt, openBadger} {
		s, err := open()
		if err != nil {
			return nil, err
		}
		defer s.close()
		if err := load(s); err != nil {
			return nil, fmt.Errorf("loading %s: %w", s.name, err)
		}
		stores = append(stores, s)
	}
	seconds, err := measure(w, stores)
	if err != nil {
		return nil, err
	}
	for _, s := range stores {
		if err := s.transact(true, verifyTotal); err != nil {
			return nil, fmt.Errorf("verifying %s: %w", s.name, err)
		}
	}
	return seconds, nil
}

// measure returns the elapsed seconds per committed transaction, by store and round.
func measure(w workload, stores []*store) (seconds [][]float64, err error) {
	perClient := make([]int, len(stores))
	for i, s := range stores {
		if perClient[i], err = calibrate(w, s); err != nil {
			return nil, err
		}
	}
	seconds = make([][]float64, len(stores))
	for round := range *rounds {
		for i, s := range stores {
			runtime.GC()
			elapsed, err := w.run(s, perClient[i], round+1)
			if err != nil {
				return nil, err
			}
			seconds[i] = append(seconds[i], elapsed.Seconds()/float64(perClient[i]*w.clients))
		}
	}
	return seconds, nil
}

// calibrate returns how many transactions of each client take about roundTime.
func calibrate(w workload, s *store) (int, error) {
	for n := 16; ; n *= 4 {
		elapsed, err := w.run(s, n, 0)
		if err != nil {
			return 0, err
		}
		if elapsed > *roundTime/4 {
			return max(1, int(float64(n)*roundTime.Seconds()/elapsed.Seconds())), nil
		}
	}
}

func median(values []float64) float64 {
	sorted, n := slices.Sorted(slices.Values(values)), len(values)
	return (sorted[(n-1)/2] + sorted[n/2]) / 2
}
