// A memberlist cluster and the operations on it: start, kill, stop, leave, update metadata and restart.
package main

import (
	"flag"
	"fmt"
	"log"
	"math/rand"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
)

const (
	metaBytes = 32
	// most is the timeout of every operation.
	most = 60 * time.Second
)

var gossipInterval = flag.Duration("gossip-interval", memberlist.DefaultLANConfig().GossipInterval, "time between rounds of gossip")

type node struct {
	name     string
	host     string
	port     int
	observer *observer
	sockets  *wired
	list     *memberlist.Memberlist
}

// plan holds the parameters of the `start` command; see ../protocol.ts.
type plan struct {
	Nodes          int      `json:"nodes"`
	GapMs          float64  `json:"gapMs"`
	Streams        bool     `json:"streams"`
	Rejoins        bool     `json:"rejoins"`
	Seed           string   `json:"seed"`
	PeriodMs       float64  `json:"periodMs"`
	Hosts          []string `json:"hosts"`
	TracksSuspects bool     `json:"tracksSuspects"`
	// base64 in JSON.
	Key []byte `json:"key"`
}

type cluster struct {
	plan
	wire  *wire
	watch *watch
	nodes []*node // running nodes
	// away is the node that was killed or has left.
	away *node
}

// took holds durations in milliseconds. After a timeout, Ms is nil and Views counts the views that were reached.
type took struct {
	Ms           *float64 `json:"ms"`
	FirstMs      float64  `json:"firstMs"`
	SuspectMs    float64  `json:"suspectMs"`
	AllSuspectMs float64  `json:"allSuspectMs"`
	Views        int      `json:"views"`
}

func newCluster(asked plan) *cluster {
	if asked.PeriodMs == 0 {
		asked.PeriodMs = 200
	}
	return &cluster{plan: asked, wire: &wire{}, watch: newWatch()}
}

func metaOf(name string, version int) []byte {
	return []byte(fmt.Sprintf("%-*s", metaBytes, fmt.Sprintf("%s.%d", name, version)))
}

func (c *cluster) run(n *node) {
	transport, err := newWired(c.wire, n.host, n.port)
	check(err)
	n.sockets = transport
	n.port = transport.GetAutoBindPort()
	n.observer = &observer{watch: c.watch, name: n.name, meta: metaOf(n.name, 0)}
	config := memberlist.DefaultLANConfig()
	config.Name = n.name
	config.Transport = transport
	config.ProbeInterval = inTime(c.PeriodMs)
	config.ProbeTimeout = config.ProbeInterval / 2
	config.GossipInterval = *gossipInterval
	config.SecretKey = c.Key
	// Compression would only slow memberlist down: these packets rarely shrink.
	config.EnableCompression = false
	config.DisableTcpPings = !c.Streams
	config.Delegate, config.Events = n.observer, n.observer
	config.Logger = log.New(n.observer, "", 0)
	if c.TracksSuspects {
		config.MetricLabels = labelsOf(n.name)
	}
	n.list, err = memberlist.Create(config)
	check(err)
}

// start starts the seed node and then joins the others to it, GapMs apart.
func (c *cluster) start() took {
	for i := 0; i < c.Nodes; i++ {
		c.nodes = append(c.nodes, &node{name: fmt.Sprintf("node-%03d", i), host: "127.0.0.1"})
	}
	for i, host := range c.Hosts {
		c.nodes[i].host = host
	}
	if c.TracksSuspects {
		trackSuspects(c.watch)
	}
	first := c.nodes[0]
	c.run(first)
	if c.Seed != "" {
		first.join(c.Seed)
	}
	began := time.Now()
	var joins sync.WaitGroup
	for _, each := range c.nodes[1:] {
		joins.Add(1)
		go func(n *node) {
			defer joins.Done()
			c.add(n)
		}(each)
		time.Sleep(inTime(c.GapMs))
	}
	joins.Wait()
	return c.untilComplete(began)
}

// rejoinIncomplete gives the seed's view to the nodes that gossip has missed.
// Among 100 members, a node starts a push/pull only every 90 s.
func (c *cluster) rejoinIncomplete(began time.Time) {
	for c.watch.complete(len(c.nodes)) < len(c.nodes) && time.Since(began) < most {
		time.Sleep(time.Second)
		for _, n := range c.nodes[1:] {
			if n.list.NumMembers() < len(c.nodes) {
				n.join(c.seed().Address)
			}
		}
	}
}

// startMember starts a single node, which joins the nodes of other processes.
func (c *cluster) startMember(name string, seeds []string) {
	n := &node{name: name, host: "127.0.0.1"}
	c.nodes = append(c.nodes, n)
	c.run(n)
	for _, seed := range seeds {
		n.join(seed)
	}
}

type contact struct {
	Address string `json:"address"`
}

