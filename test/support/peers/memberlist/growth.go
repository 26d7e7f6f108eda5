// A large memberlist cluster that only grows, and counts what its views contain.
package main

import (
	"bytes"
	"flag"
	"math"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
)

var (
	lanTimeouts      = flag.Bool("lan-timeouts", false, "grow with the default period and suspicion timeout")
	pushPullInterval = flag.Duration("push-pull-interval", memberlist.DefaultLANConfig().PushPullInterval, "time between the push/pulls of a growing cluster of up to 32")
)

// suspicionMs is the default suspicion timeout of longbow-mesh.
const suspicionMs = 5000

type growth struct {
	views                          []*countedView
	suspicions, deaths, seedDeaths atomic.Int64
}

// countedView is the event delegate and the log of one node.
type countedView struct {
	totals *growth
	seeds  []string
	size   atomic.Int64
}

type census struct {
	Sizes      []int64 `json:"sizes"`
	Suspicions int64   `json:"suspicions"`
	Deaths     int64   `json:"deaths"`
	SeedDeaths int64   `json:"seedDeaths"`
}

func (g *growth) grow(asked plan, seeds []string) {
	for _, host := range asked.Hosts {
		view := &countedView{totals: g, seeds: seeds}
		g.views = append(g.views, view)
		go view.run(host, asked)
	}
}

func (g *growth) census() census {
	sizes := make([]int64, len(g.views))
	for i, view := range g.views {
		sizes[i] = view.size.Load()
	}
	return census{sizes, g.suspicions.Load(), g.deaths.Load(), g.seedDeaths.Load()}
}

func (v *countedView) run(host string, asked plan) {
	config := memberlist.DefaultLANConfig()
	config.Name, config.BindAddr = host, host
	config.Events, config.LogOutput = v, v
	config.EnableCompression = false
	config.GossipInterval = *gossipInterval
	config.PushPullInterval = *pushPullInterval
	if !*lanTimeouts {
		config.ProbeInterval = inTime(asked.PeriodMs)
		config.ProbeTimeout = config.ProbeInterval / 2
		// memberlist multiplies this by the period and the logarithm of the size (util.go: suspicionTimeout).
		scale := max(1, math.Log10(float64(asked.Nodes)))
		config.SuspicionMult = int(math.Ceil(suspicionMs / asked.PeriodMs / scale))
	}
	list, err := memberlist.Create(config)
	check(err)
	// A seed may not listen yet, and rejects some joins during a burst.
	seeds := slices.DeleteFunc(slices.Clone(v.seeds), func(seed string) bool { return seed == host })
	for {
		if _, err := list.Join(seeds); err == nil {
			return
		}
		time.Sleep(time.Second)
	}
}

func (v *countedView) NotifyJoin(*memberlist.Node)   { v.size.Add(1) }
func (v *countedView) NotifyUpdate(*memberlist.Node) {}

func (v *countedView) NotifyLeave(member *memberlist.Node) {
	v.size.Add(-1)
	v.totals.deaths.Add(1)
	if slices.Contains(v.seeds, member.Name) {
		v.totals.seedDeaths.Add(1)
	}
}

// Write counts failed probes, which memberlist reports only in its log.
func (v *countedView) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("has failed, no acks received")) {
		v.totals.suspicions.Add(1)
	}
	return len(line), nil
}