// seed returns the address of the first node.
func (c *cluster) seed() contact {
	return contact{fmt.Sprintf("%s:%d", c.nodes[0].host, c.nodes[0].port)}
}

// add starts a node that joins the first one.
func (c *cluster) add(n *node) {
	c.run(n)
	n.join(c.seed().Address)
}

// join retries until it succeeds, because the seed rejects some joins during a burst.
func (n *node) join(seed string) {
	for began := time.Now(); time.Since(began) < most; {
		if _, err := n.list.Join([]string{seed}); err == nil {
			return
		}
	}
}

func (c *cluster) untilComplete(began time.Time) took {
	if c.Rejoins {
		c.rejoinIncomplete(began)
	}
	for time.Since(began) < most {
		if views := c.watch.complete(len(c.nodes)); views == len(c.nodes) {
			ms := msSince(began)
			return took{Ms: &ms, Views: views}
		}
		time.Sleep(time.Millisecond)
	}
	return took{Views: c.watch.complete(len(c.nodes))}
}

// views returns the metadata of each node's alive and suspect members, by name.
func (c *cluster) views() map[string]map[string][]byte {
	views := map[string]map[string][]byte{}
	for _, n := range c.nodes {
		views[n.name] = map[string][]byte{}
		for _, member := range n.list.Members() {
			views[n.name][member.Name] = member.Meta
		}
	}
	return views
}

type traffic struct {
	Packets     int64 `json:"packets"`
	Bytes       int64 `json:"bytes"`
	Suspicions  int   `json:"suspicions"`
	DeadViews   int   `json:"deadViews"`
	DeadMembers int   `json:"deadMembers"`
}

func (c *cluster) traffic() traffic {
	w := c.watch
	w.mu.Lock()
	defer w.mu.Unlock()
	return traffic{c.wire.packets.Load(), c.wire.bytes.Load(), w.suspicions, w.deadViews, len(w.deadMembers)}
}

// drawn returns the index of a random node other than the seed, which restarted nodes need to rejoin.
func (c *cluster) drawn() int { return 1 + rand.Intn(len(c.nodes)-1) }

// observe runs do and waits until all observers have reported the awaited change of n.
func (c *cluster) observe(n *node, awaited change, observers int, do func()) took {
	q := c.watch.track(n.name, awaited, observers)
	done := make(chan struct{})
	go func() { do(); close(done) }()
	isAnswered := q.wait(most)
	<-done
	c.watch.mu.Lock()
	defer c.watch.mu.Unlock()
	c.watch.propagation = nil
	answer := took{FirstMs: inMs(q.first), SuspectMs: inMs(q.suspectedAt), AllSuspectMs: inMs(q.allMarkedAt), Views: len(q.seenBy)}
	if isAnswered {
		last := inMs(q.last)
		answer.Ms = &last
	}
	return answer
}

// kill shuts a node down without a leave message.
func (c *cluster) kill(host string) took {
	c.takeOut(host)
	return c.observe(c.away, gone, len(c.nodes), func() { check(c.away.list.Shutdown()) })
}

// stop shuts a node down, and keeps its sockets open until it is dead in all views.
func (c *cluster) stop(host string) took {
	c.takeOut(host)
	c.away.sockets.keepsOpen.Store(true)
	defer c.away.sockets.release()
	return c.observe(c.away, gone, len(c.nodes), func() { check(c.away.list.Shutdown()) })
}

func (c *cluster) leave() took {
	c.takeOut("")
	defer func() { check(c.away.list.Shutdown()) }()
	return c.observe(c.away, gone, len(c.nodes), func() { check(c.away.list.Leave(most)) })
}

// takeOut removes the node at host, or else a random one, from the running nodes and ignores its further events.
func (c *cluster) takeOut(host string) {
	i := slices.IndexFunc(c.nodes, func(n *node) bool { return n.host == host })
	if i < 0 {
		i = c.drawn()
	}
	c.away = c.nodes[i]
	c.nodes = append(c.nodes[:i], c.nodes[i+1:]...)
	c.away.observer.over.Store(true)
	c.watch.forget(c.away.name)
}

func (c *cluster) tag() took {
	n := c.nodes[c.drawn()]
	n.observer.retag(metaOf(n.name, 1+rand.Intn(1e6)))
	return c.observe(n, retagged, len(c.nodes)-1, func() { check(n.list.UpdateNode(most)) })
}

// comeBack restarts the stopped node with the same name and port.
func (c *cluster) comeBack() took {
	began := time.Now()
	c.add(c.away)
	c.nodes = append(c.nodes, c.away)
	return c.untilComplete(began)
}

func check(err error) {
	if err != nil {
		fail(err)
	}
}

func inTime(ms float64) time.Duration { return time.Duration(ms * float64(time.Millisecond)) }
func inMs(d time.Duration) float64    { return float64(d) / float64(time.Millisecond) }
func msSince(began time.Time) float64 { return inMs(time.Since(began)) }
